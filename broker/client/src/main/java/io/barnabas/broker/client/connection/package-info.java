/** Connections to nodes, with their addresses, TLS and clocks. They know nothing of a cluster. */
package io.barnabas.broker.client.connection;
