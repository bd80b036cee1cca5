package io.barnabas.broker.repair;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

import io.barnabas.broker.partition.Partition;
import io.barnabas.broker.partition.Partitions;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.storage.file.StorageException;
import io.barnabas.storage.file.UncachedReads;
import io.barnabas.storage.repair.LogCheck;

/** Reads logs for damage, one after the other and step by step, without the page cache. For one thread at a time. */
final class LogCursor {
    /** What a step costs at least, for the files that it opens. */
    private static final int MIN_STEP_BYTES = 16 << 10;

    private final Partitions partitions;
    private final LogRepairs repairs;
    private final UncachedReads reads;
    private final ArrayDeque<TopicPartition> waiting;

    private long offset;
    /** Where the current log ended when its turn came, so that a busy one ends too; −1 before that. */
    private long endOffset = -1;

    private boolean isUnread;

    private final AtomicLong readBytes = new AtomicLong();
    private final AtomicInteger unreadLogs = new AtomicInteger();

    /**
     * What a step has done.
     *
     * @param costBytes what it should count against a budget
     * @param marked completes when the reports have what it has found
     */
    record Step(long costBytes, CompletionStage<Void> marked) {}

    /** @param offset where to begin in the first log */
    LogCursor(
            Partitions partitions,
            LogRepairs repairs,
            UncachedReads reads,
            Collection<TopicPartition> logs,
            long offset) {
        this.partitions = partitions;
        this.repairs = repairs;
        this.reads = reads;
        this.waiting = new ArrayDeque<>(logs);
        this.offset = offset;
    }

    /** Empty at the end. */
    Optional<TopicPartition> log() {
        return Optional.ofNullable(waiting.peek());
    }

    long offset() {
        return offset;
    }

    long readBytes() {
        return readBytes.get();
    }

    /** The logs in which a read has failed. */
    int unreadLogs() {
        return unreadLogs.get();
    }

    /** Precondition: there is a {@link #log}. */
    Step step(int maxBytes) {
        var partition = partitions.find(waiting.element());
        var step = new Step(MIN_STEP_BYTES, CompletableFuture.completedFuture(null));
        try {
            step = partition == null ? step : read(partition, maxBytes);
        } catch (StorageException e) {
            isUnread = true;
            partition = null;
        }
        if (partition == null || offset >= endOffset) {
            unreadLogs.addAndGet(isUnread ? 1 : 0);
            isUnread = false;
            waiting.remove();
            offset = 0;
            endOffset = -1;
        }
        return step;
    }

    private Step read(Partition partition, int maxBytes) throws StorageException {
        var check = new LogCheck(ReplicaRepair.walksOf(partition), Optional.of(reads));
        var view = check.view();
        endOffset = Math.min(endOffset < 0 ? Long.MAX_VALUE : endOffset, view.logEndOffset());
        offset = Math.max(offset, view.segment(0).baseOffset());
        if (offset < endOffset) {
            offset = check.checkSome(offset, maxBytes);
        }
        isUnread |= !check.unread().isEmpty();
        readBytes.addAndGet(check.readBytes());
        return new Step(
                Math.max(MIN_STEP_BYTES, check.readBytes()),
                check.hasFound() || !check.unread().isEmpty()
                        ? repairs.found(partition, check)
                        : CompletableFuture.completedFuture(null));
    }
}
