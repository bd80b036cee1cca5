package io.barnabas.broker.groups;

import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

import io.barnabas.broker.coordinator.group.GroupShard;
import io.barnabas.protocol.ErrorCode;

/**
 * Limits how much of the groups' state one request copies into its response. The first group is always answered. Those
 * that no longer fit get COORDINATOR_LOAD_IN_PROGRESS, so that clients ask for them again in another request. Any thread.
 */
public final class AnswerBudget {
    private static final long MAX_BYTES = Runtime.getRuntime().maxMemory() / 32;

    private long usedBytes;

    /** Like {@link GroupCoordinator#read}, for a query whose result grows with the group. */
    public <R> CompletableFuture<R> read(
            GroupCoordinator coordinator,
            String groupId,
            Function<GroupShard, R> query,
            Function<ErrorCode, R> failure) {
        return coordinator.read(
                groupId,
                shard -> tryTake(shard.heapBytesOf(groupId))
                        ? query.apply(shard)
                        : failure.apply(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS),
                failure);
    }

    private synchronized boolean tryTake(long bytes) {
        boolean fits = usedBytes == 0 || bytes == 0 || usedBytes + bytes <= MAX_BYTES;
        usedBytes += fits ? bytes : 0;
        return fits;
    }
}
