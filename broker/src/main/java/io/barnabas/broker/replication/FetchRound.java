package io.barnabas.broker.replication;

import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

import io.barnabas.broker.time.Timer;
import io.barnabas.protocol.message.FetchResponse.PartitionData;

/** One Fetch request of a follower, until its response is written. Its {@link ReplicaFetcher} guards it. */
final class FetchRound {
    /** The partitions that still need their part of the response. */
    final Set<FollowedPartition> unwritten = new LinkedHashSet<>();
    /** Completes when none does any more. */
    final CompletableFuture<Void> written = new CompletableFuture<>();
    /** The next look at the writes, which may end the wait of the other partitions. */
    Timer.Deadline check = () -> false;
    /** When that is due, counted from the arrival of the response. */
    long checkAtMs;
    /** The size of all records in the response. */
    long sizeBytes;

    /** Returns false if the response has named this partition already. */
    boolean add(FollowedPartition copy, PartitionData data) {
        var records = data.records();
        sizeBytes += records == null ? 0 : records.sizeBytes();
        return unwritten.add(copy);
    }
}
