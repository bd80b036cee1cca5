package io.barnabas.storage.repair;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

import io.barnabas.protocol.damage.DamageCause;
import io.barnabas.protocol.record.CorruptRecordsException;
import io.barnabas.protocol.record.EndTransactionMarker;
import io.barnabas.protocol.record.RecordBatch;
import io.barnabas.protocol.record.RecordBatches;
import io.barnabas.protocol.record.StreamedBatch;
import io.barnabas.storage.damage.DamagedRange;
import io.barnabas.storage.damage.WholeBatches.Extent;
import io.barnabas.storage.dir.PartitionDirectory;
import io.barnabas.storage.epoch.EpochStart;
import io.barnabas.storage.file.StorageException;
import io.barnabas.storage.log.CleanedSegmentWriter;
import io.barnabas.storage.log.DamagedSegments;
import io.barnabas.storage.log.LogView;
import io.barnabas.storage.log.PartitionLog;
import io.barnabas.storage.producer.AbortedTransaction;
import io.barnabas.storage.producer.ProducerLedger;
import io.barnabas.storage.recovery.ProducerRebuild;
import io.barnabas.storage.segment.Segment;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes a damaged, closed segment again, from its own intact batches and the pieces of others. It keeps every intact batch
 * that no piece replaces. Its methods wait for the disk, and throw {@link CorruptRecordsException} if it must begin again.
 * For one thread at a time, which must have added the partition to {@code LogDirectory.rewritten}.
 */
public final class SegmentRewrite implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SegmentRewrite.class);
    private static final int BUFFER_BYTES = 256 << 10;

    private final BatchWalks walks;
    private final PartitionLog log;
    private final int truncations;
    private final LogView view;
    private final Extent extent;
    private final long wholeBytes;
    /** The size of the old file when this began; −1 before it is asked for. */
    private long fileBytes = -1;

    private final List<DamagedRange> damage;
    private final List<DamagedRange> left = new ArrayList<>();
    private final List<EpochStart> missedEpochs = new ArrayList<>();

    /** The entries of the old transaction index that the new segment has not reached. */
    private final ArrayDeque<AbortedTransaction> aborts = new ArrayDeque<>();

    /** Null until it is read. */
    private OwnFileReader ownFile;

    // Null until there is something to write.
    private BatchWalks.Walk own;
    private PassedBatches passed;
    private Segment repaired;
    private CleanedSegmentWriter writer;
    private Path aside;

    /** Whether the current batch of {@link #own} is still to be written. */
    private boolean hasOwn;

    private Predicate<RecordBatch> keepsEmpty = batch -> true;
    private long nextOffset;
    private boolean hasAcceptedGap;
    private boolean isInstalled;

    public SegmentRewrite(BatchWalks walks, long segmentOffset) {
        this.walks = walks;
        this.log = walks.log();
        this.truncations = log.truncations();
        this.view = log.view();
        this.extent = view.extentAt(segmentOffset);
        this.wholeBytes = new DamagedSegments(log).wholeBytes(segmentOffset);
        this.nextOffset = extent.segment().baseOffset();
        this.damage =
                extent.segment() == view.active() ? List.of() : view.damage().inSegment(segmentOffset);
    }

    /** All that is wrong with the segment. */
    public List<DamagedRange> damage() {
        return damage;
    }

    /** The offsets that others must send, ascending. Deleted records are not needed. */
    public List<DamagedRange> holes() {
        return damage.stream()
                .map(range -> range.part(Math.max(range.fromOffset(), view.localStartOffset()), range.endOffset()))
                .filter(range -> !range.isEmpty())
                .toList();
    }

    /** Reads damaged offsets, in ascending order, from the file that has the segment's name now. */
    public RangePiece readOwnFile(long fromOffset, long endOffset) throws IOException {
        if (ownFile == null) {
            boolean hasBadBytes = hasBadBytes();
            // Only a check may decide that a read error has lasted.
            ownFile = new OwnFileReader(
                    walks,
                    new Extent(extent.segment(), fileBytes(), extent.endOffset()),
                    wholeBytes,
                    failure -> hasBadBytes && walks.blamesFile(failure));
        }
        return ownFile.read(fromOffset, endOffset);
    }

    private boolean hasBadBytes() {
        return damage.stream().anyMatch(range -> range.position() != DamagedRange.NO_POSITION);
    }

    private long fileBytes() throws StorageException {
        if (fileBytes < 0) {
            fileBytes = presentBytes();
        }
        return fileBytes;
    }

    private long presentBytes() throws StorageException {
        return reading(() -> {
            try {
                return walks.fileBytes(extent.segment());
            } catch (IOException e) {
                if (hasBadBytes() && walks.blamesFile(e)) {
                    return extent.sizeBytes();
                }
                throw e;
            }
        });
    }

    /** Throws unless the disk stays usable with the whole new segment, which has at least so many further bytes. */
    public void ensureRoom(long furtherBytes) throws StorageException {
        long writtenBytes = repaired == null ? 0 : repaired.sizeBytes();
        ensureRoom(Math.max(wholeBytes, writtenBytes + furtherBytes), writtenBytes);
    }

    private void ensureRoom(long sizeBytes, long writtenBytes) throws StorageException {
        var reserve = log.directory().reserve();
        long growthBytes = sizeBytes - fileBytes();
        // On a full disk, the compaction that frees it may wait for this repair.
        long roomBytes = growthBytes > 0
                ? reading(() -> reserve.roomToGrow(growthBytes))
                : reserve.refusesClients() ? reserve.roomToCompact() : reserve.roomToCopy();
        long missingBytes = sizeBytes - writtenBytes - roomBytes;
        if (missingBytes > 0) {
            throw new StorageException("The disk lacks " + missingBytes + " bytes for the new segment", null);
        }
    }

    /** The argument for {@link RangeReader#read}. */
    public long stableOffset() {
        return log.mayHaveGaps()
                ? Math.min(Math.max(log.view().lastStableOffset(), log.compactionReach()), extent.endOffset())
                : RangeReader.NOT_COMPACTED;
    }

    /**
     * Returns the beginning of a piece, as far as it is certainly what this log had. After an unclean election, or above
     * its high watermark, a source may have other records. In a log that was never compacted, a gap ends the piece too,
     * because another source may have records there.
     *
     * @param isInSync whether the source is in the ISR, so that what it has committed is the partition's history
     */
    public RangePiece usable(RangePiece piece, long endOffset, boolean isInSync) {
        long next = piece.fromOffset();
        int bytes = 0;
        for (var batch : new RecordBatches(piece.batches().duplicate())) {
            if (!fits(batch, next, endOffset) || !hasOwnEpoch(batch, piece.highWatermark(), isInSync)) {
                return new RangePiece(piece.fromOffset(), next, piece.batches().slice(0, bytes), piece.highWatermark());
            }
            next = batch.nextOffset();
            bytes += batch.sizeBytes();
        }
        long end = log.mayHaveGaps() ? Math.min(piece.endOffset(), endOffset) : next;
        return new RangePiece(piece.fromOffset(), end, piece.batches().slice(0, bytes), piece.highWatermark());
    }

    private boolean fits(RecordBatch batch, long next, long endOffset) {
        long base = batch.baseOffset();
        // The log may begin within a batch.
        boolean follows = base == next
                || (base > next && log.mayHaveGaps())
                || (next == view.localStartOffset() && nextOffset <= base && base < next && next < batch.nextOffset());
        return follows && batch.nextOffset() <= endOffset && batch.crcIsValid();
    }

    private boolean hasOwnEpoch(RecordBatch batch, long highWatermark, boolean isInSync) {
        int epoch = batch.partitionLeaderEpoch();
        int known = log.epochAt(batch.baseOffset()).orElse(-1);
        boolean mayBeMissed = (isInSync || log.mayHaveGaps()) && walks.allows(epoch, batch.baseOffset());
        return epoch == known || (batch.nextOffset() <= highWatermark && (known < 0 || epoch < 0 || mayBeMissed));
    }

    /** Says which empty batches of the pieces stay. Some old clients fail at a response that has only such batches. */
    public void keepEmpty(Predicate<RecordBatch> isNeeded) {
        keepsEmpty = isNeeded;
    }

    /** Takes the result of {@link #usable}. Pieces and the calls of {@link #leave} must come in the order of their offsets. */
    public void add(RangePiece piece) throws StorageException {
        writing(() -> {
            var batches = new RecordBatches(piece.batches().duplicate());
            var first = batches.iterator();
            copyOwnBelow(
                    Math.min(piece.fromOffset(), first.hasNext() ? first.next().baseOffset() : Long.MAX_VALUE));
            for (var batch : batches) {
                passed.noteReplacement(batch);
                if (batch.count() > 0 || keepsEmpty.test(batch)) {
                    append(batch);
                } else {
                    noteEpoch(batch);
                }
            }
            while (hasOwn && own.batches().baseOffset() < piece.endOffset()) {
                hasOwn = nextOwn();
            }
        });
    }

    private void noteEpoch(RecordBatch batch) {
        int latest = missedEpochs.isEmpty()
                ? -1
                : missedEpochs.get(missedEpochs.size() - 1).epoch();
        int epoch = batch.partitionLeaderEpoch();
        if (epoch > Math.max(latest, log.epochAt(batch.baseOffset()).orElse(-1))
                && epoch <= log.latestEpoch().orElse(epoch)) {
            missedEpochs.add(new EpochStart(epoch, batch.baseOffset()));
        }
    }

    /** Notes a part of a hole that stays. */
    public void leave(DamagedRange part) {
        left.add(part);
    }

    /** Accepts that a part of a hole has no records, apart from those that the segment has itself. */
    public void acceptGap() throws StorageException {
        hasAcceptedGap = true;
        writing(() -> {});
    }

    /** What stays damaged after {@link #finish}. */
    public List<DamagedRange> left() {
        return left;
    }

    /** Whether {@link #finish} needs the producers before the segment. */
    public boolean needsProducers() {
        return view.damage().lacksAborts(extent.segment().baseOffset()) && left.isEmpty();
    }

    /**
     * Completes the new segment, and makes it durable.
     *
     * @param producers present if {@link #needsProducers}
     * @return false if it would be no better than the old one
     */
    public boolean finish(Optional<ProducerLedger> producers, long nowMs) throws StorageException {
        long base = extent.segment().baseOffset();
        // Across other damage, a replay could miss the marker of an earlier transaction.
        var earlier = producers.filter(
                ledger -> view.damage().firstBetween(ledger.endOffset(), base).isEmpty());
        boolean needsFiles = damage.stream()
                .anyMatch(range -> range.cause() != DamageCause.TRANSACTION_INDEX
                        && (range.isEmpty() || range.endOffset() <= view.localStartOffset()));
        if (view.damage().lacksAborts(base) && earlier.isEmpty()) {
            left.add(DamagedRange.ofFiles(base, DamageCause.TRANSACTION_INDEX));
        }
        if (writer == null && earlier.isEmpty() && !needsFiles) {
            return false;
        }
        writing(() -> {
            copyOwnBelow(Long.MAX_VALUE);
            abortBelow(Long.MAX_VALUE);
            writer.writeOut();
            fillAborts(earlier);
            var old = extent.segment().log();
            writer.finish(extent.endOffset(), old.exists() ? Math.min(nowMs, old.lastModifiedMs()) : nowMs);
            passed.setAside(view.localStartOffset());
            prepareStray();
        });
        return true;
    }

    private void fillAborts(Optional<ProducerLedger> earlier) throws IOException {
        var old = extent.segment();
        if (earlier.isPresent()) {
            var segments =
                    new ArrayList<>(view.segments().subList(0, view.segments().indexOf(old)));
            segments.add(repaired);
            var damaged = reading(() -> ProducerRebuild.fillLastIndex(earlier.get(), segments, extent.endOffset()));
            if (damaged.isPresent()) {
                log.suspect(damaged.getAsLong());
                throw new CorruptRecordsException("an earlier segment is damaged too");
            }
        } else if (!view.damage().lacksAborts(old.baseOffset())) {
            for (var transaction : keptAborts()) {
                repaired.transactionIndex().append(transaction);
            }
        }
    }

    private List<AbortedTransaction> keptAborts() throws IOException {
        return reading(extent.segment().transactionIndex()::all).stream()
                .filter(aborted -> aborted.lastOffset() >= view.localStartOffset())
                .toList();
    }

    /** Bytes that could not be read may be of use to a person, unless others have replaced all of them. */
    private void prepareStray() throws IOException {
        var directory = log.directory();
        boolean staysMissing = hasBadBytes() && (!left.isEmpty() || hasAcceptedGap);
        if ((staysMissing || passed.hasGivenUp()) && extent.segment().log().exists()) {
            aside = log.path().resolveSibling(PartitionDirectory.strayName(log.partition(), directory.newId()));
            directory.disk().createDirectory(aside);
            directory.disk().forceDirectory(directory.path());
        }
    }

    /** Swaps the segment in; false if the log has changed. For its owner, while nothing is staged. */
    public boolean install(long nowMs) throws StorageException {
        // Damage that was marked meanwhile may have been copied.
        if (!log.view().damage().inSegment(extent.segment().baseOffset()).equals(damage)) {
            return false;
        }
        new DamagedSegments(log).learnEpochs(missedEpochs, truncations);
        // An operator may be putting the file back.
        if (presentBytes() != fileBytes) {
            return false;
        }
        // A swap that fails halfway is completed by the next start, so its files must stay.
        isInstalled = true;
        isInstalled = new DamagedSegments(log).replace(extent.segment(), repaired, left, aside, truncations, nowMs);
        return isInstalled;
    }

    /** The directory that has the old file after {@link #install}. */
    public Optional<Path> stray() {
        return Optional.ofNullable(aside);
    }

    private void begin() throws IOException {
        // A file that was copied over a partly repaired one is longer than the log knows.
        long openBytes = reading(() -> walks.openBytes(extent.segment()));
        long ownBytes = openBytes == wholeBytes ? Math.max(wholeBytes, extent.sizeBytes()) : extent.sizeBytes();
        ensureRoom(Math.min(ownBytes, openBytes), 0);
        repaired = log.createCleanedSegment(extent.segment().baseOffset());
        writer = new CleanedSegmentWriter(
                repaired, log.directory(), log.config().indexIntervalBytes(), ByteBuffer.allocate(BUFFER_BYTES));
        if (!view.damage().lacksAborts(extent.segment().baseOffset())) {
            aborts.addAll(keptAborts());
        }
        own = reading(() -> walks.open(new Extent(extent.segment(), ownBytes, extent.endOffset())));
        passed = new PassedBatches(log, own.batches());
        hasOwn = nextOwn();
    }

    private boolean nextOwn() throws IOException {
        boolean hasNext = reading(passed::next);
        if (!own.batches().damage().stream().allMatch(view.damage()::includes)) {
            throw new CorruptRecordsException("the segment has further damage");
        }
        return hasNext;
    }

    private void copyOwnBelow(long offset) throws IOException {
        while (hasOwn && own.batches().baseOffset() < offset) {
            // A crash may bring deleted records back, and their markers may have been in a hole.
            if (own.batches().nextOffset() > view.localStartOffset()) {
                var batch = reading(own.batches()::batch);
                // A large batch is read a second time, which may have met a read error.
                if (!batch.crcIsValid()) {
                    throw new CorruptRecordsException("the segment has further damage");
                }
                append(batch);
            }
            hasOwn = nextOwn();
        }
    }

    private void append(RecordBatch batch) throws IOException {
        abortBelow(batch.baseOffset());
        noteEpoch(batch);
        write(batch);
    }

    /**
     * Puts back the abort markers that no source has. Only a marker ends what an entry of the transaction index hides, so
     * consumers and compaction would otherwise drop the later records of its producer too.
     */
    private void abortBelow(long endOffset) throws IOException {
        while (!aborts.isEmpty() && aborts.element().lastOffset() < endOffset) {
            var aborted = aborts.remove();
            long offset = aborted.lastOffset();
            if (offset >= nextOffset && left.stream().noneMatch(hole -> hole.overlaps(offset, offset + 1))) {
                long timestampMs = Math.max(0, repaired.maxTimestamp().timestampMs());
                var marker = new RecordBatch()
                        .wrap(
                                new EndTransactionMarker(false, 0)
                                        .toBatch(aborted.producerId(), (short) 0, timestampMs),
                                0);
                marker.baseOffset(offset);
                marker.partitionLeaderEpoch(log.epochAt(offset).orElse(-1));
                write(marker);
            }
        }
    }

    private void write(RecordBatch batch) throws IOException {
        if (batch.baseOffset() < nextOffset) {
            throw new CorruptRecordsException("the batches of the replicas overlap at offset " + batch.baseOffset());
        }
        if (repaired.sizeBytes() > Integer.MAX_VALUE - 2 * BUFFER_BYTES - batch.sizeBytes()) {
            throw new StorageException("The records do not fit into one segment until the others are compacted", null);
        }
        writer.append(StreamedBatch.of(batch.bytes()), batch.baseOffset(), batch.lastOffset());
        nextOffset = batch.nextOffset();
    }

    private interface Read<T> {
        T get() throws IOException;
    }

    private <T> T reading(Read<T> read) throws StorageException {
        try {
            return read.get();
        } catch (IOException e) {
            throwIfChanged(e);
            throw log.readFailed(extent.segment().baseOffset(), e);
        }
    }

    private void throwIfChanged(IOException failure) {
        if (log.isGone() || log.truncations() != truncations || log.isDamage(failure)) {
            log.suspect(extent.segment().baseOffset());
            throw new CorruptRecordsException("the files have changed: " + failure, failure);
        }
    }

    private interface Step {
        void run() throws IOException;
    }

    private void writing(Step step) throws StorageException {
        try {
            if (writer == null) {
                begin();
            }
            step.run();
        } catch (CorruptRecordsException e) {
            log.suspect(extent.segment().baseOffset());
            throw e;
        } catch (StorageException e) {
            throw e;
        } catch (IOException e) {
            throwIfChanged(e);
            throw log.directory().failUnlessFull("Cannot write a repaired segment of " + log.partition(), e);
        }
    }

    /** Deletes what was not installed. */
    @Override
    public void close() {
        try {
            if (ownFile != null) {
                ownFile.close();
            }
            if (own != null) {
                own.close();
            }
            if (repaired != null && !isInstalled) {
                repaired.deleteFiles();
            }
            if (passed != null) {
                passed.close(isInstalled);
            }
            if (aside != null && !isInstalled) {
                log.directory().disk().delete(aside);
            }
        } catch (IOException e) {
            LOG.debug("Cannot delete the files of an unfinished repair of {}; the next start deletes them", log, e);
        }
    }
}
