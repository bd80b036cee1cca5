/**
 * The changes that new metadata causes on this node.
 */
package io.barnabas.broker.controlplane.publisher;
