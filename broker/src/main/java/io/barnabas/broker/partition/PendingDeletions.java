package io.barnabas.broker.partition;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.barnabas.protocol.ErrorCode;

/**
 * The DeleteRecords requests that wait until all live replicas of a partition have deleted the records. Used by the
 * partition's worker, except for {@link #exist}.
 */
final class PendingDeletions {
    /** Immutable, so that all idle partitions share one empty list. */
    private volatile List<Deletion> deletions = List.of();

    /** Whether any request waits. Any thread. */
    boolean exist() {
        return !deletions.isEmpty();
    }

    /** @param offset the new start of the log */
    void add(long offset, CompletableFuture<ErrorCode> done) {
        // A caller that stops waiting completes its stage itself.
        var waiting = deletions.stream().filter(earlier -> !earlier.done.isDone());
        deletions =
                Stream.concat(waiting, Stream.of(new Deletion(offset, done))).toList();
    }

    /**
     * Completes the requests whose records are deleted everywhere, or all of them with NOT_LEADER_OR_FOLLOWER if this
     * broker is no longer the leader.
     *
     * @param lowWatermark the lowest log start offset of all live replicas
     */
    void complete(boolean leads, long lowWatermark) {
        if (!exist()) {
            return;
        }
        var byEnded = deletions.stream()
                .collect(Collectors.partitioningBy(deletion -> !leads || lowWatermark >= deletion.offset));
        deletions = List.copyOf(byEnded.get(false));
        var outcome = leads ? ErrorCode.NONE : ErrorCode.NOT_LEADER_OR_FOLLOWER;
        byEnded.get(true).forEach(deletion -> deletion.done.complete(outcome));
    }

    private record Deletion(long offset, CompletableFuture<ErrorCode> done) {}
}
