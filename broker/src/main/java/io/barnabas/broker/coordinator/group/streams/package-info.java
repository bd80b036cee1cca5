/** Streams groups (KIP-1071): their members, the way of each member to its tasks, and their records. */
package io.barnabas.broker.coordinator.group.streams;
