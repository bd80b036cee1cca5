package io.barnabas.broker.tool.mirror.check;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.barnabas.broker.tool.mirror.check.StoredBatchReader.Isolation;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.record.CorruptRecordsException;

/**
 * Reads the same offsets of both clusters, in many partitions at once. What one side returns beyond the other is
 * dropped and read again, so nothing is kept from one round to the next.
 */
final class LockstepReader {
    /** Compares what both sides hold at some offsets. */
    @FunctionalInterface
    interface Comparison {
        Optional<CopyDifference> compare(OffsetSpan span, FetchedRange source, FetchedRange copy);
    }

    /** How many samples a partition gets before that of its last batch. */
    private static final int SAMPLES = 4;

    private final StoredBatchReader source;
    private final StoredBatchReader copy;
    private final FirstDifferences findings;
    private final VerificationProgress tally;

    LockstepReader(
            StoredBatchReader source, StoredBatchReader copy, FirstDifferences findings, VerificationProgress tally) {
        this.source = source;
        this.copy = copy;
        this.findings = findings;
        this.tally = tally;
    }

    /** Compares all offsets of the spans, which must be sorted. */
    void all(List<OffsetSpan> spans, Isolation isolation, Comparison comparison) {
        walk(spans, isolation, comparison, false);
    }

    /** Compares the first and the last batches of each span, and some in between. */
    void samples(List<OffsetSpan> spans, Isolation isolation, Comparison comparison) {
        walk(spans, isolation, comparison, true);
    }

    private void walk(List<OffsetSpan> spans, Isolation isolation, Comparison comparison, boolean skips) {
        Map<TopicPartition, OffsetSpan> whole = new HashMap<>();
        Map<TopicPartition, Long> offsets = new LinkedHashMap<>();
        for (var span : spans) {
            if (!span.isEmpty() && findings.wouldBeFirst(span.place(), span.from())) {
                whole.put(span.place(), span);
                offsets.put(span.place(), span.from());
            }
        }
        while (!offsets.isEmpty()) {
            var theirs = skips ? source.sample(offsets, isolation) : source.fetch(offsets, isolation);
            Map<TopicPartition, Long> answered = new LinkedHashMap<>();
            theirs.keySet().forEach(place -> answered.put(place, offsets.get(place)));
            var ours = skips ? copy.sample(answered, isolation) : copy.fetch(answered, isolation);
            ours.forEach((place, piece) -> {
                var span = whole.get(place);
                long reached = step(span.startingAt(offsets.get(place)), theirs.get(place), piece, comparison);
                if (reached >= span.to()) {
                    offsets.remove(place);
                } else {
                    offsets.put(place, skips ? nextSample(span, reached) : reached);
                }
            });
            if (findings.first().isPresent()) {
                offsets.entrySet().removeIf(entry -> !findings.wouldBeFirst(entry.getKey(), entry.getValue()));
            }
        }
    }

    private static long nextSample(OffsetSpan span, long reached) {
        long stride = Math.max(1, (span.to() - span.from()) / SAMPLES);
        long strides = (reached - span.from() + stride - 1) / stride;
        return Math.min(span.from() + strides * stride, span.to() - 1);
    }

    /** Returns the offset at which to go on. */
    private long step(OffsetSpan rest, FetchedRange theirs, FetchedRange ours, Comparison comparison) {
        // Retention goes on during a comparison, and the copy follows it.
        if (theirs.kind() == FetchedRange.Kind.DELETED) {
            return theirs.next();
        }
        if (ours.kind() == FetchedRange.Kind.DELETED) {
            return ours.next();
        }
        var span = rest.notBeyond(Math.min(theirs.next(), ours.next()));
        var difference = theirs.kind() == FetchedRange.Kind.OLD_FORMAT
                ? Optional.of(CopyDifference.at(
                        span.place(), span.from(), "The source has a format from before Kafka 0.11 there."))
                : compare(span, theirs, ours, comparison);
        difference.ifPresent(findings::add);
        tally.add(span.to() - span.from(), bytesBelow(ours, span.to()));
        return difference.isPresent() ? rest.to() : span.to();
    }

    private static Optional<CopyDifference> compare(
            OffsetSpan span, FetchedRange theirs, FetchedRange ours, Comparison comparison) {
        try {
            return comparison.compare(span, theirs, ours);
        } catch (CorruptRecordsException e) {
            return Optional.of(CopyDifference.at(
                    span.place(), span.from(), "A batch there or soon after is damaged. " + e.getMessage() + "."));
        }
    }

    private static long bytesBelow(FetchedRange piece, long offset) {
        if (piece.next() > offset) {
            for (var batch : piece.batches()) {
                if (batch.baseOffset() >= offset) {
                    return batch.position();
                }
            }
        }
        return piece.bytes().remaining();
    }
}
