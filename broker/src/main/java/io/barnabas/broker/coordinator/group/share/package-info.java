/**
 * The members of share groups (KIP-932), their assignments, and which partitions have state in the share coordinator.
 * Start with {@code ShareProtocol}.
 */
package io.barnabas.broker.coordinator.group.share;
