package io.barnabas.broker.simulation;

import java.util.Map;
import java.util.concurrent.CompletableFuture;

import io.barnabas.broker.simulation.checkers.UnexpectedFailures;
import io.barnabas.broker.simulation.clients.RoutingClient;
import io.barnabas.broker.simulation.clients.TopicClient;
import io.barnabas.broker.simulation.clients.TopicCreator;
import io.barnabas.broker.simulation.machines.Crash;
import io.barnabas.broker.simulation.machines.EventQueue;
import io.barnabas.broker.simulation.machines.SimulatedCluster;
import io.barnabas.broker.simulation.machines.SimulatedMachine;
import io.barnabas.broker.simulation.machines.SimulatedNetwork;
import io.barnabas.broker.simulation.machines.SimulatedStore;
import io.barnabas.broker.simulation.machines.SimulatedTime;
import io.barnabas.protocol.tier.DamagedRanges;
import io.barnabas.protocol.tier.TierPointer;
import io.barnabas.storage.remote.UploadName;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** All disks are lost, and the store lacks an object that the next leader needs. */
class DamagedTakeoverTest {
    private static final String TOPIC = "rows";
    private static final TopicClient.KeyValue ROW = new TopicClient.KeyValue("key", "value");

    private final EventQueue events = new EventQueue(1);
    private final UnexpectedFailures failures = new UnexpectedFailures(true);
    private final SimulatedTime time = new SimulatedTime(events, failures);
    private final SimulatedStore store = new SimulatedStore(events);
    private SimulatedCluster cluster;
    private TopicClient client;

    @AfterEach
    void closeLog() {
        failures.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"delete", "compact"})
    void aLostIndexIsRebuilt(String policy) {
        upload(policy);
        loseDisksAnd(UploadName.INDEX);
        assertEquals(Map.of(0L, ROW), await(client.readAll()).records());
    }

    @Test
    void lostRecordsAreNamedUntilTheyArePutBack() {
        upload("compact");
        var copy = Map.copyOf(store.objects());
        loseDisksAnd("part-0000");
        time.poll("the damage is named", () -> pointer().damaged().equals(DamagedRanges.NONE.with(0, 1)));
        store.objects().putAll(copy);
        assertEquals(Map.of(0L, ROW), await(client.readAll()).records());
        assertEquals(DamagedRanges.NONE, pointer().damaged());
    }

    private void upload(String policy) {
        var network = new SimulatedNetwork(events);
        network.reach(store);
        cluster = new SimulatedCluster(network, 3, false, 2, TieringRun.storeSettings(events, false));
        time.drive(cluster);
        new TopicCreator(cluster, TOPIC, 1, () -> {})
                .with(Map.of("remote.storage.enable", "true", "cleanup.policy", policy))
                .stepWithin(0);
        client = new TopicClient(new RoutingClient(cluster, "client"), TOPIC);
        await(client.write(ROW));
        time.poll("the row is uploaded", () -> pointer().hasRecords());
    }

    private void loseDisksAnd(String object) {
        cluster.machines().forEach(machine -> cluster.takeDown(machine, Crash.NEW_DISK));
        assertTrue(store.objects().keySet().removeIf(key -> key.endsWith(object)));
        cluster.machines().forEach(SimulatedMachine::start);
        time.poll("the nodes serve", () -> cluster.machines().stream()
                .allMatch(machine -> machine.node().isServing()));
    }

    private TierPointer pointer() {
        return cluster.newestImage().tiers().pointer(cluster.topicId(TOPIC), 0);
    }

    private <T> T await(CompletableFuture<T> work) {
        time.await("the client is done", work::isDone);
        return work.join();
    }
}
