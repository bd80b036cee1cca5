package io.barnabas.broker.tool.mirror.check;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.barnabas.broker.tool.mirror.check.BatchReader.Isolation;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.record.CorruptRecordsException;

/**
 * Reads the same offsets of both clusters, in many partitions at once. What one side returns beyond the other is
 * dropped and read again, so nothing is kept from one round to the next.
 */
final class Lockstep {
    /** Compares what both sides hold at some offsets. */
    @FunctionalInterface
    interface Comparison {
        Optional<Difference> compare(Span span, Piece source, Piece copy);
    }

    /** How many samples a partition gets before that of its last batch. */
    private static final int SAMPLES = 4;

    private final BatchReader source;
    private final BatchReader copy;
    private final Findings findings;
    private final Tally tally;

    Lockstep(BatchReader source, BatchReader copy, Findings findings, Tally tally) {
        this.source = source;
        this.copy = copy;
        this.findings = findings;
        this.tally = tally;
    }

    /** Compares all offsets of the spans, which must be sorted. */
    void all(List<Span> spans, Isolation isolation, Comparison comparison) {
        walk(spans, isolation, comparison, false);
    }

    /** Compares the first and the last batches of each span, and some in between. */
    void samples(List<Span> spans, Isolation isolation, Comparison comparison) {
        walk(spans, isolation, comparison, true);
    }

    private void walk(List<Span> spans, Isolation isolation, Comparison comparison, boolean skips) {
        Map<TopicPartition, Span> whole = new HashMap<>();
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

    private static long nextSample(Span span, long reached) {
        long stride = Math.max(1, (span.to() - span.from()) / SAMPLES);
        long strides = (reached - span.from() + stride - 1) / stride;
        return Math.min(span.from() + strides * stride, span.to() - 1);
    }

    /** Returns the offset at which to go on. */
    private long step(Span rest, Piece theirs, Piece ours, Comparison comparison) {
        // Retention goes on during a comparison, and the copy follows it.
        if (theirs.kind() == Piece.Kind.DELETED) {
            return theirs.next();
        }
        if (ours.kind() == Piece.Kind.DELETED) {
            return ours.next();
        }
        var span = rest.notBeyond(Math.min(theirs.next(), ours.next()));
        var difference = theirs.kind() == Piece.Kind.OLD_FORMAT
                ? Optional.of(Difference.at(
                        span.place(), span.from(), "The source has a format from before Kafka 0.11 there."))
                : compare(span, theirs, ours, comparison);
        difference.ifPresent(findings::add);
        tally.add(span.to() - span.from(), bytesBelow(ours, span.to()));
        return difference.isPresent() ? rest.to() : span.to();
    }

    private static Optional<Difference> compare(Span span, Piece theirs, Piece ours, Comparison comparison) {
        try {
            return comparison.compare(span, theirs, ours);
        } catch (CorruptRecordsException e) {
            return Optional.of(Difference.at(
                    span.place(), span.from(), "A batch there or soon after is damaged. " + e.getMessage() + "."));
        }
    }

    private static long bytesBelow(Piece piece, long offset) {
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
