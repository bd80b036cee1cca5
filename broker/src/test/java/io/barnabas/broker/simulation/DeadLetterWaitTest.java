package io.barnabas.broker.simulation;

import java.util.List;
import java.util.Map;
import java.util.logging.Level;
import java.util.logging.Logger;

import io.barnabas.broker.share.letters.LetterWriter;
import io.barnabas.broker.simulation.checkers.DeadLetterTopic;
import io.barnabas.broker.simulation.checkers.SharedTopic;
import io.barnabas.broker.simulation.clients.IdempotentProducer;
import io.barnabas.broker.simulation.clients.Reader;
import io.barnabas.broker.simulation.clients.ShareGroupCreator;
import io.barnabas.broker.simulation.clients.ShareLagAudit;
import io.barnabas.broker.simulation.clients.ShareMember;
import io.barnabas.broker.simulation.clients.SimulatedClient;
import io.barnabas.broker.simulation.clients.Target;
import io.barnabas.broker.simulation.machines.Crash;
import io.barnabas.broker.simulation.machines.SimulatedCluster;
import io.barnabas.broker.testing.CapturedLog;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.CreateTopicsRequest;
import io.barnabas.protocol.message.CreateTopicsResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** A share group rejects records while its dead-letter topic needs node 3, which is down. All times are simulated. */
@Tag("slow")
class DeadLetterWaitTest {
    private static final long LOCK_MS = 2_000;
    private static final int OUTAGE_MINUTES = 2;

    private final ScriptedCluster script = new ScriptedCluster(1, 1);
    private final SimulatedCluster cluster = script.cluster();
    private final Logger logger = Logger.getLogger(LetterWriter.class.getName());
    private final CapturedLog log = CapturedLog.of(logger.getName());
    private Target target;
    private SharedTopic shared;

    @AfterEach
    void close() {
        logger.setLevel(null);
        log.close();
        script.close();
    }

    @ParameterizedTest
    @CsvSource({"1, has no leader", "2, NOT_ENOUGH_REPLICAS"})
    void theLettersAreWrittenWhenTheTopicIsBack(int replicas, String cause) {
        rejectDuringOutage(replicas);
        var warnings = log.lines("waits");
        assertTrue(warnings.get(warnings.size() - 1).contains(cause), warnings::toString);
        assertTrue(warnings.size() <= OUTAGE_MINUTES + 1, warnings::toString);
        assertAllLettersArrive();
    }

    @Test
    void theNextLeaderWaitsToo() {
        rejectDuringOutage(1);
        script.node(1).crash(Crash.KILL);
        script.node(1).start();
        script.awaitLeaderOtherThan(1);
        script.pass(60_000);
        assertAllLettersArrive();
    }

    @Test
    void anOperatorCanEndTheWait() {
        rejectDuringOutage(1);
        assertEquals(List.of(), log.lines("without a dead letter"));
        run(new ShareGroupCreator(cluster, shared.groupId(), LOCK_MS, () -> {}).withLettersTo(""));
        run(new ShareLagAudit(cluster, shared));
        assertFalse(log.lines("without a dead letter").isEmpty());
    }

    /** The letter has the time of the broker that writes it, and another broker judges that. */
    @Test
    void aRefusedTimestampCostsNoLetter() {
        startGroup(1);
        cluster.network().clocks().leap(1, 30_000);

        run(new IdempotentProducer(cluster, "producer", target, 300));
        script.pass(60_000);
        assertFalse(log.lines("INVALID_TIMESTAMP").isEmpty());
        cluster.network().clocks().endLeap();

        assertAllLettersArrive();
    }

    private void rejectDuringOutage(int replicas) {
        startGroup(replicas);
        script.node(3).crash(Crash.KILL);
        // The member rejects few records, by chance.
        run(new IdempotentProducer(cluster, "producer", target, 300));
        script.pass(OUTAGE_MINUTES * 60_000L);
    }

    private void startGroup(int replicas) {
        logger.setLevel(Level.WARNING);
        createLetterTopic(List.of(3, 2).subList(0, replicas));
        run(new ShareGroupCreator(cluster, SharedTopic.groupOf("topic"), LOCK_MS, () -> {})
                .withLettersTo(DeadLetterTopic.NAME));
        script.createTopic(1, 2);
        target = cluster.target("topic", 0);
        shared = new SharedTopic(cluster, List.of(target), LOCK_MS);
        ShareMember.start(cluster, "sharer", shared, 0);
        run(new ShareLagAudit(cluster, shared));
    }

    private void assertAllLettersArrive() {
        if (!script.node(3).isUp()) {
            script.node(3).start();
        }
        run(new Reader(cluster, "audit", target, true));
        run(new ShareLagAudit(cluster, shared));
        var letters = new DeadLetterTopic(cluster);
        shared.checkLetters(letters);
        assertFalse(letters.offsetsOf(0).isEmpty());
    }

    private void createLetterTopic(List<Integer> replicas) {
        var topic = new CreateTopicsRequest.CreatableTopic()
                .name(DeadLetterTopic.NAME)
                .numPartitions(-1)
                .replicationFactor((short) -1)
                .assignments(List.of(new CreateTopicsRequest.CreatableReplicaAssignment().brokerIds(replicas)));
        for (var configs : List.of(
                DeadLetterTopic.CONFIGS,
                Map.of("min.insync.replicas", "" + replicas.size(), "message.timestamp.after.max.ms", "10000"))) {
            configs.forEach((name, value) -> topic.configs()
                    .add(new CreateTopicsRequest.CreatableTopicConfig()
                            .name(name)
                            .value(value)));
        }
        CreateTopicsResponse response =
                script.call(1, new CreateTopicsRequest().timeoutMs(30_000).topics(List.of(topic)), 7);
        assertEquals(ErrorCode.NONE.code(), response.topics().get(0).errorCode());
    }

    private void run(SimulatedClient client) {
        client.stepWithin(1);
        script.await(client + " is done", client::isDone);
    }
}
