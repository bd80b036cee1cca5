package io.barnabas.broker.simulation;

import java.util.Map;
import java.util.NavigableMap;

import io.barnabas.broker.simulation.checkers.CommittedRecords;
import io.barnabas.broker.simulation.checkers.WatchedTopic;
import io.barnabas.broker.simulation.clients.PlainProducer;
import io.barnabas.broker.simulation.clients.RecordDeleter;
import io.barnabas.broker.simulation.clients.TopicDeleter;

import static org.junit.jupiter.api.Assertions.assertTrue;

/** Scenarios in which records and objects must go, but not too many. Each returns whether its situation arose. */
final class DeletionScenarios {
    private static final int SEGMENT_BYTES = 500;

    private DeletionScenarios() {}

    static boolean deleteRecords(TieringRun run) {
        run.createTopics();
        run.load();
        run.disturb();
        run.time.pass(run.events.between(1_000, 3_000));
        var deleter = run.begin(new RecordDeleter(run.cluster, run.tiered().target(), 3));
        run.begin(new RecordDeleter(run.cluster, run.topics().get(1).target(), 3));
        run.time.pass(TieringRun.BUSY_MS);
        run.finish();
        assertTrue(
                run.tiered().uploaded().pointer().startOffset() >= deleter.deletedBelow(), "Deleted records are back");
        return run.hasDeleted();
    }

    /** No record goes before its time, and in the end all do. */
    static boolean retentionByTime(TieringRun run) {
        long retentionMs = run.events.between(2_000, 5_000);
        run.createTopics(run.cluster.size(), Map.of("retention.ms", Long.toString(retentionMs)));
        for (var topic : run.topics()) {
            topic.mayExpire(offset -> committed(run, topic).headMap(offset).values().stream()
                    .allMatch(batch -> run.events.nowMs() - batch.timestampMs() > retentionMs));
        }
        busy(run);
        for (var topic : run.topics()) {
            run.await("all records expire", () -> topic.allHave(view -> view.logStartOffset() == view.logEndOffset()));
        }
        run.finish();
        return run.hasDeleted() && run.hasDownloaded();
    }

    /** The log keeps its size, and in the end has not much more. */
    static boolean retentionBySize(TieringRun run) {
        long retentionBytes = run.events.between(1_500, 3_000);
        run.createTopics(
                run.cluster.size(),
                Map.of(
                        "retention.bytes",
                        Long.toString(retentionBytes),
                        "internal.segment.bytes",
                        Integer.toString(SEGMENT_BYTES)));
        // Brokers also count what is not committed yet, and estimate how much of a segment is uploaded.
        run.topics()
                .forEach(topic ->
                        topic.mayExpire(offset -> bytesFrom(run, topic, offset) >= retentionBytes - 2 * SEGMENT_BYTES));
        busy(run);
        for (var topic : run.topics()) {
            run.await(
                    "the log shrinks",
                    () -> topic.leadsWith(view ->
                            bytesFrom(run, topic, view.logStartOffset()) <= retentionBytes + 2 * SEGMENT_BYTES));
        }
        run.finish();
        return run.hasDeleted() && run.hasDownloaded();
    }

    private static void busy(TieringRun run) {
        run.load();
        run.disturb();
        run.time.pass(TieringRun.BUSY_MS);
        run.calm();
    }

    private static NavigableMap<Long, CommittedRecords.Batch> committed(TieringRun run, WatchedTopic topic) {
        return run.cluster.committed().of(topic.target().id());
    }

    private static long bytesFrom(TieringRun run, WatchedTopic topic, long offset) {
        return committed(run, topic).tailMap(offset).values().stream()
                .mapToLong(CommittedRecords.Batch::sizeBytes)
                .sum();
    }

    /** Tiering is turned off, which gives up the uploads, and on again, also for the topic that never had it. */
    static boolean offAndOn(TieringRun run) {
        run.createTopics();
        run.load();
        run.disturb();
        var topic = run.tiered();
        var uploaded = topic.uploaded();
        if (run.events.chance(0.8)) {
            run.await("the first records are uploaded", () -> uploaded.highestEnd() > 0);
        }
        run.time.passUpTo(2_000);
        topic.mayExpire(offset -> offset <= uploaded.highestEnd());
        run.admin.configure(topic, Map.of("remote.storage.enable", "false", "remote.log.delete.on.disable", "true"));
        run.time.await("the pointer is gone", () -> !uploaded.pointer().exists());
        long givenUp = uploaded.highestEnd();
        topic.mayExpire(offset -> offset <= givenUp);
        run.time.passUpTo(run.events.chance(0.5) ? 10 : 2_000);
        for (var each : run.topics()) {
            if (run.events.chance(0.8)) {
                run.admin.configure(each, Map.of("remote.storage.enable", "true", "local.retention.bytes", "1"));
            }
        }
        run.produce();
        run.time.pass(TieringRun.BUSY_MS / 2);
        run.finish();
        return givenUp > 0;
    }

    /** The topics are deleted in the middle of their uploads and reads. */
    static boolean topicDeletion(TieringRun run) {
        run.createTopics();
        for (var topic : run.topics()) {
            run.begin(new PlainProducer(run.cluster, "plain", topic.target(), 1, (int) run.events.between(15, 30)));
        }
        run.read();
        run.disturb();
        run.awaitClients();
        run.topics().forEach(topic -> run.begin(new TopicDeleter(run.cluster, topic.name(), () -> true, () -> {})));
        run.awaitClients();
        if (run.events.chance(0.5)) {
            // The faults of the store go on while the folders are emptied.
            run.time.pass(20_000);
        }
        run.finish();
        return run.hasDeleted();
    }
}
