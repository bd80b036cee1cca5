package io.barnabas.broker.tier;

import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

import io.barnabas.broker.job.CompletableFutures;
import io.barnabas.broker.tier.StoreProblems.StoreWork;
import io.barnabas.storage.remote.LogChangedException;

/** Lets the leaders of a broker sweep together, and seldom, because each round reads all backups. */
final class SweepRounds {
    private final TierContext context;
    private final DeletionGuard guard;
    private final RetriedJob job;
    /** Only the ticker uses it. */
    private long nextPlanMs = Long.MIN_VALUE;

    private volatile long nextTryMs = Long.MIN_VALUE;

    SweepRounds(TierContext context, DeletionGuard guard) {
        this.context = context;
        this.guard = guard;
        job = new RetriedJob(context, StoreWork.DELETE, "this broker's partitions");
    }

    void tick(Collection<TierLeader> leaders) {
        long nowMs = context.clock().steadyMs();
        if (nowMs >= nextPlanMs) {
            for (var leader : leaders) {
                if (leader.sweeper().plan()) {
                    nextPlanMs = nowMs + context.config().get().sweepIntervalMs();
                }
            }
        }
        if (nowMs >= nextTryMs && job.mayBegin()) {
            var assumed = guard.retention().last();
            var due = new TreeMap<String, UploadSweeper>();
            leaders.forEach(leader ->
                    leader.sweeper().dueFolder(assumed).ifPresent(folder -> due.put(folder, leader.sweeper())));
            if (due.isEmpty()) {
                job.idle();
            } else {
                job.begin(() -> sweep(due, assumed), () -> {});
            }
        }
    }

    private CompletableFuture<Void> sweep(Map<String, UploadSweeper> due, StoreRetention assumed) {
        return guard.inEach(due.keySet(), (folder, needed) -> {
                    // The guard has just read the notes.
                    if (!guard.retention().last().equals(assumed)) {
                        throw new LogChangedException("The retention has changed");
                    }
                    if (guard.retention().lacksRunningBroker()) {
                        pause();
                        throw new LogChangedException("A running broker has not noted its retention");
                    }
                    due.get(folder).sweep(needed);
                })
                .whenComplete((nothing, failure) -> {
                    if (failure != null && !(CompletableFutures.unwrap(failure) instanceof LogChangedException)) {
                        pause();
                    }
                });
    }

    private void pause() {
        nextTryMs = context.clock().steadyMs() + context.config().get().sweepRetryMs();
    }
}
