/** What a client, a tool or a node needs to prove who it is, and to check the other side. Uses only the JDK. */
package io.barnabas.broker.client.security;
