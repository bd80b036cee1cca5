/** Topologies of Kafka Streams: their checks, and the partition counts that follow from the cluster's topics. */
package io.barnabas.broker.coordinator.group.streams.topology;
