/**
 * Connects this node to the metadata of the cluster. Handlers read the metadata from
 * {@link io.barnabas.broker.controlplane.Cluster}. The four packages below this one get it, change it and act on it.
 */
package io.barnabas.broker.controlplane;
