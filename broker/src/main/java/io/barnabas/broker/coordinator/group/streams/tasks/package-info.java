/** Tasks of Kafka Streams, and the assignor that divides them among members. */
package io.barnabas.broker.coordinator.group.streams.tasks;
