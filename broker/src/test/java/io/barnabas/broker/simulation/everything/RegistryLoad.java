package io.barnabas.broker.simulation.everything;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

import io.barnabas.broker.job.CompletableFutures;
import io.barnabas.broker.registry.state.QualifiedSubject;
import io.barnabas.broker.simulation.checkers.BackupPromises;
import io.barnabas.broker.simulation.checkers.RegistryLedger;
import io.barnabas.broker.simulation.clients.RegistryCalls;
import io.barnabas.broker.simulation.clients.RoutingClient;
import io.barnabas.broker.simulation.clients.SimulatedClient;
import io.barnabas.broker.simulation.clients.SingleRequest;
import io.barnabas.broker.simulation.machines.EventQueue;
import io.barnabas.broker.simulation.machines.SimulatedCluster;
import io.barnabas.broker.simulation.machines.SimulatedNetwork;
import io.barnabas.broker.simulation.machines.SimulatedTime;
import io.barnabas.metadata.image.BarnabasVersion;
import io.barnabas.protocol.message.ListBackupsResponse;
import io.barnabas.protocol.message.SchemaTopicRequest;
import io.barnabas.protocol.message.SchemaTopicResponse;
import io.barnabas.protocol.move.EnumCodes;
import io.barnabas.protocol.schema.SchemaTopic;
import io.barnabas.protocol.schema.SchemaTopicAction;

/** The users and the operator of the schema registry in one run of {@link EverythingSimulation}, and their audit. */
public final class RegistryLoad {
    public static final Map<String, String> EAGER_COMPACTION = new TreeMap<>(
            Map.of("segment.ms", "500", "min.cleanable.dirty.ratio", "0.01", "delete.retention.ms", "300"));

    private static final int WRITERS = 3;
    private static final long MAX_PAUSE_MS = 2_500;
    private static final List<String> CONTEXTS = List.of("", ":.other:");

    private final SimulatedTime time;
    private final SimulatedCluster cluster;
    private final EventQueue events;
    private final Recipe recipe;
    private final RegistryLedger ledger;
    private final List<CompletableFuture<?>> work = new ArrayList<>();
    private int subjects;
    private long schemas;

    RegistryLoad(SimulatedTime time, SimulatedCluster cluster, Recipe recipe) {
        this.time = time;
        this.cluster = cluster;
        this.recipe = recipe;
        events = time.events();
        ledger = new RegistryLedger(events);
    }

    /** Prepares a cluster that has not started yet, and returns its settings with the registry. */
    public static Map<String, String> enable(SimulatedNetwork network, Map<String, String> settings) {
        // Simulated controllers do not register their features, so the first write cannot raise the level.
        var levels = new TreeMap<>(network.initialLevels());
        levels.put(BarnabasVersion.FEATURE, BarnabasVersion.SCHEMA_REGISTRY.level());
        network.formatWith(levels);
        var all = new HashMap<>(settings);
        all.put("schema.registry.listeners", "http://127.0.0.1:0");
        return all;
    }

    void start(Consumer<SimulatedClient> begin) {
        cluster.destroyed().listen(id -> id.topic().equals(SchemaTopic.NAME), ledger::destroyedFrom);
        long endMs = events.nowMs() + recipe.busyMs();
        BooleanSupplier isOver = () -> events.nowMs() >= endMs;
        for (int i = 1; i <= WRITERS; i++) {
            var client = new RoutingClient(cluster, "schema writer " + i);
            work.add(client.watch(client.repeat(isOver, MAX_PAUSE_MS, () -> useNewSubject(client))));
        }
        var operator = new RoutingClient(cluster, "schema operator");
        work.add(operator.watch(operator.repeat(
                        () -> cluster.has(SchemaTopic.NAME), 0, () -> operator.pause(MAX_PAUSE_MS))
                .thenRun(() -> EAGER_COMPACTION.forEach(
                        (key, value) -> begin.accept(SingleRequest.configure(cluster, SchemaTopic.NAME, key, value))))
                .thenCompose(configured ->
                        events.chance(0.3) ? releaseForAWhile(operator) : CompletableFuture.completedFuture(null))));
    }

    private CompletableFuture<Void> useNewSubject(RoutingClient client) {
        var calls = new RegistryCalls(client, ledger, cluster::any);
        var subject = newSubject(CONTEXTS.get(events.chance(0.8) ? 0 : 1));
        CompletableFuture<Void> steps = CompletableFuture.completedFuture(null);
        for (long versions = events.between(1, 3); versions > 0; versions--) {
            long schema = events.chance(0.2) ? events.between(0, schemas) : ++schemas;
            steps = steps.thenCompose(done -> calls.register(subject, schema))
                    .thenRun(() -> lookUp(client, calls))
                    .thenCompose(done -> client.pause(MAX_PAUSE_MS));
        }
        return events.chance(0.4) ? steps.thenCompose(done -> calls.delete(subject)) : steps;
    }

    private QualifiedSubject newSubject(String context) {
        return QualifiedSubject.parse(context + "subject" + ++subjects);
    }

    /** Looks for the newest registration and for any other. The writer does not wait for a broker that is cut off. */
    private void lookUp(RoutingClient client, RegistryCalls calls) {
        var all = ledger.registrations();
        for (int index : List.of(all.size() - 1, events.random().nextInt(all.size()))) {
            events.afterMs(1, () -> work.add(client.watch(calls.lookUp(all.get(index), events.nowMs()))));
        }
        recipe.arose(Ingredient.SCHEMAS);
    }

    private CompletableFuture<Void> releaseForAWhile(RoutingClient operator) {
        return operator.pause(recipe.busyMs())
                .thenCompose(due -> ask(operator, SchemaTopicAction.RELEASE))
                .thenCompose(released -> operator.pause(MAX_PAUSE_MS))
                .thenCompose(due -> ask(operator, SchemaTopicAction.TAKE_OVER));
    }

    private static CompletableFuture<Void> ask(RoutingClient operator, SchemaTopicAction action) {
        var request = new SchemaTopicRequest().action(EnumCodes.encode(action));
        return operator.<SchemaTopicResponse>ask(RoutingClient.ANY, request, 0, response -> response.errorCode() == 0)
                .thenRun(() -> operator.log(action.toString()));
    }

    /** Precondition: the faults have ended. */
    void finish() {
        time.poll("the clients of the registry are done", () -> work.stream().allMatch(CompletableFuture::isDone));
    }

    /** Asks each broker for everything. Precondition: the cluster has healed. */
    void audit() {
        var client = new RoutingClient(cluster, "schema audit");
        for (int nodeId : cluster.living()) {
            work.add(client.watch(
                    new RegistryCalls(client, ledger, () -> cluster.machine(nodeId)).lookUpAll(events.nowMs())));
        }
        finish();
    }

    /** A complete backup has all that was acknowledged before it. After any backup, new schemas get unused ids. */
    CompletableFuture<Void> auditRestore(SimulatedCluster restored, ListBackupsResponse.ListedBackup backup) {
        var client = new RoutingClient(restored, "schema audit");
        var calls = new RegistryCalls(client, ledger, restored::any);
        return calls.lookUpAll(
                        BackupPromises.isComplete(backup)
                                ? backup.timeMs() - cluster.network().clocks().maxSkewMs()
                                : 0)
                .thenCompose(found -> restored.has(SchemaTopic.NAME)
                        ? ask(client, SchemaTopicAction.TAKE_OVER)
                        : CompletableFuture.completedFuture(null))
                .thenCompose(ours -> CompletableFutures.allOf(CONTEXTS.stream()
                        .map(context -> calls.register(newSubject(context), ++schemas))
                        .toList()));
    }
}
