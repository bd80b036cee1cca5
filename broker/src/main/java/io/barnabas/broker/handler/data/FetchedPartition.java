package io.barnabas.broker.handler.data;

import io.barnabas.broker.partition.Partition;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.FetchResponse.PartitionData;
import io.barnabas.protocol.wire.Chunk;
import io.barnabas.storage.log.LogView;
import io.barnabas.storage.log.ReadIsolation;

/**
 * The result of reading one partition.
 *
 * @param partition null if this broker does not have it
 * @param seenEndOffset the end of what the client could read at that time; -1 if the read failed, unless it {@link #awaitsRepair}, and less while the
 *     records are being downloaded. A field for that case would cost each partition of each fetch 8 bytes
 */
record FetchedPartition(FetchTarget target, Partition partition, PartitionData data, long seenEndOffset) {
    /** @param endedDownloads of the partition, before the read */
    static FetchedPartition downloading(
            FetchTarget target, Partition partition, PartitionData data, int endedDownloads) {
        return new FetchedPartition(target, partition, data, afterDownloads(endedDownloads));
    }

    private static long afterDownloads(int count) {
        return -2 - Integer.toUnsignedLong(count);
    }

    /** Whether a read would find more now. */
    boolean isOutdated(ReadIsolation isolation) {
        if (seenEndOffset < -1) {
            var tier = partition.tier();
            return tier == null || afterDownloads(tier.endedDownloads()) != seenEndOffset;
        }
        return FetchReader.end(partition.log().view(), isolation) != seenEndOffset;
    }

    int sizeBytes() {
        return data.records() == null ? 0 : data.records().sizeBytes();
    }

    /** Whether the records are a copy, and not a range of a file. Precondition: there are records. */
    boolean isInMemory() {
        return data.records().chunks().get(0) instanceof Chunk.Bytes;
    }

    /** Whether the records were read past the page cache, into buffers. Precondition: there are records. */
    boolean isLoaded() {
        return data.records().chunks().get(0) instanceof Chunk.FileRange range
                && range.source().isLoaded();
    }

    long highWatermark() {
        return data.highWatermark();
    }

    long logStartOffset() {
        return data.logStartOffset();
    }

    boolean failed() {
        return data.errorCode() != ErrorCode.NONE.code();
    }

    /** Whether the error can wait like an empty result. Java's consumer would repeat its request without a pause. */
    boolean awaitsRepair() {
        return seenEndOffset >= 0 && data.errorCode() == ErrorCode.KAFKA_STORAGE_ERROR.code();
    }

    boolean diverges() {
        return data.hasDivergingEpoch() && data.divergingEpoch().epoch() >= 0;
    }

    /** Whether the consumer should ask another replica. */
    boolean redirects() {
        return data.preferredReadReplica() >= 0;
    }

    /** Whether the client has all that it may read, and is to go on asking here. */
    boolean isAtEnd() {
        return !failed() && !diverges() && !redirects() && sizeBytes() == 0 && seenEndOffset == target.offset();
    }

    /** Whether a read at the end of this view would have the same result. */
    boolean describes(LogView view, ReadIsolation isolation) {
        return seenEndOffset == FetchReader.end(view, isolation)
                && (data.abortedTransactions() != null) == (isolation == ReadIsolation.COMMITTED)
                && highWatermark() == view.highWatermark()
                && data.lastStableOffset() == view.lastStableOffset()
                && logStartOffset() == view.logStartOffset();
    }

    /** Releases the files of records that are not sent. */
    void drop() {
        drop(data);
    }

    static void drop(PartitionData data) {
        if (data.records() != null && !data.records().chunks().isEmpty()) {
            for (Chunk chunk : data.records().chunks()) {
                if (chunk instanceof Chunk.FileRange range) {
                    range.source().release();
                }
            }
        }
    }
}
