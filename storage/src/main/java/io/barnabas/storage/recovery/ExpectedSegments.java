package io.barnabas.storage.recovery;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

import io.barnabas.protocol.damage.DamageCause;
import io.barnabas.storage.checkpoint.DamagedFileException;
import io.barnabas.storage.checkpoint.PartitionMetadataFile;
import io.barnabas.storage.damage.BatchesBehindDamage.Place;
import io.barnabas.storage.damage.DamagedRange;
import io.barnabas.storage.damage.DowngradeBar;
import io.barnabas.storage.damage.LogDamage;
import io.barnabas.storage.damage.SegmentList;
import io.barnabas.storage.damage.SegmentList.ListedSegment;
import io.barnabas.storage.damage.SegmentList.RollNote;
import io.barnabas.storage.damage.WholeBatches;
import io.barnabas.storage.dir.LastRun;
import io.barnabas.storage.dir.LogDirectory;
import io.barnabas.storage.dir.RunEnding;
import io.barnabas.storage.epoch.LeaderEpochs;
import io.barnabas.storage.segment.Segment;
import io.barnabas.storage.segment.SegmentNames;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Compares the files of a log with its {@link SegmentList}, while the log is loaded. */
final class ExpectedSegments {
    private static final Logger LOG = LoggerFactory.getLogger(LogLoader.class);

    private final LogDirectory logDirectory;
    private final Path directory;
    private final SegmentList list;
    private final List<RollNote> notes;
    private final NavigableMap<Long, ListedSegment> closed = new TreeMap<>();

    /** The sizes of the segments that were rolled, but perhaps not flushed. */
    private final Map<Long, Long> rolled = new HashMap<>();

    private final Map<Long, Long> nextOffsets = new HashMap<>();
    private final Set<Long> missing = new HashSet<>();
    private final List<DamagedRange> found = new ArrayList<>();
    /** Whether the file is as it should be for these segments, has its seal, and a bar exactly if it has damage. */
    private boolean isUpToDate;

    private final boolean isSealed;
    private final LogToLoad log;
    private final Set<String> names;
    private final SavedLog saved;
    private final LastRun lastRun;

    /** The names are those of the log's files, and are kept up to date. */
    ExpectedSegments(LogToLoad log, Set<String> names, SavedLog saved) throws IOException {
        this.saved = saved;
        this.log = log;
        this.logDirectory = log.directory();
        this.directory = log.path();
        this.names = names;
        this.lastRun = saved.lastRun();
        boolean exists = names.contains(SegmentList.FILE);
        boolean hasSeal = names.contains(SegmentList.SEAL);
        var stored = exists ? read() : SegmentList.EMPTY;
        // On a full disk, operators delete all files that end like the seal.
        isSealed = hasSeal || lastRun.keptLists();
        list = isSealed ? stored : stored.withoutSegments();
        isUpToDate = (exists ? hasSeal && !stored.equals(SegmentList.EMPTY) : !hasSeal)
                && names.contains(DowngradeBar.NAME) != stored.damage().isEmpty();
        notes = names.stream().flatMap(name -> RollNote.parse(name).stream()).toList();
        notes.forEach(note -> rolled.merge(note.baseOffset(), note.sizeBytes(), Math::min));
        list.segments().stream()
                .filter(each -> each.sizeBytes() != SegmentList.GROWING)
                .forEach(each -> closed.put(each.baseOffset(), each));
    }

    private SegmentList read() throws IOException {
        try {
            return SegmentList.read(logDirectory.disk(), directory);
        } catch (DamagedFileException e) {
            LOG.warn("{}; missing segments of this log cannot be noticed in this start", e.getMessage());
            return SegmentList.EMPTY;
        }
    }

    /**
     * Creates an empty segment for each missing one, so that the log keeps its start and its later segments. A log that
     * has lost its last segments is only shorter, and its leader sends them again.
     */
    void standInForMissing() throws IOException {
        var expected = new TreeSet<>(closed.keySet());
        expected.addAll(rolled.keySet());
        if (mustBeginAtZero()) {
            expected.add(0L);
        }
        list.damage().ranges().forEach(range -> expected.add(range.segmentOffset()));

        var present = new TreeSet<Long>();
        names.forEach(name -> SegmentNames.baseOffset(name, SegmentNames.LOG).ifPresent(present::add));
        expected.addAll(orphanedBetween(present));
        var all = new TreeSet<>(present);
        all.addAll(expected);
        for (long base : expected) {
            if (!present.contains(base)
                    && present.higher(base) != null
                    && all.higher(base) > saved.logStartOffset()
                    && !isMergedAway(base, present.lower(base))) {
                standIn(base);
            }
        }
    }

    /** An index may outlive the note of its segment. Only a compaction removes segments from the middle of a log. */
    private List<Long> orphanedBetween(NavigableSet<Long> present) {
        return present.size() < 2
                ? List.of()
                : names.stream()
                        .flatMap(name -> SegmentNames.baseOffset(name, SegmentNames.INDEX).stream()
                                .boxed())
                        .filter(base -> present.first() < base && base < present.last() && !present.contains(base))
                        .filter(base -> isSealed && !log.compacted().getAsBoolean())
                        .toList();
    }

    /**
     * Before the first flush, a power loss may take the first segment with its note, and keep a later one. A log that begins
     * later on purpose has the file of its epochs ({@link LeaderEpochs#ensureFile}).
     */
    private boolean mustBeginAtZero() {
        return lastRun.ending() == RunEnding.UNKNOWN
                && saved.flushedOffset() == 0
                && !names.contains(LeaderEpochs.FILE)
                && !names.contains(SegmentList.FILE)
                && !log.compacted().getAsBoolean();
    }

    /** Whether a compaction has put its offsets into the segment before it: an interrupted one, or another program's. */
    private boolean isMergedAway(long base, Long previous) throws IOException {
        if (previous == null || (isSealed && !rolled.containsKey(base))) {
            return false;
        }
        if (!nextOffsets.containsKey(previous)) {
            var file = directory.resolve(SegmentNames.name(previous, SegmentNames.LOG));
            nextOffsets.put(previous, Leftovers.nextOffset(logDirectory.disk(), file, previous, Long.MAX_VALUE));
        }
        return nextOffsets.get(previous) > base;
    }

    /** Whether Apache Kafka or an earlier release may have used the log after it was found to lack records. */
    boolean mayHaveBeenUsedWithHoles() {
        return !isSealed && list.damage().hidesRecords();
    }

    private void standIn(long base) throws IOException {
        logDirectory.beginWriting();
        var disk = logDirectory.disk();
        var aborts = SegmentNames.name(base, SegmentNames.TXN_INDEX);
        disk.delete(directory.resolve(aborts));
        names.remove(aborts);
        for (var suffix : List.of(SegmentNames.INDEX, SegmentNames.TIME_INDEX, SegmentNames.LOG)) {
            disk.write(directory.resolve(SegmentNames.name(base, suffix)), new byte[0]);
            names.add(SegmentNames.name(base, suffix));
        }
        missing.add(base);
    }

    /** Whether a segment was complete on stable storage, so that a crash does not explain any flaw in it. */
    boolean wasComplete(long base) {
        // One that an operator has put back before the listed ones is older still.
        return closed.ceilingKey(base) != null;
    }

    List<DamagedRange> knownDamageIn(long base) {
        return list.damage().inSegment(base);
    }

    boolean isMissing(long base) {
        return missing.contains(base);
    }

    boolean isKnownDamage(long offset) {
        return list.damage().firstBetween(offset, offset + 1).isPresent();
    }

    /**
     * Whether records are missing behind the last batch of a closed segment that was not flushed. After a power loss, only a gap shows
     * that. Compaction leaves gaps too, so a compacted log forces each segment at its roll.
     */
    boolean endsEarly(long base, Place end, long nextBase) {
        return end.offset() < nextBase
                && (hasCertainNote(base)
                        ? end.position() < rolled.get(base)
                        : !log.compacted().getAsBoolean());
    }

    private boolean hasCertainNote(long base) {
        return rolled.containsKey(base)
                && (lastRun.ending() == RunEnding.PROCESS_ENDED
                        || log.compacted().getAsBoolean());
    }

    /** Whether a further segment must have followed those with these base offsets. */
    boolean lacksSegmentAfter(NavigableSet<Long> bases) {
        return bases.isEmpty()
                ? names.contains(PartitionMetadataFile.FILE)
                : closed.containsKey(bases.last()) || rolled.containsKey(bases.last());
    }

    /** False if the transaction index of a segment is not the listed one. Precondition: it was found to be sane. */
    boolean mayHaveAllAborts(Segment segment) {
        var listed = listed(segment.baseOffset());
        return listed == null || listed.equals(ListedSegment.of(segment, listed.sizeBytes()));
    }

    /** Null if the segment is not listed. The active one may have changed since, unless the log was closed. */
    private ListedSegment listed(long base) {
        var last = list.segments().isEmpty()
                ? null
                : list.segments().get(list.segments().size() - 1);
        return closed.getOrDefault(
                base, lastRun.stoppedCleanly() && last != null && last.baseOffset() == base ? last : null);
    }

    /**
     * Notes what a closed segment lacks.
     *
     * @param isReindexed whether its indexes were rebuilt
     * @param hasBadBytes whether that has stopped before the end of the file
     */
    void check(Segment segment, long nextBase, boolean isReindexed, boolean hasBadBytes) throws IOException {
        long base = segment.baseOffset();
        var listed = closed.get(base);
        long sizeBytes = Math.max(
                segment.sizeBytes(),
                listed != null
                        ? listed.sizeBytes()
                        : hasCertainNote(base) || wasComplete(base) || nextBase <= saved.flushedOffset()
                                ? rolled.getOrDefault(base, 0L)
                                : 0);
        if (missing.contains(base) && (listed == null || sizeBytes > 0)) {
            found.add(new DamagedRange(base, base, nextBase, DamagedRange.NO_POSITION, DamageCause.MISSING_FILE));
        } else if (hasBadBytes || sizeBytes > segment.sizeBytes()) {
            found.addAll(damageOf(new WholeBatches.Extent(segment, sizeBytes, nextBase)));
        }
        // An earlier start may have ended before it could note why it has made an empty segment.
        boolean isGone = missing.contains(base)
                || (segment.sizeBytes() == 0
                        && sizeBytes > 0
                        && !names.contains(SegmentNames.name(base, SegmentNames.TXN_INDEX)));
        boolean mayHaveHadAborts = listed == null
                ? isGone || names.contains(SegmentNames.name(base, SegmentNames.TXN_INDEX))
                : listed.aborts() > 0;
        // The start cannot fill the index of a damaged log, because it might miss markers.
        boolean isDamaged = !found.isEmpty() || !list.damage().isEmpty();
        if ((isReindexed || isGone) && mayHaveHadAborts && isDamaged) {
            found.add(DamagedRange.ofFiles(base, DamageCause.TRANSACTION_INDEX));
        }
    }

    /** Notes damage that the start has found in another way. */
    void add(List<DamagedRange> ranges) {
        found.addAll(ranges);
    }

    /** Adds what was found to the file, if there is space. Otherwise the scan finds it again. */
    void saveDamage() throws IOException {
        save(list.segments(), list.damage().with(found));
    }

    /** Takes what a shortened log has lost off the list. After a crash, it would be applied to the records that come next. */
    void forgetBehind(Segment active, long endOffset, LogDamage damage) throws IOException {
        long base = active.baseOffset();
        if (closed.ceilingKey(base) != null
                || list.damage().firstBetween(endOffset, Long.MAX_VALUE).isPresent()) {
            save(List.copyOf(closed.headMap(base).values()), damage);
        }
    }

    private void save(List<ListedSegment> segments, LogDamage damage) throws IOException {
        isUpToDate = false;
        try {
            new SegmentList(segments, damage, list.beforeDamage(), list.compactionReach()).write(log.disk(), directory);
        } catch (IOException e) {
            if (!logDirectory.isFullOrOutOfDescriptors(e)) {
                throw e;
            }
        }
    }

    private static List<DamagedRange> damageOf(WholeBatches.Extent extent) throws IOException {
        var channel = extent.segment().log().acquire();
        try {
            var batches = new WholeBatches(extent, channel::read, channel.size(), WholeBatches.EpochRule.ANY);
            while (batches.next()) {}
            return batches.damage();
        } finally {
            extent.segment().log().release();
        }
    }

    /** The known and the new damage of the segments that the log has kept. */
    LogDamage damage(List<Segment> segments, long nextOffset) {
        if (found.isEmpty() && list.damage().isEmpty()) {
            return LogDamage.NONE;
        }
        var bases = segments.stream().map(Segment::baseOffset).toList();
        return list.damage()
                .with(found)
                .without(range -> !bases.contains(range.segmentOffset()))
                .below(nextOffset);
    }

    /** Must come before the start deletes a segment, so that a crash does not make it look lost. */
    void forget(long base) throws IOException {
        for (var note : notes) {
            if (note.baseOffset() == base) {
                logDirectory.disk().delete(directory.resolve(note.fileName()));
            }
        }
        if (closed.containsKey(base)) {
            logDirectory.disk().delete(directory.resolve(SegmentList.SEAL));
            isUpToDate = false;
        }
    }

    /** Deletes the notes that are no longer needed or true, and returns the others. */
    List<RollNote> keepNotesOf(List<Segment> segments, LogDamage damage) throws IOException {
        var kept = new ArrayList<RollNote>(0);
        for (var note : notes) {
            long base = note.baseOffset();
            // A power loss may bring back the note of an earlier, longer segment. After a kill, that would count as
            // certain.
            boolean isTrue = segments.subList(0, segments.size() - 1).stream()
                    .anyMatch(segment -> segment.baseOffset() == base
                            && (note.sizeBytes() <= segment.sizeBytes()
                                    || !damage.inSegment(base).isEmpty()));
            if (isTrue && !closed.containsKey(base)) {
                kept.add(note);
            } else {
                logDirectory.disk().delete(directory.resolve(note.fileName()));
            }
        }
        return kept;
    }

    long compactionReach() {
        return list.compactionReach();
    }

    /** What the file has; null if it must be written in any case. */
    SegmentList stored() {
        return isUpToDate ? list : null;
    }
}
