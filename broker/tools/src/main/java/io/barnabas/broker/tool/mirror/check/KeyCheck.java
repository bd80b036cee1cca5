package io.barnabas.broker.tool.mirror.check;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

import io.barnabas.broker.client.LogBound;
import io.barnabas.broker.tool.mirror.check.StoredBatchReader.Isolation;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.record.RecordBatch;

/**
 * Proves that each key of compacted partitions has the same last committed record on both sides.
 *
 * <p>A pass over both logs finds the keys that may differ ({@link RecordComparison}); usually they are few. Such a key
 * is right if a side has a newer record beyond the compared offsets, which has replaced the missing one, or if both
 * sides have deleted it. Logs are compacted while they are read, so a key that seems wrong is looked up again.
 */
final class KeyCheck {
    private static final int LOOKS = 2;
    /** How often a reader follows the end of a log that grows while it reads. */
    private static final int MOST_EXTENSIONS = 8;

    private static final long NO_VALUE = -1;

    private final ComparedCluster source;
    private final ComparedCluster copy;
    private final LockstepReader lockstep;
    private final FirstDifferences findings;
    private final long memoryBytes;

    KeyCheck(
            ComparedCluster source,
            ComparedCluster copy,
            LockstepReader lockstep,
            FirstDifferences findings,
            long memoryBytes) {
        this.source = source;
        this.copy = copy;
        this.lockstep = lockstep;
        this.findings = findings;
        this.memoryBytes = memoryBytes;
    }

    /** @param spans sorted; neither side may have an open transaction in them */
    void run(List<OffsetSpan> spans) {
        for (int i = 0; i < spans.size(); i += StoredBatchReader.MOST_PARTITIONS) {
            var group = spans.subList(i, Math.min(spans.size(), i + StoredBatchReader.MOST_PARTITIONS));
            for (var rests = group; !rests.isEmpty(); ) {
                rests = pass(group, rests);
            }
        }
    }

    /** Returns what is left for another pass. */
    private List<OffsetSpan> pass(List<OffsetSpan> group, List<OffsetSpan> rests) {
        var memory = new UnmatchedKeys.Memory(memoryBytes);
        Map<TopicPartition, UnmatchedKeys> doubts = new HashMap<>();
        group.forEach(span -> doubts.put(span.place(), new UnmatchedKeys(memory)));
        lockstep.all(
                rests,
                Isolation.COMMITTED,
                (span, theirs, ours) -> RecordComparison.compare(span, theirs, ours, doubts.get(span.place())));
        judge(group, doubts);
        return rests.stream()
                .map(rest -> rest.startingAt(doubts.get(rest.place()).resumeAt()))
                .filter(rest -> !rest.isEmpty())
                .toList();
    }

    private void judge(List<OffsetSpan> group, Map<TopicPartition, UnmatchedKeys> doubts) {
        excuseChanged(group, doubts);
        Map<TopicPartition, Map<RecordKey, Long>> theirs = Map.of();
        Map<TopicPartition, Map<RecordKey, Long>> ours = Map.of();
        for (int look = 0; look < LOOKS; look++) {
            var spans = withoutDeleted(doubted(group, doubts));
            theirs = lastValues(source, spans, doubts);
            ours = lastValues(copy, spans, doubts);
            for (var span : spans) {
                var atSource = theirs.get(span.place());
                var inCopy = ours.get(span.place());
                doubts.get(span.place()).keys().removeIf(key -> Objects.equals(atSource.get(key), inCopy.get(key)));
            }
            excuseChanged(group, doubts);
        }
        for (var span : doubted(group, doubts)) {
            for (var key : doubts.get(span.place()).keys()) {
                findings.add(difference(
                        span.place(),
                        theirs.get(span.place()).getOrDefault(key, NO_VALUE),
                        ours.get(span.place()).getOrDefault(key, NO_VALUE)));
            }
        }
    }

    private static CopyDifference difference(TopicPartition place, long atSource, long inCopy) {
        return atSource > inCopy
                ? CopyDifference.at(
                        place, atSource, "At the source, this is the last record of its key. The copy lacks it.")
                : CopyDifference.at(
                        place,
                        inCopy,
                        "In the copy, this is the last record of its key. The source has deleted the key or aborted"
                                + " the record, and has removed the tombstone or the marker before it was copied.");
    }

    private List<OffsetSpan> doubted(List<OffsetSpan> group, Map<TopicPartition, UnmatchedKeys> doubts) {
        return group.stream()
                .filter(span -> !doubts.get(span.place()).keys().isEmpty())
                .filter(span -> findings.wouldBeFirst(span.place(), span.from()))
                .toList();
    }

    /** A topic may have both compaction and retention. */
    private List<OffsetSpan> withoutDeleted(List<OffsetSpan> spans) {
        var theirs = source.boundsOf(spans, LogBound.START);
        var ours = copy.boundsOf(spans, LogBound.START);
        return spans.stream()
                .map(span -> span.startingAt(
                        Math.max(span.from(), Math.max(theirs.get(span.place()), ours.get(span.place())))))
                .toList();
    }

    /** Drops the doubts about keys that have a record beyond the compared offsets, on either side. */
    private void excuseChanged(List<OffsetSpan> group, Map<TopicPartition, UnmatchedKeys> doubts) {
        for (var side : List.of(source, copy)) {
            var spans = doubted(group, doubts);
            var ends = side.boundsOf(spans, LogBound.LAST_STABLE);
            var tails = spans.stream()
                    .map(span -> new OffsetSpan(span.place(), span.to(), ends.get(span.place())))
                    .toList();
            Map<TopicPartition, Integer> extensions = new HashMap<>();
            side.scan(tails, Isolation.COMMITTED, (rest, piece) -> {
                var place = rest.place();
                var read = new OffsetSpan(place, rest.from(), piece.next());
                piece.committedBelow(read.to())
                        .forEach(batch -> doubts.get(place).settle(batch, read));
                if (doubts.get(place).keys().isEmpty()) {
                    return rest.startingAt(rest.to());
                }
                // The record that was expected here may have been replaced by one that came after the first look.
                boolean follows =
                        piece.next() >= rest.to() && extensions.merge(place, 1, Integer::sum) <= MOST_EXTENSIONS;
                return new OffsetSpan(place, piece.next(), follows ? piece.end() : rest.to());
            });
        }
    }

    /** For each doubted key that a side has not deleted, the offset of its last record. */
    private static Map<TopicPartition, Map<RecordKey, Long>> lastValues(
            ComparedCluster side, List<OffsetSpan> spans, Map<TopicPartition, UnmatchedKeys> doubts) {
        Map<TopicPartition, Map<RecordKey, Long>> last = new HashMap<>();
        spans.forEach(span -> last.put(span.place(), new HashMap<>()));
        side.scan(spans, Isolation.COMMITTED, (rest, piece) -> {
            for (var batch : piece.committedBelow(rest.to())) {
                noteValues(batch, rest, doubts.get(rest.place()).keys(), last.get(rest.place()));
            }
            return rest.startingAt(piece.next());
        });
        return last;
    }

    private static void noteValues(
            RecordBatch batch, OffsetSpan span, Set<RecordKey> wanted, Map<RecordKey, Long> last) {
        try (var record = batch.keys()) {
            while (record.advance()) {
                if (record.hasKey() && span.contains(record.offset())) {
                    var key = new RecordKey(record.key());
                    if (!record.hasValue()) {
                        last.remove(key);
                    } else if (wanted.contains(key)) {
                        last.put(key, record.offset());
                    }
                }
            }
        }
    }
}
