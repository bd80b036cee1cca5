package io.barnabas.broker.tool.mirror.check;

import java.util.List;
import java.util.Optional;

import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.record.RecordBatch;

/** Compares logs that nobody compacts: byte for byte, with markers and aborted batches. */
final class BatchComparison {
    private BatchComparison() {}

    static Optional<CopyDifference> compare(OffsetSpan span, FetchedRange source, FetchedRange copy) {
        if (source.bytes().equals(copy.bytes())) {
            return Optional.empty();
        }
        var theirs = withoutBridges(source.batchesBelow(span.to()));
        var ours = withoutBridges(copy.batchesBelow(span.to()));
        for (int i = 0; i < Math.max(theirs.size(), ours.size()); i++) {
            if (i == ours.size()
                    || (i < theirs.size()
                            && theirs.get(i).lastOffset() < ours.get(i).baseOffset())) {
                return only(span, theirs.get(i), "The source has a batch there that the copy lacks.");
            }
            if (i == theirs.size() || ours.get(i).lastOffset() < theirs.get(i).baseOffset()) {
                return only(span, ours.get(i), "The copy has a batch there that the source lacks.");
            }
            if (!theirs.get(i).bytes().equals(ours.get(i).bytes())) {
                return Optional.of(explain(span.place(), theirs.get(i), ours.get(i)));
            }
        }
        return Optional.empty();
    }

    /** The copy crosses a gap at the end of the source's log with an empty batch of its own. */
    private static List<RecordBatch> withoutBridges(List<RecordBatch> batches) {
        batches.removeIf(batch -> batch.count() == 0 && !batch.hasProducerId());
        return batches;
    }

    private static Optional<CopyDifference> only(OffsetSpan span, RecordBatch batch, String what) {
        return Optional.of(CopyDifference.at(span.place(), Math.max(span.from(), batch.baseOffset()), what));
    }

    private static CopyDifference explain(TopicPartition place, RecordBatch source, RecordBatch copy) {
        return RecordMismatches.ofBatches(place, source, copy)
                .or(() -> firstRecord(place, source, copy))
                .orElseGet(() -> CopyDifference.at(
                        place, copy.baseOffset(), "The batch has the same records, but other bytes."));
    }

    private static Optional<CopyDifference> firstRecord(TopicPartition place, RecordBatch source, RecordBatch copy) {
        try (var theirs = source.cursor();
                var ours = copy.cursor()) {
            while (true) {
                long theirOffset = theirs.advance() ? theirs.offset() : Long.MAX_VALUE;
                long ourOffset = ours.advance() ? ours.offset() : Long.MAX_VALUE;
                if (theirOffset != ourOffset) {
                    return Optional.of(CopyDifference.at(
                            place,
                            Math.min(theirOffset, ourOffset),
                            theirOffset < ourOffset
                                    ? "The source has a record there that the copy lacks."
                                    : "The copy has a record there that the source lacks."));
                }
                if (ourOffset == Long.MAX_VALUE) {
                    return Optional.empty();
                }
                var difference = RecordMismatches.ofRecords(place, theirs.record(), ours.record());
                if (difference.isPresent()) {
                    return difference;
                }
            }
        }
    }
}
