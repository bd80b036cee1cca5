package io.barnabas.broker.web;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.BooleanSupplier;

import io.barnabas.protocol.record.Record;
import io.barnabas.protocol.record.RecordBatch;

/**
 * Goes through one partition in one direction, and keeps the next few wanted records until a page takes them. It sends
 * no requests itself: it names an offset to fetch, and gets the batches from there.
 */
abstract sealed class PartitionScan {
    /** Selects and describes records. */
    @FunctionalInterface
    interface Picker {
        /** Returns null if the record is not wanted. */
        ShownRecord pick(int partition, RecordBatch batch, Record record);
    }

    /**
     * What all scans of a request share.
     *
     * @param kept how many records each scan keeps at most
     */
    record Shared(BoundedBatchReader reader, Picker picker, int kept) {}

    final int partition;
    final Shared shared;
    /** The wanted records that were not taken yet, the next one first. */
    final Deque<ShownRecord> found = new ArrayDeque<>();
    /** The offset at which the scan ends. */
    final long goal;
    /** The offset up to which it has looked at the records. */
    long reached;

    private PartitionScan(int partition, long origin, long goal, Shared shared) {
        this.partition = partition;
        this.goal = goal;
        this.shared = shared;
        reached = origin;
    }

    static PartitionScan of(int partition, long origin, long goal, Shared shared) {
        return origin <= goal
                ? new Forwards(partition, origin, goal, shared)
                : new Backwards(partition, origin, goal, shared);
    }

    /** Whether it is still unknown which record comes next. */
    final boolean needsBatches() {
        return found.isEmpty() && reached != goal;
    }

    /** The offset between the records that were taken or not wanted, and the others. */
    abstract long position();

    abstract long fetchOffset();

    /**
     * Looks at the batches that a fetch has returned.
     *
     * @param nextOffset the batches are all that the partition has from {@link #fetchOffset} up to this offset
     * @param roomBytes how much the fetch was allowed to return
     * @param stop asked after each batch
     */
    abstract void accept(List<RecordBatch> batches, long nextOffset, int roomBytes, BooleanSupplier stop);

    private static final class Forwards extends PartitionScan {
        Forwards(int partition, long origin, long goal, Shared shared) {
            super(partition, origin, goal, shared);
        }

        @Override
        long position() {
            return found.isEmpty() ? reached : found.element().offset();
        }

        @Override
        long fetchOffset() {
            return reached;
        }

        @Override
        void accept(List<RecordBatch> batches, long nextOffset, int roomBytes, BooleanSupplier stop) {
            for (var batch : batches) {
                shared.reader().read(batch, reached, goal, record -> {
                    var picked = shared.picker().pick(partition, batch, record);
                    if (picked != null) {
                        found.add(picked);
                    }
                    return found.size() < shared.kept();
                });
                if (found.size() == shared.kept()) {
                    reached = found.getLast().offset() + 1;
                    return;
                }
                reached = Math.min(goal, batch.nextOffset());
                if (reached == goal || stop.getAsBoolean()) {
                    return;
                }
            }
            reached = Math.min(goal, nextOffset);
        }
    }

    /**
     * Fetch requests only read forwards. So this scan fetches from some offsets before the place that it has reached,
     * and adapts their number until one response just covers them. That also crosses the gaps of compaction quickly.
     */
    private static final class Backwards extends PartitionScan {
        /** How many offsets the next fetch goes back. */
        private long span;

        Backwards(int partition, long origin, long goal, Shared shared) {
            super(partition, origin, goal, shared);
            span = shared.kept();
        }

        @Override
        long position() {
            return found.isEmpty() ? reached : found.element().offset() + 1;
        }

        @Override
        long fetchOffset() {
            return Math.max(goal, reached - span);
        }

        @Override
        void accept(List<RecordBatch> batches, long nextOffset, int roomBytes, BooleanSupplier stop) {
            long from = fetchOffset();
            if (nextOffset < reached) {
                long covered = nextOffset - from;
                span = Math.min(reached - nextOffset, covered - covered / 4);
                return;
            }
            long usedBytes = 0;
            for (int i = batches.size() - 1; i >= 0; i--) {
                var batch = batches.get(i);
                if (batch.baseOffset() < reached) {
                    usedBytes += batch.sizeBytes();
                    read(batch);
                    if (found.size() == shared.kept() || stop.getAsBoolean()) {
                        return;
                    }
                }
            }
            reached = Math.min(reached, from);
            if (usedBytes <= roomBytes / 2) {
                span = 2 * Math.min(span, Long.MAX_VALUE / 2);
            }
        }

        private void read(RecordBatch batch) {
            int room = shared.kept() - found.size();
            Deque<ShownRecord> last = new ArrayDeque<>();
            shared.reader().read(batch, goal, reached, record -> {
                var picked = shared.picker().pick(partition, batch, record);
                if (picked != null) {
                    last.addFirst(picked);
                    if (last.size() > room) {
                        last.removeLast();
                    }
                }
                return true;
            });
            found.addAll(last);
            reached = last.size() == room ? last.getLast().offset() : Math.max(goal, batch.baseOffset());
        }
    }
}
