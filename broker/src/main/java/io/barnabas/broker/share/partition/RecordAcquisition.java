package io.barnabas.broker.share.partition;

import java.util.ArrayList;
import java.util.List;

/** Chooses the offsets that one fetch gets from a {@link InFlightRecords}, lowest first, and locks them. No I/O. */
final class RecordAcquisition {
    private final InFlightRecords window;
    private final AcquireLimits demand;
    private final ShareRules rules;
    private final long handedOutEnd;
    private final List<AcquiredRange> taken = new ArrayList<>(2);
    private long count;

    /** How many more offsets may be taken, once failing records have been; -1 before. */
    private long isolatedRoom = -1;

    private RecordAcquisition(InFlightRecords window, AcquireLimits demand, ShareRules rules) {
        this.window = window;
        this.demand = demand;
        this.rules = rules;
        this.handedOutEnd = window.end();
    }

    /**
     * Acquires records, and archives the offsets on the way that have nothing to deliver.
     *
     * @param batches all batches of a piece of the log. The first one is what a read at {@link InFlightRecords#nextOffset} finds
     */
    static List<AcquiredRange> of(
            InFlightRecords window, List<LocatedBatch> batches, AcquireLimits demand, ShareRules rules, long nowMs) {
        var acquisition = new RecordAcquisition(window, demand, rules);
        long offset = window.nextOffset(rules);
        for (var batch : batches) {
            if (!acquisition.pass(offset, batch)) {
                break;
            }
            // Skipping may have moved the start over later batches.
            offset = Math.max(Math.max(offset, window.start()), batch.lastOffset() + 1);
        }
        window.lock(demand.memberId(), acquisition.taken, rules, nowMs);
        return acquisition.taken;
    }

    /** Goes from an offset to the end of a batch. Returns whether the next batch may have something for this fetch. */
    private boolean pass(long from, LocatedBatch batch) {
        if (count >= demand.maxRecords() || isolatedRoom == 0 || !fits(from)) {
            return false;
        }
        long offset = Math.max(from, batch.isAborted() ? batch.lastOffset() + 1 : batch.baseOffset());
        if (offset > from) {
            window.skip(from, offset - 1);
            offset = Math.max(offset, window.start());
        }
        while (offset <= batch.lastOffset()) {
            var range = window.rangeAt(offset);
            long last = range == null ? batch.lastOffset() : Math.min(range.last, batch.lastOffset());
            if (range == null || range.isFree()) {
                long size = Math.min(last - offset + 1, room(offset, range));
                if (size > 0) {
                    take(offset, size, range == null ? 0 : range.deliveries, offset == batch.baseOffset());
                }
                if (offset + size <= last) {
                    return false;
                }
            }
            offset = last + 1;
        }
        return true;
    }

    private boolean fits(long offset) {
        return offset < handedOutEnd || offset - window.start() < rules.maxLocks();
    }

    /** How many of the free offsets from this one on may be taken. */
    private long room(long offset, InFlightRange range) {
        if (!fits(offset)) {
            return 0;
        }
        long room = Long.MAX_VALUE;
        if (demand.isExact()) {
            room = demand.maxRecords() - count;
            if (offset >= handedOutEnd) {
                room = Math.min(room, window.start() + rules.maxLocks() - offset);
            }
        }
        int deliveries = range == null ? 0 : range.deliveries;
        if (isolatedRoom >= 0) {
            return continuesLast(offset, deliveries) ? Math.min(room, isolatedRoom) : 0;
        }
        int limit = rules.deliveryLimit();
        int halvings = deliveries - Math.max(2, (limit + 1) / 2) + 1;
        if (halvings <= 0) {
            return room;
        }
        if (count > 0) {
            return 0;
        }
        // One record that makes its consumer fail must not take its neighbours with it to the delivery limit.
        isolatedRoom = deliveries >= limit - 1 ? 1 : Math.max(1, range.portion >> halvings);
        return Math.min(room, isolatedRoom);
    }

    private boolean continuesLast(long offset, int deliveries) {
        var last = taken.isEmpty() ? null : taken.get(taken.size() - 1);
        return last != null && last.lastOffset() + 1 == offset && last.deliveryCount() == deliveries + 1;
    }

    private void take(long offset, long size, int deliveries, boolean beginsBatch) {
        long first = offset;
        if (continuesLast(offset, deliveries)) {
            boolean isFull = !demand.isExact() && taken.get(taken.size() - 1).size() >= demand.batchSize();
            if (!(isFull && beginsBatch)) {
                first = taken.remove(taken.size() - 1).firstOffset();
            }
        }
        taken.add(new AcquiredRange(first, offset + size - 1, (short) (deliveries + 1)));
        count += size;
        if (isolatedRoom > 0) {
            isolatedRoom -= size;
        }
    }
}
