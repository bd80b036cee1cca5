package io.barnabas.storage.remote;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.record.CorruptRecordsException;
import io.barnabas.protocol.record.RecordBatch;
import io.barnabas.protocol.record.TimestampType;
import io.barnabas.protocol.tier.TierCodec;
import io.barnabas.protocol.tier.UploadIndexData;
import io.barnabas.protocol.tier.UploadIndexData.AbortedEntry;
import io.barnabas.protocol.tier.UploadIndexData.EpochEntry;
import io.barnabas.protocol.tier.UploadIndexData.PartEntry;
import io.barnabas.protocol.wire.Chunk;
import io.barnabas.storage.damage.DamagedRangeException;
import io.barnabas.storage.epoch.EpochStart;
import io.barnabas.storage.log.PartitionLog;
import io.barnabas.storage.log.ReadIsolation;
import io.barnabas.storage.log.ReadResult;
import io.barnabas.storage.producer.AbortedTransaction;
import io.barnabas.storage.producer.UploadedProducers;
import io.barnabas.storage.repair.BatchWalks;
import io.barnabas.storage.repair.LogCheck;
import io.barnabas.storage.segment.BatchScan;

/**
 * Makes one upload: its parts one by one, then its index. It takes whole batches of one segment, below the last stable
 * offset, so the outcome of each transaction in it is known. Its methods block. For one thread at a time.
 */
public final class UploadWriter {
    public static final int MAX_BYTES = 64 << 20;
    /** How many uploads an index lists one by one. */
    static final int GROUP_SIZE = 256;
    /** Ends an upload early, so that its index stays small. */
    private static final int MANY_ABORTED = 10_000;

    private final BatchWalks walks;
    private final PartitionLog log;
    private final UploadedLog before;
    private final UploadName name;
    private final UploadedProducers producers;
    private final List<PartEntry> parts = new ArrayList<>();
    /** By the offset of the marker. */
    private final TreeMap<Long, AbortedTransaction> aborted = new TreeMap<>();

    private long limitOffset;
    private long nextOffset;
    private long sizeBytes;

    /**
     * @param name begins at the tiered end, or where the {@link SmallUploads} begin that it replaces
     * @param limitOffset no batch that begins here or later is taken
     */
    public UploadWriter(PartitionLog log, UploadedLog before, UploadName name, long limitOffset, long nowMs)
            throws IOException {
        this(new BatchWalks(log, false), before, name, limitOffset, nowMs);
    }

    /** Like the other constructor, for a log whose batches may be checked for their leader epochs too. */
    public UploadWriter(BatchWalks walks, UploadedLog before, UploadName name, long limitOffset, long nowMs)
            throws IOException {
        this.walks = walks;
        this.log = walks.log();
        this.before = before;
        this.name = name;
        this.limitOffset = limitOffset;
        nextOffset = name.firstOffset();
        var known = before.pointer().hasRecords() ? before.producers() : new byte[0];
        producers = new UploadedProducers(log.partition(), log.producerExpirationMs(), known, expiryMs(nowMs));
        if (before.pointer().endOffset() == before.pointer().restoredEndOffset()) {
            producers.restoredUpTo(before.pointer().restoredEndOffset());
        }
    }

    /** Whether the log has a batch after this upload that begins below an offset. */
    public boolean hasMoreBelow(long offset) throws IOException {
        var read = log.read(nextOffset, 1, ReadIsolation.LOG_END, true);
        var batch = ByteBuffer.allocate(read.records().sizeBytes());
        read.copyTo(batch);
        if (read.error() != ErrorCode.NONE) {
            throw new LogChangedException("The log no longer has offset " + nextOffset);
        }
        return batch.position() > 0 && batch.getLong(0) < offset;
    }

    public boolean isEmpty() {
        return parts.isEmpty();
    }

    /** Uploads the next part, and returns its size; 0 if the upload has all its parts. */
    public int writePart() throws IOException {
        if (nextOffset >= limitOffset
                || sizeBytes > MAX_BYTES - UploadedPart.MAX_BYTES
                || aborted.size() > MANY_ABORTED) {
            return 0;
        }
        try {
            var read = log.read(nextOffset, UploadedPart.MAX_BYTES, ReadIsolation.COMMITTED, true);
            if (read.error() != ErrorCode.NONE) {
                throw new LogChangedException("The log no longer has offset " + nextOffset);
            }
            if (read.records().sizeBytes() == 0) {
                log.verifyGap(nextOffset, limitOffset);
                return 0;
            }
            var range = (Chunk.FileRange) read.records().chunks().get(0);
            try {
                return write(read, range);
            } finally {
                range.source().release();
            }
        } catch (CorruptRecordsException e) {
            if (!(e instanceof DamagedRangeException)) {
                log.suspect(nextOffset);
            }
            throw new IOException("The log is damaged after offset " + nextOffset + ": " + e.getMessage(), e);
        }
    }

    private int write(ReadResult read, Chunk.FileRange range) throws IOException {
        var part = new PartEntry().key(UploadName.part(parts.size())).maxTimestampMs(-1);
        var crc = new CRC32C();
        var scan =
                new BatchScan(range.source().channel(), (int) range.position(), range.position() + range.sizeBytes());
        if (!scan.next()) {
            throw new CorruptRecordsException("there is no complete batch");
        }
        if (scan.baseOffset() > nextOffset) {
            log.verifyGap(nextOffset, scan.baseOffset());
        }
        if (parts.isEmpty()) {
            limitOffset = Math.min(limitOffset, read.view().segmentEndOffset(scan.baseOffset()));
        }
        long firstOffset = nextOffset;
        boolean isDoubtful = false;
        for (boolean more = true; more && scan.baseOffset() < limitOffset; more = scan.next()) {
            isDoubtful |= scan.baseOffset() > nextOffset
                    || scan.batch().partitionLeaderEpoch()
                            != log.epochAt(scan.baseOffset()).orElse(-1);
            add(scan.batch(), part, crc);
        }
        if (isDoubtful) {
            checkHeaders(firstOffset, part.sizeBytes());
        }
        if (part.sizeBytes() > 0) {
            before.store()
                    .put(key(part.key()), new Chunk.FileRange(range.source(), range.position(), part.sizeBytes()));
            parts.add(part.crc((int) crc.getValue()).endOffset(nextOffset));
            sizeBytes += part.sizeBytes();
            UploadIndex.overlapping(read.abortedTransactions(), name.firstOffset(), nextOffset)
                    .forEach(transaction -> aborted.put(transaction.lastOffset(), transaction));
        }
        return part.sizeBytes();
    }

    /** No checksum covers offsets and leader epochs. A gap or an unknown epoch may be right, or damage. */
    private void checkHeaders(long fromOffset, int sizeBytes) throws IOException {
        var check = new LogCheck(walks, Optional.empty());
        for (long offset = fromOffset;
                offset < Math.min(nextOffset, check.view().logEndOffset()); ) {
            offset = Math.max(offset + 1, check.checkSome(offset, sizeBytes));
        }
        if (!check.unread().isEmpty()) {
            throw log.readFailed(fromOffset, new IOException("the disk has refused a read"));
        }
        if (check.hasFoundBetween(fromOffset, nextOffset)) {
            log.suspect(fromOffset);
            throw new CorruptRecordsException("a batch has a changed offset or leader epoch");
        }
    }

    private void add(RecordBatch batch, PartEntry part, CRC32C crc) {
        // The log start may lie inside the first batch.
        boolean isFirst = parts.isEmpty() && part.sizeBytes() == 0;
        if (!batch.crcIsValid() || (isFirst ? batch.lastOffset() : batch.baseOffset()) < nextOffset) {
            throw new CorruptRecordsException("a batch does not match its checksum, or its offsets");
        }
        count(batch, part);
        crc.update(batch.bytes());
        if (batch.nextOffset() > before.pointer().endOffset()) {
            producers.add(batch);
        }
        nextOffset = batch.nextOffset();
    }

    /**
     * Whether compaction explains a gap between a part and the batch that begins the next one. A part ends only if that
     * batch does not fit. So one that has room for it was cut, and without its index no checksum shows that.
     */
    static boolean explainsGap(PartitionLog log, int partBytes, RecordBatch next) {
        return log.mayHaveGaps() && (long) partBytes + next.sizeBytes() > UploadedPart.MAX_BYTES;
    }

    static void count(RecordBatch batch, PartEntry part) {
        if (part.sizeBytes() == 0) {
            part.firstTimestampMs(
                    batch.timestampType() == TimestampType.LOG_APPEND_TIME
                            ? batch.maxTimestamp()
                            : batch.baseTimestamp());
        }
        part.sizeBytes(part.sizeBytes() + batch.sizeBytes())
                .maxTimestampMs(Math.max(part.maxTimestampMs(), batch.maxTimestamp()));
    }

    /** Writes the index. Precondition: the upload is not empty. */
    public UploadIndex finish(long nowMs) throws IOException {
        if (nextOffset < before.pointer().endOffset()) {
            throw new LogChangedException("The log no longer has the records of the absorbed uploads");
        }
        return finish(producers.encode(expiryMs(nowMs)), log.epochsBelow(nextOffset), nowMs);
    }

    /**
     * Writes the index of an upload that replaces the newest one of another pointer. It takes over what that knows about
     * the tiered end, because compaction may have removed the last batches.
     */
    public UploadIndex finishLike(UploadedLog replaced, long nowMs) throws IOException {
        nextOffset = replaced.pointer().endOffset();
        parts.get(parts.size() - 1).endOffset(nextOffset);
        UploadIndex.overlapping(replaced.newest().aborted(), nextOffset, nextOffset)
                .forEach(transaction -> aborted.put(transaction.lastOffset(), transaction));
        return finish(replaced.producers(), replaced.newest().epochs(), nowMs);
    }

    private long expiryMs(long nowMs) {
        return Math.min(nowMs, log.directory().clock().expiryLimitMs());
    }

    private UploadIndex finish(byte[] atEnd, List<EpochStart> epochs, long nowMs) throws IOException {
        var data = new UploadIndexData()
                .logStartOffset(before.pointer().startOffset())
                .parts(parts)
                .producers(atEnd);
        addLines(data, nowMs);
        return store(before, name.toString(), data, aborted.values(), epochs);
    }

    static UploadIndex store(
            UploadedLog uploaded,
            String upload,
            UploadIndexData data,
            Collection<AbortedTransaction> aborted,
            List<EpochStart> epochs)
            throws IOException {
        data.aborted(aborted.stream()
                        .map(each -> new AbortedEntry()
                                .producerId(each.producerId())
                                .firstOffset(each.firstOffset())
                                .markerOffset(each.lastOffset()))
                        .toList())
                .epochs(epochs.stream()
                        .map(each -> new EpochEntry().epoch(each.epoch()).startOffset(each.offset()))
                        .toList());
        var bytes = TierCodec.encode(data);
        if (bytes.length > UploadIndex.MAX_BYTES) {
            throw new IOException(
                    "The index of an upload would have " + bytes.length + " bytes, too many for this heap");
        }
        uploaded.store().put(uploaded.ownKey(upload, UploadName.INDEX), bytes);
        return uploaded.remember(upload, data);
    }

    private void addLines(UploadIndexData data, long nowMs) throws IOException {
        var groups = new ArrayList<UploadSummary>();
        var uploads = new ArrayList<UploadSummary>();
        long bytesBefore = 0;
        if (before.pointer().hasRecords()) {
            var previous = before.newest();
            var kept = previous.uploads().stream()
                    .filter(upload -> upload.firstOffset() < name.firstOffset())
                    .toList();
            bytesBefore = kept.isEmpty()
                    ? previous.uploads().get(0).bytesBefore()
                    : kept.get(kept.size() - 1).bytesAfter();
            groups.addAll(previous.groups());
            if (kept.size() < GROUP_SIZE) {
                uploads.addAll(kept);
            } else {
                groups.add(UploadSummary.ofGroup(kept));
            }
        }
        groups.removeIf(group -> group.endOffset() <= data.logStartOffset());
        uploads.removeIf(upload -> upload.endOffset() <= data.logStartOffset());
        long maxMs = parts.stream().mapToLong(PartEntry::maxTimestampMs).max().orElseThrow();
        uploads.add(new UploadSummary(
                name.toString(),
                name.firstOffset(),
                nextOffset,
                bytesBefore,
                sizeBytes,
                maxMs,
                maxMs < 0 ? nowMs : maxMs));
        data.groupCount(groups.size())
                .lines(Stream.concat(groups.stream(), uploads.stream())
                        .map(UploadSummary::toEntry)
                        .toList());
    }

    private String key(String object) {
        return before.ownKey(name.toString(), object);
    }
}
