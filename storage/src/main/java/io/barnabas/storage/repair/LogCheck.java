package io.barnabas.storage.repair;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

import io.barnabas.protocol.damage.DamageCause;
import io.barnabas.protocol.record.CorruptRecordsException;
import io.barnabas.storage.damage.DamagedRange;
import io.barnabas.storage.damage.FileDamage;
import io.barnabas.storage.damage.WholeBatches.Extent;
import io.barnabas.storage.file.StorageException;
import io.barnabas.storage.file.UncachedReads;
import io.barnabas.storage.log.DamagedSegments;
import io.barnabas.storage.log.LogView;
import io.barnabas.storage.log.PartitionLog;
import io.barnabas.storage.segment.Segment;

/**
 * Looks for damage in a log, as it is at one moment. It changes nothing until {@link #mark}. Its methods wait for the disk.
 * For one thread at a time.
 */
public final class LogCheck {
    private final BatchWalks walks;
    private final PartitionLog log;
    private final Optional<UncachedReads> uncached;
    private final int truncations;
    private final LogView view;
    private final Map<Segment, List<DamagedRange>> found = new LinkedHashMap<>();
    private final Set<Long> unread = new TreeSet<>();
    private long readBytes;
    /** Whether a read error counts as damage, or else as a failure of the disk. */
    private boolean believesErrors;

    /**
     * Takes the view of the log that it will check.
     *
     * @param uncached empty to see what readers see
     */
    public LogCheck(BatchWalks walks, Optional<UncachedReads> uncached) {
        this.walks = walks;
        this.log = walks.log();
        this.uncached = uncached;
        // Before the view, so that each later truncation shows.
        this.truncations = log.truncations();
        this.view = log.view();
    }

    public LogView view() {
        return view;
    }

    public long readBytes() {
        return readBytes;
    }

    public boolean hasFound() {
        return !found.isEmpty();
    }

    /** The base offsets of the segments in which a read has failed. That may pass, so it is no damage yet. */
    public Set<Long> unread() {
        return unread;
    }

    public boolean hasFoundBetween(long fromOffset, long endOffset) {
        return found.values().stream().flatMap(List::stream).anyMatch(range -> range.overlaps(fromOffset, endOffset));
    }

    /** Checks the names and sizes of all files, and the indexes. It reads the batches only where these are wrong. */
    public void checkFiles() throws StorageException {
        for (var segment : view.segments()) {
            var extent = view.extentAt(segment.baseOffset());
            guarded(extent, () -> checkFiles(extent));
        }
    }

    /** Reads the whole segment that has an offset. */
    public void checkSegment(long offset) throws StorageException {
        var extent = view.extentAt(offset);
        guarded(extent, () -> {
            checkBatches(extent);
            readIndexes(extent.segment());
        });
    }

    /**
     * Reads all files of a segment that was {@link #unread}.
     *
     * @param hasLasted whether its reads have failed for so long that another error is believed
     */
    public void checkAgain(long offset, boolean hasLasted) throws StorageException {
        var extent = view.extentAt(offset);
        believesErrors = hasLasted;
        try {
            guarded(extent, () -> checkFiles(extent));
            checkSegment(offset);
        } finally {
            believesErrors = false;
        }
    }

    /** A bad sector in an index fails only the few lookups that need it. */
    private void readIndexes(Segment segment) throws IOException {
        for (var file :
                List.of(segment.offsetIndex().file(), segment.timeIndex().file())) {
            if (file.exists() && cannotRead(() -> log.directory().disk().readAll(file.path()))) {
                add(segment, DamagedRange.ofFiles(segment.baseOffset(), DamageCause.INDEX));
            }
        }
    }

    private boolean isBadSector(IOException failure) {
        return believesErrors && walks.blamesFile(failure);
    }

    /**
     * Checks about so many bytes from an offset on, within its segment.
     *
     * @return the offset at which to go on
     */
    public long checkSome(long offset, int maxBytes) throws StorageException {
        var extent = view.extentAt(offset);
        var next = new long[] {extent.endOffset()};
        guarded(extent, () -> {
            if (offset <= extent.segment().baseOffset()) {
                checkFiles(extent);
                readIndexes(extent.segment());
            }
            next[0] = walk(extent, offset, maxBytes);
        });
        return next[0];
    }

    private long walk(Extent extent, long offset, int maxBytes) throws IOException {
        if (extent.sizeBytes() == 0) {
            return extent.endOffset();
        }
        try (var walk = walks.open(extent, uncached, this::isBadSector)) {
            var batches = walk.batches().near(offset);
            int start = batches.nextPosition();
            boolean hasMore = batches.next();
            while (hasMore && batches.nextOffset() <= offset) {
                hasMore = batches.next();
            }
            // With a sparse index, most of the work would otherwise be spent on getting here.
            long end = start + Math.max(maxBytes, 2L * (batches.nextPosition() - start));
            while (hasMore && batches.nextPosition() < end) {
                hasMore = batches.next();
            }
            readBytes += batches.nextPosition() - start;
            if (batches.damage().isEmpty()) {
                return hasMore ? batches.nextOffset() : extent.endOffset();
            }
        }
        // Only a walk from the start knows exactly which offsets are affected.
        checkBatches(extent);
        return extent.endOffset();
    }

    private void checkBatches(Extent extent) throws IOException {
        if (extent.sizeBytes() == 0) {
            return;
        }
        var segment = extent.segment();
        try (var walk = walks.open(extent, uncached, this::isBadSector)) {
            while (walk.batches().next()) {}
            readBytes += walk.batches().nextPosition();
            boolean isMissing = segment.log().isMissing();
            for (var range : walk.batches().damage()) {
                var cause = isMissing ? DamageCause.MISSING_FILE : range.cause();
                add(
                        segment,
                        new DamagedRange(
                                range.segmentOffset(), range.fromOffset(), range.endOffset(), range.position(), cause));
            }
        }
    }

    private void checkFiles(Extent extent) throws IOException {
        var segment = extent.segment();
        boolean isClosed = segment != view.active();
        if (!isClosed && extent.sizeBytes() == 0) {
            return;
        }
        var disk = log.directory().disk();
        if (segment.log().isMissing()) {
            add(segment, DamagedRange.ofFiles(segment.baseOffset(), DamageCause.MISSING_FILE));
            checkBatches(extent);
        } else if (cannotRead(() -> ensure(disk.sizeBytes(segment.log().path()) >= extent.sizeBytes()))) {
            checkBatches(extent);
        }
        // Damaged batches make a sound index look wrong.
        boolean misfits = isClosed
                && segment.hasWrongIndex()
                && !found.containsKey(segment)
                && view.damage().inSegment(segment.baseOffset()).isEmpty();
        if (misfits) {
            checkBatches(extent);
        }
        if ((misfits && !found.containsKey(segment)) || cannotRead(() -> probeIndexes(segment, isClosed))) {
            add(segment, DamagedRange.ofFiles(segment.baseOffset(), DamageCause.INDEX));
        }
        var aborts = segment.transactionIndex();
        if (!aborts.isEmpty()
                && cannotRead(
                        () -> ensure(!aborts.all().isEmpty() && !aborts.file().isMissing()))) {
            add(segment, DamagedRange.ofFiles(segment.baseOffset(), DamageCause.TRANSACTION_INDEX));
        }
    }

    private static void probeIndexes(Segment segment, boolean isClosed) throws IOException {
        segment.offsetIndex().probeFile();
        segment.timeIndex().probeFile();
        ensure(!isClosed
                || !(segment.offsetIndex().file().isMissing()
                        || segment.timeIndex().file().isMissing()));
    }

    private static void ensure(boolean holds) {
        if (!holds) {
            throw new CorruptRecordsException("A file is missing or too short");
        }
    }

    private interface Step {
        void run() throws IOException;
    }

    private boolean fails(Step step) throws IOException {
        try {
            step.run();
            return false;
        } catch (CorruptRecordsException e) {
            return true;
        } catch (IOException e) {
            if (log.isDamage(e)) {
                return true;
            }
            throw e;
        }
    }

    private boolean cannotRead(Step step) throws IOException {
        try {
            return fails(step);
        } catch (IOException e) {
            if (isBadSector(e)) {
                return true;
            }
            throw e;
        }
    }

    /** A file that is cut during the check is found by the next one. */
    private void guarded(Extent extent, Step step) throws StorageException {
        log.directory().ensureOnline();
        try {
            fails(step);
        } catch (IOException e) {
            if (!log.isGone() && log.truncations() == truncations && view.sameFiles(log.view())) {
                if (believesErrors || !FileDamage.mayPass(e)) {
                    throw log.directory().failUnlessOutOfDescriptors("Cannot check " + log.partition(), e);
                }
                unread.add(extent.segment().baseOffset());
            }
        }
    }

    private void add(Segment segment, DamagedRange range) {
        found.computeIfAbsent(segment, first -> new ArrayList<>()).add(range);
    }

    /** Has the log refuse reads of what was found, and returns what is new of that. For its owner, while nothing is staged. */
    public List<DamagedRange> mark() {
        return new DamagedSegments(log).mark(found, truncations);
    }
}
