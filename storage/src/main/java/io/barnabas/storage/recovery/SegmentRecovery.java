package io.barnabas.storage.recovery;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;

import io.barnabas.protocol.damage.DamageCause;
import io.barnabas.storage.damage.BatchesBehindDamage;
import io.barnabas.storage.damage.BatchesBehindDamage.Place;
import io.barnabas.storage.damage.DamagedRange;
import io.barnabas.storage.epoch.LeaderEpochs;
import io.barnabas.storage.file.LeasedFile;
import io.barnabas.storage.file.OpenFiles;
import io.barnabas.storage.producer.AbortedTransaction;
import io.barnabas.storage.producer.TransactionIndex;
import io.barnabas.storage.segment.BatchHeaders;
import io.barnabas.storage.segment.BatchScan;
import io.barnabas.storage.segment.Segment;
import io.barnabas.storage.segment.SegmentNames;

/**
 * Recovers one segment after an unclean shutdown: keeps the batches up to the first bad one that the crash may explain,
 * cuts off the rest, and rebuilds the indexes and the leader epochs. Runs on the thread that loads the log.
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
    private final BatchEpochs epochs;
    private final long writtenEndOffset;
    private final LongConsumer scannedBytes;

    /**
     * A recovered segment.
     *
     * @param cutBytes number of bytes from the first bad one on
     * @param nextOffset offset after its last batch
     * @param lastCutOffset last offset of the records that were cut off; −1 if it is unknown
     * @param holes the damage behind which it goes on
     */
    record Recovered(Segment segment, long cutBytes, long nextOffset, long lastCutOffset, List<DamagedRange> holes) {
        boolean hasBadBytes() {
            return cutBytes > 0 || !holes.isEmpty();
        }
    }

    /**
     * @param writtenEndOffset no crash has touched the records below it
     * @param scannedBytes called now and then with the number of bytes read since the last call
     */
    SegmentRecovery(
            OpenFiles files,
            Path directory,
            int indexIntervalBytes,
            LeaderEpochs epochs,
            long writtenEndOffset,
            LongConsumer scannedBytes) {
        this.writtenEndOffset = writtenEndOffset;
        this.files = files;
        this.directory = directory;
        this.indexIntervalBytes = indexIntervalBytes;
        this.epochs = new BatchEpochs(epochs);
        this.scannedBytes = scannedBytes;
    }

    /** @param mayCut false if no crash explains bad bytes. They then stay, because whole batches may follow them */
    Recovered recover(long baseOffset, boolean mayCut, long nowMs) throws IOException {
        var knownAborts = writtenEndOffset == Long.MAX_VALUE ? readAborts(baseOffset) : List.<AbortedTransaction>of();
        for (var suffix : new String[] {SegmentNames.INDEX, SegmentNames.TIME_INDEX, SegmentNames.TXN_INDEX}) {
            files.disk().delete(directory.resolve(SegmentNames.name(baseOffset, suffix)));
        }
        var segment = Segment.create(files, directory, baseOffset, nowMs);
        var channel = segment.log().acquire();
        try {
            long fileSize = channel.size();
            int sizeBytes = (int) Math.min(fileSize, Integer.MAX_VALUE);
            var holes = new ArrayList<DamagedRange>(0);
            var end = read(segment, new Place(0, baseOffset), sizeBytes);
            var search =
                    end.position() < fileSize ? new BatchesBehindDamage(channel::read, sizeBytes, baseOffset) : null;
            while (end.position() < fileSize) {
                OldFormat.refuse(channel, segment.log().path(), end.position(), fileSize);
                var next = search.after(end, writtenEndOffset);
                if (next.isEmpty()) {
                    break;
                }
                holes.add(new DamagedRange(
                        baseOffset, end.offset(), next.get().offset(), end.position(), DamageCause.CHANGED_BYTES));
                scannedBytes.accept(next.get().position() - end.position());
                end = read(segment, next.get(), sizeBytes);
            }
            for (var aborted : knownAborts) {
                // If its marker is given up, nothing else tells that the transaction was aborted.
                if (!holes.isEmpty()
                        && aborted.lastOffset() < holes.get(holes.size() - 1).endOffset()) {
                    segment.transactionIndex().append(aborted);
                }
            }
            long lastCut = -1;
            long cut = fileSize - end.position();
            scannedBytes.accept(cut);
            if (cut > 0 && mayCut) {
                lastCut = lastOffset(segment.log(), end.position(), fileSize, end.offset());
                channel.truncate(end.position());
                // The removed bytes may contain whole batches. After a crash they must not reappear behind new ones.
                channel.force(true);
            }
            segment.recovered(mayCut ? end.position() : sizeBytes);
            return new Recovered(segment, cut, end.offset(), lastCut, holes);
        } finally {
            segment.log().release();
        }
    }

    /** The entries of a transaction index that no crash has touched; none if it is damaged. */
    private List<AbortedTransaction> readAborts(long baseOffset) throws IOException {
        var file = files.file(directory.resolve(SegmentNames.name(baseOffset, SegmentNames.TXN_INDEX)));
        try {
            var index = new TransactionIndex(
                    file, baseOffset, file.exists() ? files.disk().sizeBytes(file.path()) : 0);
            return index.isSane(Long.MAX_VALUE) ? index.all() : List.of();
        } catch (IOException e) {
            // It is rebuilt in any case, and a failing disk shows at the next step.
            return List.of();
        } finally {
            file.discard();
        }
    }

    /** Notes the batches from a place up to the first bad one, and returns where that begins. */
    private Place read(Segment segment, Place start, int sizeBytes) throws IOException {
        var scan = new BatchScan(segment.log().channel(), start.position(), sizeBytes, READ.get());
        long expected = start.offset();
        int reported = start.position();
        while (scan.next() && follows(scan, expected, segment.baseOffset())) {
            var batch = scan.batch();
            // Only an index entry leads to a batch behind damage.
            boolean isBehindDamage = start.position() > 0 && scan.position() == start.position();
            segment.note(
                    scan.position(),
                    batch.sizeBytes(),
                    batch.lastOffset(),
                    batch.maxTimestamp(),
                    isBehindDamage ? -1 : indexIntervalBytes);
            epochs.add(batch.partitionLeaderEpoch(), batch.baseOffset());
            expected = batch.nextOffset();
            if (scan.position() - reported >= REPORTED_BYTES) {
                scannedBytes.accept(scan.position() - reported);
                reported = scan.position();
            }
        }
        scannedBytes.accept(scan.position() - reported);
        return new Place(scan.position(), expected);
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
     * only as offsets that go back, in this batch or in the next.
     */
    private static boolean follows(BatchScan scan, long expected, long segmentBase) throws IOException {
        var batch = scan.batch();
        return batch.crcIsValid()
                && batch.baseOffset() >= expected
                && batch.lastOffset() >= batch.baseOffset()
                && batch.lastOffset() - segmentBase <= Integer.MAX_VALUE
                && (batch.baseOffset() == expected || !overlapsSuccessor(scan, expected));
    }

    private static boolean overlapsSuccessor(BatchScan scan, long expected) throws IOException {
        long successor = scan.peekBaseOffset();
        return expected < successor && successor <= scan.batch().lastOffset();
    }
}
