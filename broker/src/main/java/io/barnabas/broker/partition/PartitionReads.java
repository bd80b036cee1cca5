package io.barnabas.broker.partition;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

import io.barnabas.protocol.ErrorCode;
import io.barnabas.storage.file.StorageException;
import io.barnabas.storage.log.ReadIsolation;
import io.barnabas.storage.log.ReadResult;
import io.barnabas.storage.log.TimestampOffset;

/**
 * Reads a partition from its log start on, wherever the records are. The methods are those of {@code PartitionLog}. They
 * may wait for a disk, but never for the object store: what needs it completes later. Any thread.
 */
public final class PartitionReads {
    private PartitionReads() {}

    /**
     * If the result {@link ReadResult#isRemote}, the records are being downloaded. The partition's waiters are woken when
     * that has ended.
     */
    public static ReadResult read(
            Partition partition, long offset, int maxBytes, ReadIsolation isolation, boolean atLeastOneBatch)
            throws IOException {
        for (long from = offset; ; ) {
            var local = partition.log().read(from, maxBytes, isolation, atLeastOneBatch);
            var tier = partition.tier();
            if (!local.isRemote() || tier == null) {
                return local;
            }
            long next = tier.remote().afterGap(tier, from);
            if (next == from) {
                var cached = tier.remote().read(tier, local.view(), from, maxBytes, isolation, atLeastOneBatch);
                if (cached.isRemote()) {
                    tier.download(from);
                }
                return cached;
            }
            from = next;
        }
    }

    /** Like {@link #read}, for records that wait until a client reads them. */
    public static ReadResult readForResponse(
            Partition partition,
            long offset,
            int maxBytes,
            int maxCopiedBytes,
            ReadIsolation isolation,
            boolean atLeastOneBatch)
            throws IOException {
        var local = partition.log().readForResponse(offset, maxBytes, maxCopiedBytes, isolation, atLeastOneBatch);
        if (!local.isRemote()) {
            return local;
        }
        var read = read(partition, offset, maxBytes, isolation, atLeastOneBatch);
        return read.forResponse(
                maxCopiedBytes, () -> read(partition, offset, maxCopiedBytes, isolation, atLeastOneBatch));
    }

    /** Clients give up at CORRUPT_MESSAGE, which is right only if nobody could repair the log. */
    public static ErrorCode errorForDamage(Partition partition) {
        boolean awaitsRepair = !partition.log().view().damage().isEmpty() && !partition.hasLostRecords();
        return awaitsRepair || partition.leadership().isReplicated() || partition.tier() != null
                ? ErrorCode.KAFKA_STORAGE_ERROR
                : ErrorCode.CORRUPT_MESSAGE;
    }

    /** Completes when a {@link #read} at an offset is worth another try. It fails if the download does. */
    public static CompletionStage<Void> whenReadable(Partition partition, long offset) {
        var tier = partition.tier();
        if (tier == null) {
            return CompletableFuture.completedFuture(null);
        }
        long from = offset;
        for (long next = tier.remote().afterGap(tier, from);
                next != from;
                next = tier.remote().afterGap(tier, from)) {
            from = next;
        }
        return partition.log().view().isRemote(from)
                ? tier.remote().whenReadable(tier, from)
                : CompletableFuture.completedFuture(null);
    }

    /** The timeout is that for the object store; 0 stands for the configured one. */
    public static CompletionStage<TimestampOffset> offsetForTimestamp(
            Partition partition, long timestampMs, long timeoutMs) throws StorageException {
        // In this order, because the local start may move: the store then has what the local search has missed.
        var local = partition.log().offsetForTimestamp(timestampMs);
        return orEarlierInStore(partition, local, timestampMs, timeoutMs);
    }

    public static CompletionStage<TimestampOffset> offsetOfMaxTimestamp(Partition partition, long timeoutMs)
            throws StorageException {
        var local = partition.log().offsetOfMaxTimestamp();
        var tier = partition.tier();
        long uploadedMs = tier == null ? -1 : tier.pointer().maxTimestampMs();
        return uploadedMs < Math.max(0, local.timestampMs())
                ? CompletableFuture.completedFuture(local)
                : orEarlierInStore(partition, local, uploadedMs, timeoutMs);
    }

    private static CompletionStage<TimestampOffset> orEarlierInStore(
            Partition partition, TimestampOffset local, long timestampMs, long timeoutMs) {
        var view = partition.log().view();
        var tier = partition.tier();
        if (tier == null || view.logStartOffset() == view.localStartOffset()) {
            return CompletableFuture.completedFuture(local);
        }
        return tier.remote()
                .firstRecord(tier, timestampMs, view.localStartOffset(), timeoutMs)
                .thenApply(uploaded -> uploaded.offset() >= 0 ? uploaded : local);
    }

    /** For an uploaded record, this is the time of one that lies up to a part before it. */
    public static CompletionStage<Long> timestampAt(Partition partition, long offset) throws StorageException {
        long local = partition.log().timestampAt(offset);
        var tier = partition.tier();
        return tier != null && partition.log().view().isRemote(offset)
                ? tier.remote().timestampAt(tier, offset)
                : CompletableFuture.completedFuture(local);
    }
}
