package io.barnabas.broker.simulation;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.barnabas.broker.simulation.checkers.UnexpectedFailures;
import io.barnabas.broker.simulation.checkers.WatchedTopic;
import io.barnabas.broker.simulation.clients.Elector;
import io.barnabas.broker.simulation.clients.Target;
import io.barnabas.broker.simulation.clients.TopicDeleter;
import io.barnabas.broker.simulation.machines.Crash;
import io.barnabas.broker.simulation.machines.EventQueue;
import io.barnabas.broker.simulation.machines.SimulatedStore.CallKind;
import io.barnabas.broker.simulation.machines.SimulatedTime;
import io.barnabas.broker.simulation.machines.StoreFaults;
import io.barnabas.broker.simulation.machines.StoreFaults.Fate;
import io.barnabas.harness.SeedRange;
import io.barnabas.protocol.message.FindCoordinatorRequest;
import io.barnabas.protocol.message.FindCoordinatorResponse;
import io.barnabas.protocol.message.InitProducerIdRequest;
import io.barnabas.protocol.message.InitProducerIdResponse;
import io.barnabas.protocol.message.ProduceResponse;
import io.barnabas.storage.remote.UploadName;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Sequences in which tiered storage went wrong, and which are too rare for {@link TieringSimulation} to find soon. */
class TieringRegressionTest {
    private static final long PRODUCER = 4_711L << 20;
    private static final Map<String, String> UNCLEAN =
            Map.of("min.insync.replicas", "1", "unclean.leader.election.enable", "true");

    private final UnexpectedFailures failures = new UnexpectedFailures(true);
    private final SimulatedTime time = new SimulatedTime(new EventQueue(SeedRange.single(1)), failures);

    @AfterEach
    void close() {
        failures.close();
    }

    @Test
    void aMarkIsNotMultipliedByPutsThatSeemToFail() {
        var run = new TieringRun(time, 1, Map.of());
        for (int i = 0; i < 3; i++) {
            run.store.faults().once(call -> call.kind() == CallKind.PUT, call -> Fate.FAILS_AFTER_ITS_EFFECT);
        }
        run.createTopics();
        run.finish();
        assertEquals(
                1,
                run.store.objects().keySet().stream()
                        .filter(key -> key.endsWith("/mark"))
                        .count());
    }

    @Test
    void theFolderOfADeletedTopicIsEmptiedAfterAGarbledDownloadOfItsName() {
        var run = new TieringRun(time, 1, Map.of());
        run.createTopics();
        run.admin.write(run.tiered(), PRODUCER, 0);
        run.awaitUploads();
        run.store
                .faults()
                .once(call -> call.kind() == CallKind.GET && call.key().contains("/retired/"), call -> Fate.GARBLED);
        run.begin(new TopicDeleter(run.cluster, run.tiered().name(), () -> true, () -> {}));
        run.awaitClients();
        run.checkStore();
        assertTrue(run.hasDeleted());
    }

    /** A replica that begins after the deleted records does not know the transaction, and uploads beyond its start. */
    @Test
    void anElectionDoesNotEndATransactionWhoseRecordsWereDeleted() {
        var run = new TieringRun(time, 3, Map.of());
        run.createTopics(1, Map.of("min.insync.replicas", "1"));
        var topic = run.tiered();
        int first = topic.leader();
        int second = first % 3 + 1;
        beginTransaction(run, topic);
        run.admin.write(topic, PRODUCER, 0);
        run.admin.deleteRecords(topic, 1);
        run.admin.reassign(topic, second, first);
        elect(run, topic, second);
        run.await("the record is uploaded", () -> topic.uploaded().pointer().endOffset() == 2);
        run.admin.reassign(topic, first, second);
        elect(run, topic, first);
        assertEquals(2, topic.replica(first).log().view().logEndOffset(), "The log has got a marker");
    }

    private void beginTransaction(TieringRun run, WatchedTopic topic) {
        var find = new FindCoordinatorRequest().key("id").keyType((byte) 1);
        var coordinator =
                run.admin.<FindCoordinatorResponse>ask(() -> 1, () -> find, 3, found -> found.errorCode() == 0);
        var init = new InitProducerIdRequest()
                .transactionalId("id")
                .transactionTimeoutMs(600_000)
                .producerId(-1)
                .producerEpoch((short) -1);
        var producer =
                run.admin.<InitProducerIdResponse>ask(coordinator::nodeId, () -> init, 5, got -> got.errorCode() == 0);
        run.admin.<ProduceResponse>ask(
                topic::leader,
                () -> topic.target()
                        .produce(
                                run.events.nowMs(),
                                "id",
                                producer.producerId(),
                                producer.producerEpoch(),
                                0,
                                List.of("open")),
                Target.PRODUCE_VERSION,
                response ->
                        response.responses().get(0).partitionResponses().get(0).errorCode() == 0);
    }

    private static void elect(TieringRun run, WatchedTopic topic, int preferred) {
        run.await("the preferred replica is in sync", () -> topic.image().isr().contains(preferred));
        run.begin(new Elector(run.cluster, topic.name(), 1));
        run.await("the preferred replica leads", () -> topic.leader() == preferred && topic.leadsWith(view -> true));
    }

    /** The upload that reaches furthest was never committed, and an unclean election has replaced its records. */
    @Test
    void metadataFromABackupDoesNotBringBackAnUploadOfLostRecords() {
        var run = new TieringRun(time, 3, Map.of("remote.sweep.delay.ms", "600000"));
        var configs = new HashMap<>(UNCLEAN);
        configs.put("internal.segment.bytes", "100000");
        run.createTopics(2, configs);
        var topic = run.tiered();
        run.admin.reassign(topic, 1, 2);
        run.admin.write(topic, PRODUCER, 0);
        run.awaitUploads();
        int length = run.cluster.quorum().committedAfter(0).size();

        run.beginLoss();
        run.cluster.machine(2).crash(Crash.KILL);
        run.store.faults().outage(StoreFaults.ALL_NODES, 60_000);
        for (int sequence = 1; sequence < 4; sequence++) {
            run.admin.write(topic, PRODUCER, sequence);
        }
        run.store.faults().end();
        var indexes = new ArrayList<String>();
        run.store.faults().once(call -> call.kind() == CallKind.PUT && UploadName.isIndex(call.key()), call -> {
            indexes.add(call.key());
            return Fate.FAILS_AFTER_ITS_EFFECT;
        });
        time.await("the lost records are in the store", () -> !indexes.isEmpty());
        run.cluster.machine(1).crash(Crash.KILL);
        run.cluster.machine(2).start();
        run.admin.write(topic, PRODUCER + 1, 0);
        run.cluster.machine(1).start();
        run.awaitHealth();
        run.awaitUploads();
        var committed = topic.uploaded().pointer();

        topic.uploaded().awaitRecovery();
        run.cluster.abandonMetadata(length);
        run.awaitHealth();
        assertEquals(committed.lastUpload(), topic.uploaded().pointer().lastUpload());
    }
}
