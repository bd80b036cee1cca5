package io.barnabas.broker.tool.mirror.move;

import java.util.Map;
import java.util.function.Supplier;

import io.barnabas.broker.client.LogBound;
import io.barnabas.broker.tool.mirror.MirrorClusters;
import io.barnabas.broker.tool.mirror.TopicChoice;
import io.barnabas.broker.tool.mirror.copy.MirrorSync;
import io.barnabas.broker.tool.mirror.copy.SyncPhrases;
import io.barnabas.protocol.TopicPartition;

/** All that a cut-over can do while the applications still run, so that their pause is short. */
final class CutOverPreparation {
    /** The lag is small if the copy needs no longer than this to reach what the source had when it was asked. */
    private static final long SMALL_LAG_MS = 2_000;

    private final MirrorClusters migration;
    private final StepRepeater waiting;
    private final Supplier<ChosenTopics> look;
    private Map<TopicPartition, Long> goal;
    private long goalMs;
    private long missedMs;

    /** @param look finds the topics that are to move */
    CutOverPreparation(MirrorClusters migration, StepRepeater waiting, Supplier<ChosenTopics> look) {
        this.migration = migration;
        this.waiting = waiting;
        this.look = look;
    }

    void run(TopicChoice choice, CutOverVerification proof) {
        waiting.get(() -> CopyConditions.requireComplete(new MirrorSync(migration).all(choice)))
                .warnings()
                .forEach(migration.output()::warn);
        waiting.until(this::requireSmallLag);
        migration.output().say("Comparing the copy with the source.");
        waiting.until(() -> {
            var topics = look.get();
            if (!topics.isEmpty()) {
                proof.establish(topics, goalMs);
            }
        });
        var down = waiting.get(() -> {
            requireSmallLag();
            return CopyConditions.requireInSync(migration.target(), look.get());
        });
        if (!down.isEmpty()) {
            migration.output().warn("The replicas on these of our brokers are down: " + SyncPhrases.some(down) + ".");
        }
    }

    private void requireSmallLag() {
        boolean isNewGoal = goal == null;
        if (isNewGoal) {
            var names = look.get().names();
            goalMs = migration.clock().nowMs();
            goal = migration.source().partitions().bounds(names, LogBound.HIGH_WATERMARK);
        }
        long lastMissedMs = missedMs;
        missedMs = migration.clock().nowMs();
        CopyConditions.requireUpTo(look.get(), goal);
        goal = null;
        // Only a look that found records missing proves a lag. Slow answers do not.
        if (!isNewGoal && lastMissedMs - goalMs > SMALL_LAG_MS) {
            throw StepRepeater.notYet("The copy is still catching up.");
        }
    }
}
