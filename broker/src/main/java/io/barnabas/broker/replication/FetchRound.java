package io.barnabas.broker.replication;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

import io.barnabas.broker.time.Timer;
import io.barnabas.protocol.message.FetchResponse.PartitionData;

/** One Fetch request of a follower, until its response is written. Its {@link ReplicaFetcher} guards it. */
final class FetchRound {
    /** Does not change once the response has arrived. */
    final List<ResponsePart> parts = new ArrayList<>();
    /** How many partitions still need their part of the response. */
    int unwritten;
    /** Completes when none does any more. */
    final CompletableFuture<Void> written = new CompletableFuture<>();
    /** The next look at the writes, which may end the wait of the other partitions. */
    Timer.Deadline check = () -> false;
    /** When that is due, counted from the arrival of the response. */
    long checkAtMs;
    /** The size of all records in the response. */
    long sizeBytes;

    void add(FollowedPartition copy, PartitionData data, int recordBytes) {
        parts.add(new ResponsePart(copy, data));
        unwritten++;
        sizeBytes += recordBytes;
    }

    /** Notes that a part is no longer needed. Returns false if that was known. */
    boolean finish(ResponsePart part) {
        if (part.isFinished) {
            return false;
        }
        part.isFinished = true;
        unwritten--;
        return true;
    }

    Set<FollowedPartition> unwrittenCopies() {
        return parts.stream()
                .filter(part -> !part.isFinished)
                .map(part -> part.copy)
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    /** What the response has for one partition. */
    static final class ResponsePart {
        final FollowedPartition copy;
        final PartitionData data;
        private boolean isFinished;

        private ResponsePart(FollowedPartition copy, PartitionData data) {
            this.copy = copy;
            this.data = data;
        }
    }
}
