package io.barnabas.storage.damage;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

import io.barnabas.protocol.damage.DamageCause;

/**
 * All known damage of one log. Immutable.
 *
 * @param ranges ascending. Those that have offsets do not overlap
 */
public record LogDamage(List<DamagedRange> ranges) {
    public static final LogDamage NONE = new LogDamage(List.of());

    private static final Comparator<DamagedRange> ORDER = Comparator.comparingLong(DamagedRange::fromOffset)
            .thenComparing(range -> !range.isEmpty())
            .thenComparing(range -> range.position() == DamagedRange.NO_POSITION)
            .thenComparing(DamagedRange::cause);

    public boolean isEmpty() {
        return ranges.isEmpty();
    }

    /** Whether any records cannot be read, also if that holds only for {@code read_committed}. */
    public boolean hidesRecords() {
        return ranges.stream().anyMatch(range -> !range.isEmpty() || range.cause() == DamageCause.TRANSACTION_INDEX);
    }

    public LogDamage with(Collection<DamagedRange> found) {
        var merged = new ArrayList<DamagedRange>();
        int last = -1;
        for (var range : Stream.concat(ranges.stream(), found.stream())
                .distinct()
                .sorted(ORDER)
                .toList()) {
            var before = last < 0 ? null : merged.get(last);
            if (before != null && before.overlaps(range.fromOffset(), range.endOffset())) {
                long end = Math.max(before.endOffset(), range.endOffset());
                merged.set(
                        last,
                        new DamagedRange(
                                before.segmentOffset(), before.fromOffset(), end, before.position(), before.cause()));
            } else {
                last = range.isEmpty() ? last : merged.size();
                merged.add(range);
            }
        }
        return new LogDamage(List.copyOf(merged));
    }

    public LogDamage without(Predicate<DamagedRange> isGone) {
        return isEmpty()
                ? this
                : new LogDamage(ranges.stream().filter(isGone.negate()).toList());
    }

    /** What is left when the log ends at an offset. */
    public LogDamage below(long endOffset) {
        return new LogDamage(ranges.stream()
                .filter(range -> range.fromOffset() < endOffset)
                .map(range -> range.endOffset() <= endOffset ? range : range.part(range.fromOffset(), endOffset))
                .toList());
    }

    public List<DamagedRange> inSegment(long segmentOffset) {
        return ranges.stream()
                .filter(range -> range.segmentOffset() == segmentOffset)
                .toList();
    }

    /** The first range with offsets between these two. */
    public Optional<DamagedRange> firstBetween(long fromOffset, long endOffset) {
        for (int i = firstThatMayReach(fromOffset);
                i < ranges.size() && ranges.get(i).fromOffset() < endOffset;
                i++) {
            if (ranges.get(i).overlaps(fromOffset, endOffset)) {
                return Optional.of(ranges.get(i));
            }
        }
        return Optional.empty();
    }

    /** The index of the last range with offsets that begins at or before an offset; 0 if there is none. */
    private int firstThatMayReach(long offset) {
        int index = countUpTo(offset) - 1;
        while (index > 0 && ranges.get(index).isEmpty()) {
            index--;
        }
        return Math.max(0, index);
    }

    /** How many ranges begin at or before an offset. */
    private int countUpTo(long offset) {
        int low = 0;
        for (int high = ranges.size(); low < high; ) {
            int middle = (low + high) >>> 1;
            if (ranges.get(middle).fromOffset() <= offset) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** Throws a {@link DamagedRangeException} if damage may hide a record between these offsets. */
    public void ensureNoneBetween(long fromOffset, long endOffset) {
        firstBetween(fromOffset, endOffset).ifPresent(range -> {
            throw new DamagedRangeException(range);
        });
    }

    /** Whether the segment may have abort markers that its transaction index lacks. */
    public boolean lacksAborts(long segmentOffset) {
        return !isEmpty() && includes(DamagedRange.ofFiles(segmentOffset, DamageCause.TRANSACTION_INDEX));
    }

    /** Whether this range is nothing new. */
    public boolean includes(DamagedRange range) {
        return range.isEmpty()
                ? ranges.subList(countUpTo(range.fromOffset() - 1), countUpTo(range.fromOffset()))
                        .contains(range)
                : firstBetween(range.fromOffset(), range.fromOffset() + 1)
                        .filter(known -> range.endOffset() <= known.endOffset())
                        .isPresent();
    }
}
