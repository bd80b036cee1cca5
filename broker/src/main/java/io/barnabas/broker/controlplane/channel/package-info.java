/**
 * Requests to the active controller: those of this node, and those that it forwards for clients.
 */
package io.barnabas.broker.controlplane.channel;
