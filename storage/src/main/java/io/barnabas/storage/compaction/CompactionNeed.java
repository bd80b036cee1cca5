package io.barnabas.storage.compaction;

import java.io.IOException;
import java.util.List;

import io.barnabas.storage.log.WaitingBytes;

/**
 * How much a log needs a compaction, with the tombstones and markers that wait in it (decisions/0019).
 *
 * @param overdueBytes those whose own time has come, and which wait at most for this replica's progress
 * @param removableBytes those that a compaction would remove now, or give their delete horizon
 * @param markerBytes markers whose own time has come, and which may wait for a compaction on every replica
 */
record CompactionNeed(CompactionPlan plan, long overdueBytes, long removableBytes, long markerBytes) {
    static CompactionNeed of(CompactionPlan plan, List<WaitingBytes> waiting, RemovalLimit limit, long nowMs) {
        long overdue = 0;
        long removable = 0;
        long markers = 0;
        for (var some : waiting) {
            if (some.horizonMs() <= nowMs && some.lastOffset() >= plan.view().localStartOffset()) {
                overdue += some.bytes();
                removable += limit.allows(some) ? some.bytes() : 0;
                markers += some.areMarkers() && !limit.allows(some) ? some.bytes() : 0;
            }
        }
        // While another replica is behind, compacting this one sooner would only rewrite what it has to keep.
        return new CompactionNeed(plan, limit.isLevelWith(plan.firstDirtyOffset()) ? overdue : 0, removable, markers);
    }

    /** Like the dirty ratio, 0 to 1. Overdue bytes do not count as clean, and removable ones count as dirty. */
    double ratio() {
        long dirty = plan.cleanableBytes();
        long clean = plan.cleanBytes();
        double byNewRecords = share(dirty, dirty + Math.max(0, clean - overdueBytes));
        boolean helpsAgreement = dirty > 0 || !plan.log().remains().isCounted();
        long waiting = Math.min(clean, removableBytes + (helpsAgreement ? markerBytes : 0));
        return plan.mayRun() ? Math.max(byNewRecords, share(dirty + waiting, dirty + clean)) : 0;
    }

    /** Whether markers wait for the compaction of an active segment that has been idle for {@code segment.ms}. */
    boolean callsForRoll(long nowMs) throws IOException {
        var active = plan.view().active();
        return share(markerBytes, plan.cleanBytes() + plan.cleanableBytes())
                        > plan.config().minCleanableDirtyRatio()
                && active.sizeBytes() > 0
                && plan.firstUncleanableOffset() == active.baseOffset()
                && nowMs - Math.max(active.readFirstTimestamp(), active.log().lastModifiedMs())
                        > plan.config().segmentMs();
    }

    private static double share(long part, long whole) {
        return part == 0 ? 0 : (double) part / whole;
    }

    boolean isDue() {
        return plan.isWorthwhile() || ratio() > plan.config().minCleanableDirtyRatio();
    }
}
