package io.barnabas.broker.simulation;

import java.util.HashSet;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

import io.barnabas.broker.simulation.checkers.UnexpectedFailures;
import io.barnabas.broker.simulation.clients.TopicCreator;
import io.barnabas.broker.simulation.clients.TopicDeleter;
import io.barnabas.broker.simulation.machines.EventQueue;
import io.barnabas.broker.simulation.machines.SimulatedTime;
import io.barnabas.harness.SeedRange;
import io.barnabas.protocol.message.BackupJobRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertTrue;

/** Topics that come and go, as those of tests or of replies do. */
@Tag("slow")
class ShortLivedTopicsTest {
    private static final int TOPICS = 20;
    private static final long MINUTE_MS = 60_000;

    private final UnexpectedFailures failures = new UnexpectedFailures(true);
    private final SimulatedTime time = new SimulatedTime(new EventQueue(SeedRange.single(1)), failures);

    @AfterEach
    void close() {
        failures.close();
    }

    @Test
    void theyAndAShortRetentionLeaveEveryBackupComplete() {
        var run =
                new TieringRun(time, 3, Map.of("remote.backup.all.topics", "true", "remote.backup.interval.ms", "200"));
        run.createTopics(3, Map.of("retention.ms", "1000"));
        run.topics().forEach(topic -> topic.history().allowDeletion(TOPICS));
        var backupTimes = new HashSet<Long>();
        run.store.watch(call -> run.cluster.newestImage().tiers().newestBackup().ifPresent(backup -> {
            assertTrue(backup.isComplete(), backup::toString);
            backupTimes.add(backup.timeMs());
        }));
        for (int i = 0; i < TOPICS; i++) {
            var policy = Map.of("cleanup.policy", i % 2 == 0 ? "compact" : "delete");
            run.begin(new TopicCreator(run.cluster, "replies", 2, 3, () -> {}).with(policy));
            run.awaitClients();
            run.admin.write(run.topics().get(1), (4_711L << 20) + i, 0);
            time.pass(time.events().between(1, 500));
            run.begin(new TopicDeleter(run.cluster, "replies", () -> true, () -> {}));
            run.awaitClients();
        }
        assertTrue(backupTimes.size() > TOPICS / 4, backupTimes::toString);
    }

    @Test
    void theirFoldersAreEmptiedTogetherBecauseThatReadsAllBackups() {
        var run = new TieringRun(
                time,
                1,
                Map.of(
                        "remote.backup.all.topics", "true",
                        "remote.delete.delay.ms", Long.toString(80 * MINUTE_MS),
                        "remote.log.manager.task.interval.ms", "30000",
                        "log.retention.check.interval.ms", "300000"));
        for (int i = 0; i < 8; i++) {
            run.begin(new TopicCreator(run.cluster, "replies", 1, 1, () -> {}));
            run.awaitClients();
            time.pass(5 * MINUTE_MS);
            run.begin(new TopicDeleter(run.cluster, "replies", () -> true, () -> {}));
            run.awaitClients();
        }
        run.admin.job(new BackupJobRequest(), () -> false);
        var tiers = run.cluster.newestImage().tiers();
        var backupKey = tiers.newestBackup().orElseThrow().key();
        var reads = new AtomicInteger();
        run.store.watch(call -> reads.addAndGet(call.key().equals(backupKey) ? 1 : 0));

        time.pass(101 * MINUTE_MS);

        var notes = tiers.layout().orElseThrow().retired();
        assertTrue(run.store.objects().keySet().stream().noneMatch(key -> key.startsWith(notes)));
        assertTrue(reads.get() > 0 && reads.get() <= 3, reads::toString);
    }
}
