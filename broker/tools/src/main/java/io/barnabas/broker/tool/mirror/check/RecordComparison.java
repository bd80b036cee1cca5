package io.barnabas.broker.tool.mirror.check;

import java.util.List;
import java.util.Optional;

import io.barnabas.protocol.record.RecordBatch;
import io.barnabas.protocol.record.RecordCursor;

/**
 * Compares the committed records of logs that each side compacts on its own. Records at the same offset must be equal.
 * A record that only one side has may be right, so it only raises a doubt about its key.
 */
final class RecordComparison {
    private final OffsetSpan span;
    private final UnmatchedKeys doubts;

    private RecordComparison(OffsetSpan span, UnmatchedKeys doubts) {
        this.span = span;
        this.doubts = doubts;
    }

    static Optional<CopyDifference> compare(
            OffsetSpan span, FetchedRange source, FetchedRange copy, UnmatchedKeys doubts) {
        return new RecordComparison(span, doubts)
                .merge(source.committedBelow(span.to()), copy.committedBelow(span.to()));
    }

    /** Compaction keeps the first and the last offset in the header of a batch, so batches are paired by them. */
    private Optional<CopyDifference> merge(List<RecordBatch> theirs, List<RecordBatch> ours) {
        int t = 0;
        int o = 0;
        while (t < theirs.size() || o < ours.size()) {
            if (o == ours.size()
                    || (t < theirs.size()
                            && theirs.get(t).lastOffset() < ours.get(o).baseOffset())) {
                alone(theirs.get(t++));
            } else if (t == theirs.size()
                    || ours.get(o).lastOffset() < theirs.get(t).baseOffset()) {
                alone(ours.get(o++));
            } else {
                var difference = pair(theirs.get(t++), ours.get(o++));
                if (difference.isPresent()) {
                    return difference;
                }
            }
        }
        return Optional.empty();
    }

    private void alone(RecordBatch batch) {
        try (var record = batch.keys()) {
            while (record.advance()) {
                raise(record);
            }
        }
    }

    private void raise(RecordCursor record) {
        if (span.contains(record.offset())) {
            doubts.raise(record);
        }
    }

    private Optional<CopyDifference> pair(RecordBatch source, RecordBatch copy) {
        if (source.bytes().equals(copy.bytes())) {
            doubts.settle(copy, span);
            return Optional.empty();
        }
        return RecordMismatches.ofBatches(span.place(), source, copy).or(() -> pairRecords(source, copy));
    }

    private Optional<CopyDifference> pairRecords(RecordBatch source, RecordBatch copy) {
        try (var theirs = source.cursor();
                var ours = copy.cursor()) {
            long theirOffset = next(theirs);
            long ourOffset = next(ours);
            while (theirOffset != Long.MAX_VALUE || ourOffset != Long.MAX_VALUE) {
                if (theirOffset < ourOffset) {
                    raise(theirs);
                    theirOffset = next(theirs);
                } else if (ourOffset < theirOffset) {
                    raise(ours);
                    ourOffset = next(ours);
                } else {
                    var difference = RecordMismatches.ofRecords(span.place(), theirs.record(), ours.record());
                    if (difference.isPresent()) {
                        return difference;
                    }
                    if (span.contains(ourOffset)) {
                        doubts.settle(ours);
                    }
                    theirOffset = next(theirs);
                    ourOffset = next(ours);
                }
            }
        }
        return Optional.empty();
    }

    private static long next(RecordCursor records) {
        return records.advance() ? records.offset() : Long.MAX_VALUE;
    }
}
