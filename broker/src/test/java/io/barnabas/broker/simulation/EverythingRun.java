package io.barnabas.broker.simulation;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.stream.Stream;

import io.barnabas.broker.format.Release;
import io.barnabas.metadata.image.BarnabasVersion;
import io.barnabas.metadata.image.PartitionImage;
import io.barnabas.protocol.TopicIdPartition;

/** One seed of {@link EverythingSimulation}: its cluster, the busy time, the healing and the audit. */
final class EverythingRun {
    private static final long OPERATOR_MS = 5_000;

    private final SimulatedTime time;
    private final EventQueue events;
    private final Recipe recipe;
    private final int minInsyncReplicas;
    private final SimulatedCluster cluster;
    private final List<SimulatedClient> clients = new ArrayList<>();

    EverythingRun(SimulatedTime time, Recipe recipe) {
        this.time = time;
        this.events = time.events();
        this.recipe = recipe;
        this.minInsyncReplicas = events.chance(0.75) ? 2 : 1;
        var network = new SimulatedNetwork(events);
        network.formatWith(featureLevels());
        if (recipe.has(Ingredient.TIERING)) {
            network.reach(new SimulatedStore(events));
        }
        var settings = recipe.has(Ingredient.SCHEMAS) ? RegistryLoad.enable(network, settings()) : settings();
        events.log("min.insync.replicas is " + minInsyncReplicas + ", and the levels are " + network.initialLevels());
        IntFunction<Map<String, String>> files = recipe.has(Ingredient.BACKUPS)
                ? TieringRun.withHastyNode(events, BrokerFates.VOTERS, settings)
                : nodeId -> settings;
        cluster = new SimulatedCluster(
                network, BrokerFates.VOTERS, recipe.has(Ingredient.FSYNC), minInsyncReplicas, files);
        Stream.of(Ingredient.FSYNC, Ingredient.SEVERAL_DIRECTORIES, Ingredient.OLD_FEATURE_LEVELS)
                .forEach(recipe::arose);
        time.drive(cluster);
    }

    /** Old levels are those of a cluster that was adopted from Kafka 3.9, and has raised only what it needs. */
    private Map<String, Short> featureLevels() {
        boolean isOld = recipe.has(Ingredient.OLD_FEATURE_LEVELS);
        var levels = new TreeMap<>((isOld ? Release.named("3.9").orElseThrow() : Release.latest()).levels());
        Map.of(
                        Ingredient.CONSUMER_GROUPS,
                        "group.version",
                        Ingredient.SHARE_GROUPS,
                        "share.version",
                        Ingredient.STREAMS_GROUPS,
                        "streams.version")
                .forEach((groups, feature) -> {
                    if (recipe.has(groups)) {
                        levels.putIfAbsent(feature, (short) 1);
                    }
                });
        if (!isOld || recipe.has(Ingredient.TIERING) || recipe.has(Ingredient.JOBS) || events.chance(0.5)) {
            levels.put(BarnabasVersion.FEATURE, BarnabasVersion.LATEST);
        }
        return levels;
    }

    private Map<String, String> settings() {
        var all = new HashMap<String, String>();
        if (recipe.has(Ingredient.TIERING)) {
            all.putAll(TieringRun.storeSettings(events, events.chance(0.5)));
        }
        if (recipe.has(Ingredient.BACKUPS)) {
            all.putAll(BackupDrill.settings(events));
        }
        if (recipe.has(Ingredient.SEVERAL_DIRECTORIES)) {
            all.put("log.dirs", SimulatedNode.LOG_DIR + ",/more");
        }
        all.put("test.faults.enable", Boolean.toString(recipe.has(Ingredient.FAULT_RULES)));
        all.put("auto.balance.enable", Boolean.toString(recipe.has(Ingredient.REPAIRS)));
        all.put("auto.balance.interval.ms", "1000");
        all.put("auto.balance.absent.ms", "3000");
        all.put("auto.balance.stable.ms", "1000");
        all.put("auto.balance.pause.ms", "4000");
        all.put("auto.balance.max.moves", Long.toString(events.between(1, 6)));
        all.put("group.initial.rebalance.delay.ms", "200");
        all.put("group.streams.initial.rebalance.delay.ms", "200");
        // Fewer partitions and idle fetches leave time for more seeds.
        all.put("offsets.topic.num.partitions", "1");
        all.put("transaction.state.log.num.partitions", "1");
        all.put("share.coordinator.state.topic.num.partitions", "1");
        all.put("num.replica.fetchers", "1");
        all.put("replica.fetch.wait.max.ms", "1500");
        if (events.chance(0.5)) {
            // A copy then takes several fetches, so that a fault can meet it halfway.
            all.put("replica.fetch.max.bytes", "1024");
        }
        return all;
    }

    void run() {
        boolean needsSpare =
                recipe.has(Ingredient.REPAIRS) || recipe.has(Ingredient.JOBS) || recipe.has(Ingredient.LOST_NODES);
        for (int spare = (needsSpare ? 1 : 0) + (events.chance(0.2) ? 1 : 0); spare > 0; spare--) {
            cluster.join();
        }
        await("all nodes serve", this::areAllServing);
        var load = new EverythingLoad(cluster, recipe, this::begin);
        load.createTopics();
        Optional<BackupDrill> backups = recipe.has(Ingredient.BACKUPS)
                ? Optional.of(new BackupDrill(time, cluster, recipe, minInsyncReplicas))
                : Optional.empty();
        backups.ifPresent(drill -> drill.createTopics(this::begin));
        await("the topics exist", this::areClientsDone);

        var operator = new EverythingOperator(cluster, recipe, this::begin);
        var faults = new EverythingFaults(cluster, recipe, operator);
        Optional<RegistryLoad> schemas = recipe.has(Ingredient.SCHEMAS)
                ? Optional.of(new RegistryLoad(time, cluster, recipe))
                : Optional.empty();
        load.start();
        schemas.ifPresent(registry -> registry.start(this::begin));
        backups.ifPresent(BackupDrill::start);
        operator.plan(minInsyncReplicas);
        faults.plan();
        recipe.plan(Ingredient.FAULT_RULES, 8, () -> PassingFaultRule.add(cluster, recipe));
        time.pass(Recipe.BUSY_MS);
        await("all nodes are back", () -> recipe.isOver() && areAllServing());
        faults.end();

        lookAfter(operator);
        schemas.ifPresent(RegistryLoad::finish);
        await("the clients are done", this::areClientsDone);
        backups.ifPresent(BackupDrill::finish);
        await("the cluster has healed", this::hasHealed);
        await("all records are uploaded", load::isUploaded);
        load.beginAudit();
        await("the audit has ended", this::areClientsDone);
        load.endAudit();
        schemas.ifPresent(RegistryLoad::audit);
        backups.ifPresent(drill -> drill.restoreIntoNewCluster(schemas));
    }

    private void lookAfter(EverythingOperator operator) {
        events.afterMs(OPERATOR_MS, () -> {
            operator.replaceLostNodes();
            lookAfter(operator);
        });
    }

    private void begin(SimulatedClient client) {
        clients.add(client);
        client.stepWithin(100);
    }

    private boolean areClientsDone() {
        clients.removeIf(SimulatedClient::isDone);
        return clients.isEmpty();
    }

    private boolean areAllServing() {
        return cluster.living().stream()
                .map(cluster::machine)
                .allMatch(machine -> machine.node().isServing() && !machine.isStopping());
    }

    private boolean hasHealed() {
        return areAllServing()
                && ailing().isEmpty()
                && !cluster.newestImage().moves().isBusy()
                && cluster.newestImage().tiers().all().noneMatch(each -> each.getValue()
                        .isRestoring())
                && cluster.isCommitted();
    }

    private Map<TopicIdPartition, PartitionImage> ailing() {
        var partitions = DestroyedRecords.partitions(cluster.newestImage());
        partitions
                .values()
                .removeIf(partition -> partition.leader() != PartitionImage.NO_LEADER
                        && !partition.isReassigning()
                        && partition.isr().containsAll(partition.replicas())
                        && cluster.living().containsAll(partition.replicas()));
        return partitions;
    }

    private void await(String what, BooleanSupplier condition) {
        try {
            time.poll(what, condition);
        } catch (AssertionError e) {
            events.log("end: the clients " + clients + " are not done. "
                    + cluster.newestImage().moves());
            ailing().forEach((id, partition) -> events.log("end: " + id.topicPartition() + " is " + partition));
            throw e;
        }
    }
}
