package io.barnabas.broker.simulation;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import io.barnabas.broker.simulation.checkers.Audit;
import io.barnabas.broker.simulation.checkers.Ledger;
import io.barnabas.broker.simulation.clients.LedgerProducer;
import io.barnabas.broker.tool.mirror.MigrationRisk;
import io.barnabas.protocol.TopicPartition;

import static org.junit.jupiter.api.Assertions.assertFalse;

/** The source compacts or deletes records during the copy. A scenario returns false if its seed missed the event. */
final class CleanupScenarios {
    private static final long SEGMENT_MS = 100;
    private static final long SHORT_RETENTION_MS = 500;
    private static final long UNTIL_CHECKPOINT_MS = 2_500;
    private static final int EMPTY_AT = 1_000;

    private CleanupScenarios() {}

    private static Map<String, String> compacted(long tombstoneMs) {
        return Map.of(
                "cleanup.policy",
                "compact",
                "segment.ms",
                Long.toString(SEGMENT_MS),
                "min.cleanable.dirty.ratio",
                "0",
                "delete.retention.ms",
                Long.toString(tombstoneMs));
    }

    /** The copy gets gaps and a batch without records, and both sides compact until the end. */
    static boolean bothSidesCompact(MirrorRun run) {
        var place = run.runApplication(compacted(TimeUnit.DAYS.toMillis(1)));
        var idle = run.producer(run.source);
        idle.write(place, "shared");
        var busy = run.producer(run.source);
        IntStream.range(0, 3).forEach(round -> compactAfter(run, busy, place, "shared"));
        run.operator.start();
        run.awaitCopy(place);
        var copied = Audit.batches(run.target.leaderLog(place).orElseThrow());
        boolean hasGap = IntStream.range(1, copied.size())
                .anyMatch(i -> copied.get(i).baseOffset() > copied.get(i - 1).nextOffset());
        boolean hasEmptyBatch = copied.stream().anyMatch(batch -> batch.count() == 0);
        keepCompacting(run, run.source);
        keepCompacting(run, run.target);
        run.planFaults();
        run.time.passUpTo(1_000);
        run.cutOver();
        // Only its empty batch tells the target where this producer is.
        idle.moveTo(run.target);
        idle.write(place, "shared");
        run.finish();
        return hasGap
                && hasEmptyBatch
                && run.target.leaderLog(place).orElseThrow().cleanedOffset() > 0;
    }

    private static void keepCompacting(MirrorRun run, Site site) {
        site.cluster.compact();
        run.events.afterMs(run.events.between(0, 2_000), () -> keepCompacting(run, site));
    }

    /** Writes a record that begins a new segment, and compacts those before it. */
    private static void compactAfter(MirrorRun run, LedgerProducer producer, TopicPartition place, String key) {
        run.time.pass(2 * SEGMENT_MS);
        producer.write(place, key);
        run.source.cluster.compact();
    }

    /** A tombstone comes and goes during an outage, so the copy keeps a deleted key. */
    static boolean tombstoneExpires(MirrorRun run) {
        var place = run.createSpecial(compacted(SHORT_RETENTION_MS));
        var producer = run.producer(run.source);
        producer.write(place, "deleted", "kept");
        beginOutageAfterCopy(run, place);
        long end = producer.write(producer.batch(place, List.of(new Ledger.Entry("deleted", null))));
        return refuseAfterExpiry(run, producer, place, end - 1);
    }

    /** An abort marker comes and goes during an outage, so the copy may take aborted records for committed ones. */
    static boolean abortMarkerExpires(MirrorRun run) {
        var place = run.createSpecial(compacted(SHORT_RETENTION_MS));
        var producer = run.transactionalProducer(run.source);
        long marker = producer.write(place, "aborted");
        beginOutageAfterCopy(run, place);
        producer.endTransaction(false);
        run.time.poll("the marker is written", () -> run.source.highWatermark(place) > marker);
        producer.write(place, "committed");
        producer.endTransaction(true);
        return refuseAfterExpiry(run, run.producer(run.source), place, marker);
    }

    private static void beginOutageAfterCopy(MirrorRun run, TopicPartition place) {
        run.runApplication(Map.of());
        run.operator.start();
        run.awaitCopy(place);
        run.faults.beginOutage();
        // The response to a waiting Fetch would only be delayed.
        run.operator.findSourceIn(run.source);
    }

    private static boolean refuseAfterExpiry(
            MirrorRun run, LedgerProducer producer, TopicPartition place, long offset) {
        run.time.poll("the source has removed offset " + offset, () -> {
            compactAfter(run, producer, place, "filler");
            return Audit.batches(run.source.leaderLog(place).orElseThrow()).stream()
                    .noneMatch(batch -> batch.baseOffset() == offset && batch.count() > 0);
        });
        boolean wasMissed = run.target.highWatermark(place) == offset;
        run.faults.endOutage();
        run.requireRefusal("The copy differs from the source");
        run.operator.recopy(place.topic());
        run.moveAmongFaults();
        return wasMissed;
    }

    /** A partition has no records, and its log begins at a high offset, where a group waits. */
    static boolean emptyPartition(MirrorRun run) {
        var place = run.createSpecial(Map.of());
        run.runApplication(Map.of());
        run.producer(run.source)
                .write(place, Collections.nCopies(EMPTY_AT, "old").toArray(String[]::new));
        run.source.awaitRest();
        run.application().readAll(place);
        deleteBefore(run, place, EMPTY_AT);
        run.operator.start();
        run.moveAmongFaults();
        return run.movedAt(place) == EMPTY_AT && beginsAt(run, place, EMPTY_AT);
    }

    /** The log of the source begins inside a batch, before the copy or during it. */
    static boolean logStartInsideBatch(MirrorRun run) {
        var place = run.createSpecial(Map.of());
        run.runApplication(Map.of());
        var producer = run.producer(run.source);
        producer.write(place, "one", "two");
        long start = producer.write(place, "three", "four", "five") - run.events.between(1, 2);
        if (run.events.chance(0.5)) {
            run.operator.start();
        }
        deleteBefore(run, place, start);
        run.operator.start();
        run.planFaults();
        run.time.poll("the copy follows the log start", () -> beginsAt(run, place, start));
        run.cutOver();
        run.finish();
        return Audit.batches(run.target.leaderLog(place).orElseThrow()).stream()
                .anyMatch(batch -> batch.baseOffset() < start);
    }

    /** During an outage, the source deletes records that are not copied yet. */
    static boolean retentionOvertakesTheCopy(MirrorRun run) {
        var place = run.createSpecial(Map.of());
        var producer = run.producer(run.source);
        long copied = producer.write(place, "copied");
        beginOutageAfterCopy(run, place);
        long missed = producer.write(place, "missed", "missed");
        long start = run.events.between(missed, producer.write(place, "one", "two"));
        deleteBefore(run, place, start);
        boolean isOvertaken = run.target.highWatermark(place) == copied;
        run.faults.endOutage();
        run.awaitCopy(place);
        assertFalse(run.operator.findsAllWell(), "The status ends with 0 although records were never copied");
        run.requireRefusal("before we could copy them");
        run.operator.accept(MigrationRisk.MISSED_RECORDS);
        run.moveAmongFaults();
        return isOvertaken;
    }

    private static void deleteBefore(MirrorRun run, TopicPartition place, long offset) {
        run.ledger.deleteBefore(place, offset);
        run.source.deleteRecords(place, offset);
        // An earlier crash would bring the records back, and a cut-over rightly refuses a copy without them.
        run.time.pass(UNTIL_CHECKPOINT_MS);
    }

    private static boolean beginsAt(MirrorRun run, TopicPartition place, long offset) {
        return run.target
                .leaderLog(place)
                .filter(log -> log.view().logStartOffset() == offset)
                .isPresent();
    }
}
