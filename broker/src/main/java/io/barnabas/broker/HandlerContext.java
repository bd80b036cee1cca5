package io.barnabas.broker;

import io.barnabas.broker.controlplane.channel.AutoTopics;
import io.barnabas.broker.controlplane.channel.Forwarding;
import io.barnabas.broker.transactions.PartitionVerifier;

/**
 * What the handlers of several parts share.
 *
 * @param forwarding sends a client's request to the active controller
 * @param verifier checks that a write belongs to an open transaction
 */
record HandlerContext(Forwarding forwarding, AutoTopics autoTopics, PartitionVerifier verifier) {}
