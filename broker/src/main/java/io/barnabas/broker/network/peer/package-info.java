/**
 * Connections from this node to other nodes. They implement the interfaces of {@link io.barnabas.broker.peer}.
 */
package io.barnabas.broker.network.peer;
