package io.barnabas.storage.recovery;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.function.LongConsumer;

import io.barnabas.storage.epoch.LeaderEpochs;
import io.barnabas.storage.file.LeasedFile;
import io.barnabas.storage.file.OpenFiles;
import io.barnabas.storage.segment.BatchHeaders;
import io.barnabas.storage.segment.BatchScan;
import io.barnabas.storage.segment.Segment;
import io.barnabas.storage.segment.SegmentNames;

/**
 * Recovers one segment after an unclean shutdown: keeps the batches up to the first bad one, cuts off the rest, and
 * rebuilds the indexes and the leader epochs. Runs on the thread that loads the log.
 */
final class SegmentRecovery {
    private static final int REPORTED_BYTES = 1 << 20;

    private static final int READ_BYTES = 1 << 20;
    /**
     * A direct buffer, which saves a copy when a file is read. It does not last long, because the threads that recover
     * logs are short-lived.
     */
    private static final ThreadLocal<ByteBuffer> READ =
            ThreadLocal.withInitial(() -> ByteBuffer.allocateDirect(READ_BYTES));

    private final OpenFiles files;
    private final Path directory;
    private final int indexIntervalBytes;
    private final LeaderEpochs epochs;
    private final LongConsumer scannedBytes;

    /**
     * A recovered segment.
     *
     * @param cutBytes number of bytes from the first bad one on
     * @param nextOffset offset after its last batch
     * @param lastCutOffset last offset of the records that were cut off; −1 if it is unknown
     */
    record Recovered(Segment segment, long cutBytes, long nextOffset, long lastCutOffset) {}

    /** @param scannedBytes called now and then with the number of bytes read since the last call */
    SegmentRecovery(
            OpenFiles files, Path directory, int indexIntervalBytes, LeaderEpochs epochs, LongConsumer scannedBytes) {
        this.files = files;
        this.directory = directory;
        this.indexIntervalBytes = indexIntervalBytes;
        this.epochs = epochs;
        this.scannedBytes = scannedBytes;
    }

    /** @param mayCut false if no crash explains bad bytes. They then stay, because whole batches may follow them */
    Recovered recover(long baseOffset, boolean mayCut, long nowMs) throws IOException {
        for (var suffix : new String[] {SegmentNames.INDEX, SegmentNames.TIME_INDEX, SegmentNames.TXN_INDEX}) {
            files.disk().delete(directory.resolve(SegmentNames.name(baseOffset, suffix)));
        }
        var segment = Segment.create(files, directory, baseOffset, nowMs);
        var channel = segment.log().acquire();
        try {
            long fileSize = channel.size();
            var scan = new BatchScan(channel, 0, Math.min(fileSize, Integer.MAX_VALUE), READ.get());
            long expected = baseOffset;
            int reported = 0;
            while (scan.next() && follows(scan, expected, baseOffset)) {
                var batch = scan.batch();
                segment.note(
                        scan.position(),
                        batch.sizeBytes(),
                        batch.lastOffset(),
                        batch.maxTimestamp(),
                        indexIntervalBytes);
                // Skip epochs that are already known. This happens when an old segment only gets new indexes.
                if (batch.partitionLeaderEpoch() >= 0
                        && batch.partitionLeaderEpoch()
                                < epochs.epochAt(batch.baseOffset()).orElse(-1)) {
                    // The file may still have an epoch that had no records and was removed before this batch came.
                    epochs.truncateFromEnd(batch.baseOffset());
                }
                if (batch.partitionLeaderEpoch() > epochs.latest().orElse(-1)) {
                    epochs.assign(batch.partitionLeaderEpoch(), batch.baseOffset());
                }
                expected = batch.nextOffset();
                if (scan.position() - reported >= REPORTED_BYTES) {
                    scannedBytes.accept(scan.position() - reported);
                    reported = scan.position();
                }
            }
            scannedBytes.accept(fileSize - reported);
            long lastCut = -1;
            long cut = fileSize - scan.position();
            if (cut > 0) {
                OldFormat.refuse(channel, segment.log().path(), scan.position(), fileSize);
            }
            if (cut > 0 && mayCut) {
                lastCut = lastOffset(segment.log(), scan.position(), fileSize, expected);
                channel.truncate(scan.position());
                // The removed bytes may contain whole batches. After a crash they must not reappear behind new ones.
                channel.force(true);
            }
            segment.recovered(mayCut ? scan.position() : (int) Math.min(fileSize, Integer.MAX_VALUE));
            return new Recovered(segment, cut, expected, lastCut);
        } finally {
            segment.log().release();
        }
    }

    /** The last offset in a segment that will be deleted; −1 if it is unknown. */
    long lastOffset(long baseOffset) throws IOException {
        var file = files.file(directory.resolve(SegmentNames.name(baseOffset, SegmentNames.LOG)));
        var channel = file.acquire();
        try {
            return lastOffset(file, 0, channel.size(), baseOffset);
        } finally {
            file.release();
            file.discard();
        }
    }

    /** Reads only the batch headers, so damaged records do not matter. */
    private static long lastOffset(LeasedFile file, int position, long fileSize, long expected) throws IOException {
        try (var headers = new BatchHeaders(file, position, (int) Math.min(fileSize, Integer.MAX_VALUE))) {
            long last = -1;
            while (headers.next() && headers.baseOffset() >= expected && headers.lastOffset() >= headers.baseOffset()) {
                last = headers.lastOffset();
                expected = last + 1;
            }
            return last;
        }
    }

    /**
     * Whether a batch is intact and continues the log. The CRC does not cover the base offset, so damage there shows
     * only as offsets that go back.
     */
    private static boolean follows(BatchScan scan, long expected, long segmentBase) {
        var batch = scan.batch();
        return batch.crcIsValid()
                && batch.baseOffset() >= expected
                && batch.lastOffset() >= batch.baseOffset()
                && batch.lastOffset() - segmentBase <= Integer.MAX_VALUE;
    }
}
