package io.barnabas.storage.damage;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

import io.barnabas.protocol.damage.DamageCause;
import io.barnabas.storage.checkpoint.CheckpointText;
import io.barnabas.storage.file.Disk;
import io.barnabas.storage.file.OwnFile;
import io.barnabas.storage.segment.Segment;
import io.barnabas.storage.segment.SegmentNames;

/**
 * The content of {@code barnabas-segments}: the segments that a log has on stable storage, and its known damage. A gap in
 * the offsets is normal in many logs, so only this list can tell that a file is missing.
 *
 * @param segments oldest first
 * @param beforeDamage by the base offsets of the damaged segments
 * @param compactionReach the cleaner's checkpoint may be lower: it is written later, and goes back for a repair. −1 if unknown
 */
public record SegmentList(
        List<ListedSegment> segments, LogDamage damage, Map<Long, WholeSegment> beforeDamage, long compactionReach) {
    public static final SegmentList EMPTY = new SegmentList(List.of(), LogDamage.NONE);
    public static final String FILE = OwnFile.SEGMENT_LIST.fileName();

    /**
     * An empty file, which says that the listed segments have not been changed on purpose. Apache Kafka and earlier
     * releases do not update the list, but they delete each file with this ending when they load a log.
     */
    public static final String SEAL = OwnFile.SEAL.fileName();

    /** The size of the active segment, which is listed only for its transaction index. */
    public static final long GROWING = -1;

    public static final long NO_REACH = -1;

    /** Stands where a base offset does, in the line that has the reach of compaction. */
    private static final long WHOLE_LOG = Long.MIN_VALUE;

    private static final int FIELDS = 5;
    private static final String SEGMENT = "segment";
    private static final String CHECKSUM = "checksum";

    public SegmentList(List<ListedSegment> segments, LogDamage damage) {
        this(segments, damage, Map.of(), NO_REACH);
    }

    /**
     * One segment.
     *
     * @param aborts the number of entries in its transaction index
     */
    public record ListedSegment(long baseOffset, long sizeBytes, long aborts, long abortsChecksum) {
        public static ListedSegment of(Segment segment, long sizeBytes) {
            var index = segment.transactionIndex().content();
            return new ListedSegment(segment.baseOffset(), sizeBytes, index.entries(), index.checksum());
        }

        /** An entry that both this segment and its replacement satisfy. The wrong checksum only has an index rebuilt. */
        public ListedSegment orReplacedBy(Segment replacement) {
            var next = of(replacement, replacement.sizeBytes());
            return new ListedSegment(
                    baseOffset,
                    Math.min(sizeBytes, next.sizeBytes),
                    Math.max(aborts, next.aborts),
                    next.abortsChecksum);
        }
    }

    /** An empty file that stands for a rolled segment until that is listed. Its name ends like the {@link #SEAL}. */
    public record RollNote(long baseOffset, long sizeBytes) {
        private static final String PREFIX = OwnFile.ROLL_NOTE.prefix();
        private static final Pattern NAME =
                Pattern.compile(PREFIX + "(\\d{1,18})-(\\d{1,18})\\" + SegmentNames.DELETED);

        /** Empty for any other file. */
        public static Optional<RollNote> parse(String fileName) {
            return Optional.of(fileName)
                    .filter(name -> name.startsWith(PREFIX))
                    .map(NAME::matcher)
                    .filter(Matcher::matches)
                    .map(found -> new RollNote(Long.parseLong(found.group(1)), Long.parseLong(found.group(2))));
        }

        public String fileName() {
            return PREFIX + baseOffset + "-" + sizeBytes + SegmentNames.DELETED;
        }
    }

    public SegmentList withoutSegments() {
        return new SegmentList(List.of(), damage, Map.of(), compactionReach);
    }

    /** Throws a {@code DamagedFileException} if the file itself is damaged. */
    public static SegmentList read(Disk disk, Path directory) throws IOException {
        var file = directory.resolve(FILE);
        var lines = CheckpointText.read(disk, file, FIELDS);
        var texts = lines.stream().map(fields -> String.join(" ", fields)).toList();
        int last = texts.size() - 1;
        if (last < 0 || !texts.get(last).equals(checksumLine(texts.subList(0, last)))) {
            throw CheckpointText.damaged(file, "it does not match its checksum");
        }
        var segments = new ArrayList<ListedSegment>();
        var ranges = new ArrayList<DamagedRange>();
        var beforeDamage = new HashMap<Long, WholeSegment>();
        long reach = NO_REACH;
        for (var fields : lines.subList(0, last)) {
            long base = CheckpointText.number(file, fields[1]);
            long first = CheckpointText.number(file, fields[2]);
            long second = CheckpointText.number(file, fields[3]);
            if (fields[0].equals(SEGMENT) && base == WHOLE_LOG) {
                reach = CheckpointText.number(file, fields[4]);
            } else if (fields[0].equals(SEGMENT) && base < 0) {
                beforeDamage.put(~base, new WholeSegment(second, CheckpointText.number(file, fields[4])));
            } else if (fields[0].equals(SEGMENT)) {
                segments.add(new ListedSegment(base, first, second, CheckpointText.number(file, fields[4])));
            } else {
                var cause = DamageCause.withId(fields[4]).orElse(DamageCause.CHANGED_BYTES);
                ranges.add(new DamagedRange(base, first, second, DamagedRange.NO_POSITION, cause));
            }
        }
        return new SegmentList(List.copyOf(segments), LogDamage.NONE.with(ranges), Map.copyOf(beforeDamage), reach);
    }

    /** Replaces the file, durably. A list with damage gets a {@link DowngradeBar} first. */
    public void write(Disk disk, Path directory) throws IOException {
        if (!damage.isEmpty()) {
            DowngradeBar.put(disk, directory);
        }
        var lines = new ArrayList<String>();
        // Release 0.6.0 takes an unknown kind of line for damage, but ignores a growing segment that does not exist.
        if (compactionReach != NO_REACH) {
            lines.add(line(SEGMENT, WHOLE_LOG, GROWING, 0, Long.toString(compactionReach)));
        }
        new TreeMap<>(beforeDamage)
                .forEach((base, whole) -> lines.add(
                        line(SEGMENT, ~base, GROWING, whole.sizeBytes(), Long.toString(whole.compactionReach()))));
        for (var each : segments) {
            lines.add(line(SEGMENT, each.baseOffset, each.sizeBytes, each.aborts, Long.toString(each.abortsChecksum)));
        }
        for (var each : damage.ranges()) {
            lines.add(line(
                    "damage",
                    each.segmentOffset(),
                    each.fromOffset(),
                    each.endOffset(),
                    each.cause().id()));
        }
        lines.add(checksumLine(lines));
        CheckpointText.write(disk, directory.resolve(FILE), lines);
    }

    private static String line(String kind, long baseOffset, long first, long second, String third) {
        return kind + " " + baseOffset + " " + first + " " + second + " " + third;
    }

    private static String checksumLine(List<String> lines) {
        var crc = new CRC32C();
        lines.forEach(line -> crc.update((line + "\n").getBytes(StandardCharsets.UTF_8)));
        return line(CHECKSUM, 0, 0, 0, Long.toString(crc.getValue()));
    }
}
