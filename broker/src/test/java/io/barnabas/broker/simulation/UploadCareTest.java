package io.barnabas.broker.simulation;

import java.util.Map;

import io.barnabas.broker.simulation.checkers.PartitionHistory;
import io.barnabas.broker.simulation.checkers.UnexpectedFailures;
import io.barnabas.broker.simulation.clients.IdempotentProducer;
import io.barnabas.broker.simulation.clients.Target;
import io.barnabas.broker.simulation.clients.TopicCreator;
import io.barnabas.broker.simulation.machines.Crash;
import io.barnabas.broker.simulation.machines.EventQueue;
import io.barnabas.broker.simulation.machines.SimulatedStore.CallKind;
import io.barnabas.broker.simulation.machines.SimulatedTime;
import io.barnabas.broker.simulation.machines.StoreFaults;
import io.barnabas.broker.simulation.machines.StoreFaults.Fate;
import io.barnabas.harness.SeedRange;
import io.barnabas.storage.remote.UploadName;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** What leaders do for their uploads by themselves, as time passes. */
@Tag("slow")
class UploadCareTest {
    private static final long PRODUCER = 4_711L << 20;

    private final UnexpectedFailures failures = new UnexpectedFailures(true);
    private final SimulatedTime time = new SimulatedTime(new EventQueue(SeedRange.single(1)), failures);

    @AfterEach
    void close() {
        failures.close();
    }

    @Test
    void absorbedUploadsAreDeleted() {
        var run = new TieringRun(time, 1, Map.of());
        run.createTopics(1, Map.of("internal.segment.bytes", "100000"));
        run.admin.configure(run.tiered(), Map.of("local.retention.bytes", "-2", "local.retention.ms", "-2"));
        for (int sequence = 0; sequence < 20; sequence++) {
            run.admin.write(run.tiered(), PRODUCER, sequence);
            run.awaitUploads();
        }
        assertEquals(5, run.tiered().uploaded().chain().size());
        assertTrue(run.tiered().uploaded().hasExactTotals());
        run.checkStore();
    }

    @Test
    void anErasedValueLeavesTheStoreAlthoughLeadersChangeOften() {
        var run = new TieringRun(time, 1, Map.of());
        run.createTopics(
                1,
                Map.of(
                        "cleanup.policy",
                        "compact",
                        "max.compaction.lag.ms",
                        "30000",
                        "segment.ms",
                        "1000",
                        "min.cleanable.dirty.ratio",
                        "0.01"));
        var topic = run.tiered();
        for (int sequence = 0; sequence < 7; sequence++) {
            run.admin.write(topic, PRODUCER, sequence, "key", "value " + sequence);
            run.awaitUploads();
            run.cluster.compact();
            time.pass(8_000);
            run.cluster.machine(1).crash(Crash.KILL);
            run.cluster.machine(1).start();
            run.awaitHealth();
        }
        var oldest = topic.uploaded().chain().get(0).batches().get(0);
        assertTrue(oldest.baseOffset() > 0 || oldest.records().isEmpty(), oldest::toString);
    }

    @Test
    void aLostPartOfANewUploadAndAWrongBitInAnOldOneAreRepaired() {
        var run = new TieringRun(
                time,
                1,
                Map.of("remote.log.manager.task.interval.ms", "30000", "log.retention.check.interval.ms", "300000"));
        var key = uploadOnePart(run, "-2");
        var objects = run.store.objects();
        var whole = objects.remove(key);
        time.pass(60_000);
        assertArrayEquals(whole, objects.get(key));

        objects.get(key)[whole.length - 1] ^= 1;
        time.pass(3_600_000);
        assertArrayEquals(whole, objects.get(key));
    }

    @Test
    void localRetentionKeepsTheLastCopyUntilItIsUploadedAgain() {
        var run = new TieringRun(time, 1, Map.of());
        var key = uploadOnePart(run, "45000");
        var whole = run.store.objects().remove(key);
        run.store
                .faults()
                .once(call -> call.kind() == CallKind.PUT && call.key().equals(key), call -> {
                    run.store.faults().outage(StoreFaults.ALL_NODES, 60_000);
                    return Fate.REFUSED;
                });
        time.pass(70_000);
        assertFalse(run.store.objects().containsKey(key));
        time.poll("the part is back", () -> run.store.objects().containsKey(key));
        assertArrayEquals(whole, run.store.objects().get(key));
    }

    /** Returns its key. */
    private String uploadOnePart(TieringRun run, String localRetentionMs) {
        time.poll("the node serves clients", run::areAllServing);
        var creator = new TopicCreator(run.cluster, "orders", 1, 1, () -> {})
                .with(Map.of("remote.storage.enable", "true", "local.retention.ms", localRetentionMs));
        creator.stepWithin(1);
        time.await("the topic exists", creator::isDone);
        // Not watched, because a watched topic must not lose objects.
        var target =
                new Target("orders", run.cluster.topicId("orders"), 0, new PartitionHistory("orders", () -> false));
        run.begin(new IdempotentProducer(run.cluster, "producer", target, 1));
        var objects = run.store.objects();
        time.poll("there is an upload", () -> objects.keySet().stream().anyMatch(UploadName::isIndex));
        return objects.keySet().stream()
                .filter(each -> each.contains("/part-"))
                .findFirst()
                .orElseThrow();
    }
}
