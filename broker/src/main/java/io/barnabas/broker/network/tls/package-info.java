/** The TLS contexts of a node's listeners and of its connections to other nodes. */
package io.barnabas.broker.network.tls;
