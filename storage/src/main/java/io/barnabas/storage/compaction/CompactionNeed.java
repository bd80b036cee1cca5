package io.barnabas.storage.compaction;

import java.util.List;

import io.barnabas.storage.log.WaitingBytes;

/**
 * How much a log needs a compaction, with the tombstones and markers that wait in it (decisions/0019).
 *
 * @param overdueBytes those whose own time has come, and which wait at most for this replica's progress
 * @param removableBytes those that a compaction would remove now, or give their delete horizon
 */
record CompactionNeed(CompactionPlan plan, long overdueBytes, long removableBytes) {
    static CompactionNeed of(CompactionPlan plan, List<WaitingBytes> waiting, RemovalLimit limit, long nowMs) {
        long overdue = 0;
        long removable = 0;
        for (var some : waiting) {
            if (some.horizonMs() <= nowMs && some.lastOffset() >= plan.view().localStartOffset()) {
                overdue += some.bytes();
                removable += limit.allows(some) ? some.bytes() : 0;
            }
        }
        // While another replica is behind, compacting this one sooner would only rewrite what it has to keep.
        return new CompactionNeed(plan, limit.isLevelWith(plan.firstDirtyOffset()) ? overdue : 0, removable);
    }

    /** Like the dirty ratio, 0 to 1. Overdue bytes do not count as clean, and removable ones count as dirty. */
    double ratio() {
        long dirty = plan.cleanableBytes();
        long clean = plan.cleanBytes();
        double byNewRecords = share(dirty, dirty + Math.max(0, clean - overdueBytes));
        return plan.mayRun()
                ? Math.max(byNewRecords, share(dirty + Math.min(clean, removableBytes), dirty + clean))
                : 0;
    }

    private static double share(long part, long whole) {
        return part == 0 ? 0 : (double) part / whole;
    }

    boolean isDue() {
        return plan.isWorthwhile() || ratio() > plan.config().minCleanableDirtyRatio();
    }
}
