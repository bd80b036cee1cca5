package io.barnabas.broker.coordinator.group.state;

import java.util.function.Predicate;

import io.barnabas.protocol.message.OffsetCommitRequest;

/**
 * A commit of offsets, as a group checks it.
 *
 * @param request has the names of its topics, and their ids where they are known
 * @param knowsEpochs whether the version of the request has member epochs; always true in a transaction
 * @param transactional whether it is a TxnOffsetCommit. One that names no member is accepted without asking the group
 * @param fits returns whether a partition's metadata is short enough; offsets of other partitions are not committed
 */
public record OffsetCommitAttempt(
        OffsetCommitRequest request, boolean knowsEpochs, boolean transactional, Predicate<String> fits) {}
