package io.barnabas.broker.simulation;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

import io.barnabas.broker.registry.state.QualifiedSubject;
import io.barnabas.broker.registry.state.RegistryDecision;
import io.barnabas.broker.registry.state.RegistryImage;
import io.barnabas.broker.registry.state.RegistryRecord;
import io.barnabas.broker.registry.state.StoredVersion;
import io.barnabas.broker.registry.store.RegistryStore;
import io.barnabas.broker.registry.store.RegistryStoreException;
import io.barnabas.broker.simulation.clients.SimulatedClient;
import io.barnabas.broker.simulation.everything.RegistryLoad;
import io.barnabas.broker.simulation.machines.EventQueue;
import io.barnabas.broker.simulation.machines.SimulatedNetwork;
import io.barnabas.metadata.image.PartitionImage;
import io.barnabas.protocol.message.SchemaTopicRequest;
import io.barnabas.protocol.message.SchemaTopicResponse;
import io.barnabas.protocol.move.EnumCodes;
import io.barnabas.protocol.schema.SchemaTopic;
import io.barnabas.protocol.schema.SchemaTopicAction;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

/** The stores of a {@link ScriptedCluster}, with the simplest rule: each subject has one version, with the next id. */
final class ScriptedRegistry {
    private final ScriptedCluster script;

    ScriptedRegistry(ScriptedCluster script) {
        this.script = script;
    }

    static ScriptedCluster startCluster(Map<String, String> settings) {
        var network = new SimulatedNetwork(new EventQueue(1));
        return new ScriptedCluster(network, 2, RegistryLoad.enable(network, settings));
    }

    static RegistryRecord version(String subject, int id, String text) {
        return new RegistryRecord(
                "{\"keytype\":\"SCHEMA\",\"subject\":\"%s\",\"version\":1,\"magic\":1}".formatted(subject),
                "{\"subject\":\"%s\",\"version\":1,\"id\":%s,\"schema\":\"%s\"}".formatted(subject, id, text));
    }

    static RegistryRecord tombstone(String subject) {
        return new RegistryRecord(version(subject, 0, "").key(), null);
    }

    static Map<String, Integer> idsIn(RegistryImage image) {
        return image.allVersions()
                .collect(Collectors.toMap(version -> version.subject().name(), StoredVersion::id));
    }

    RegistryStore store(int nodeId) {
        return script.node(nodeId).node().registryStore();
    }

    CompletableFuture<Integer> beginRegistration(int nodeId, String subject) {
        return store(nodeId)
                .write(image -> {
                    int id = image.highestId(QualifiedSubject.DEFAULT_CONTEXT) + 1;
                    return new RegistryDecision<>(List.of(version(subject, id, subject)), id);
                })
                .toCompletableFuture();
    }

    int register(int nodeId, String subject) {
        return await(beginRegistration(nodeId, subject));
    }

    CompletionStage<Void> write(int nodeId, List<RegistryRecord> records) {
        return store(nodeId).write(image -> new RegistryDecision<>(records, null));
    }

    Map<String, Integer> currentIds(int nodeId) {
        return idsIn(await(store(nodeId).current()));
    }

    <T> T await(CompletionStage<T> call) {
        script.await("a call ends", call.toCompletableFuture()::isDone);
        return call.toCompletableFuture().join();
    }

    RegistryStoreException failureOf(CompletionStage<?> call) {
        return assertInstanceOf(
                RegistryStoreException.class,
                assertThrows(CompletionException.class, () -> await(call)).getCause());
    }

    PartitionImage partition() {
        return script.cluster().newestImage().topics().byName(SchemaTopic.NAME).partition(0);
    }

    int leader() {
        return partition().leader();
    }

    int follower() {
        return leader() % 3 + 1;
    }

    /** Starts a broker that has neither a vote nor a replica. */
    int addBroker() {
        script.cluster().join();
        int nodeId = script.cluster().size();
        script.await("the new broker serves", () -> script.isServing(nodeId));
        return nodeId;
    }

    void run(SimulatedClient client) {
        client.stepWithin(0);
        script.await(client + " is done", client::isDone);
    }

    void ask(SchemaTopicAction action) {
        SchemaTopicResponse response = script.call(1, new SchemaTopicRequest().action(EnumCodes.encode(action)), 0);
        assertEquals(0, response.errorCode(), response.errorMessage());
    }
}
