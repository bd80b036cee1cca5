package io.barnabas.broker.simulation.everything;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.logging.LogRecord;
import java.util.stream.Stream;

import io.barnabas.broker.simulation.TieringRun;
import io.barnabas.broker.simulation.checkers.DestroyedRecords;
import io.barnabas.broker.simulation.checkers.Losses;
import io.barnabas.broker.simulation.checkers.MetadataPromises;
import io.barnabas.broker.simulation.clients.Clients;
import io.barnabas.broker.simulation.clients.DisputeSettler;
import io.barnabas.broker.simulation.clients.LossSettler;
import io.barnabas.broker.simulation.clients.ProgressProbes;
import io.barnabas.broker.simulation.clients.SingleRequest;
import io.barnabas.broker.simulation.clients.Target;
import io.barnabas.broker.simulation.machines.BrokerFates;
import io.barnabas.broker.simulation.machines.Crash;
import io.barnabas.broker.simulation.machines.EventQueue;
import io.barnabas.broker.simulation.machines.SimulatedCluster;
import io.barnabas.broker.simulation.machines.SimulatedMachine;
import io.barnabas.broker.simulation.machines.SimulatedNetwork;
import io.barnabas.broker.simulation.machines.SimulatedProcess;
import io.barnabas.broker.simulation.machines.SimulatedStore;
import io.barnabas.broker.simulation.machines.SimulatedTime;
import io.barnabas.metadata.image.PartitionImage;
import io.barnabas.protocol.TopicIdPartition;

import static org.junit.jupiter.api.Assertions.assertTrue;

/** One seed of {@link EverythingSimulation}: its cluster, the busy time, the healing and the audit. */
final class EverythingRun {
    private static final long OPERATOR_MS = 5_000;
    private static final long MAX_EVENTS_IN_A_SECOND = 30_000;

    private final SimulatedTime time;
    private final EventQueue events;
    private final Recipe recipe;
    private final EverythingSettings settings;
    private final SimulatedCluster cluster;
    private final MetadataPromises promises;
    private final DamagedFiles files;
    private final Clients clients = new Clients();
    private long faultsEndMs;
    private long countedEvents;
    private long countedMs;

    EverythingRun(SimulatedTime time, Recipe recipe) {
        this.time = time;
        this.events = time.events();
        this.recipe = recipe;
        this.settings = new EverythingSettings(events, recipe);
        var network = new SimulatedNetwork(events);
        network.formatWith(settings.featureLevels());
        network.clocks().allowSkew(settings.maxSkewMs);
        if (recipe.has(Ingredient.TIERING)) {
            network.reach(new SimulatedStore(events));
        }
        var configs =
                recipe.has(Ingredient.SCHEMAS) ? RegistryLoad.enable(network, settings.configs()) : settings.configs();
        events.log("min.insync.replicas is " + settings.minInsyncReplicas + ", the levels are "
                + network.initialLevels() + ", and the configs " + new TreeMap<>(configs));
        IntFunction<Map<String, String>> ofNodes = recipe.has(Ingredient.BACKUPS)
                ? TieringRun.withHastyNode(events, BrokerFates.VOTERS, configs)
                : nodeId -> configs;
        cluster = new SimulatedCluster(
                network,
                BrokerFates.VOTERS,
                recipe.has(Ingredient.FSYNC),
                settings.minInsyncReplicas,
                nodeId -> withRack(nodeId, ofNodes.apply(nodeId)));
        files = new DamagedFiles(cluster, recipe);
        promises = new MetadataPromises(cluster);
        cluster.alwaysCheck(this::checkPace);
        time.failures().allowOnly(this::isExplained);
        Stream.of(Ingredient.FSYNC, Ingredient.SEVERAL_DIRECTORIES, Ingredient.OLD_FEATURE_LEVELS, Ingredient.EXPIRY)
                .forEach(recipe::arose);
        time.drive(cluster);
    }

    private Map<String, String> withRack(int nodeId, Map<String, String> file) {
        var all = new HashMap<>(file);
        if (settings.prefersRacks) {
            all.put("broker.rack", EverythingSettings.rackOf(nodeId));
        }
        return all;
    }

    /**
     * A node that has halted in the middle of a task is dead, whatever the rest of that task logs. A broker that is
     * not of this cluster may say why it is refused.
     */
    private boolean isExplained(LogRecord error) {
        return cluster.machines().stream()
                .map(SimulatedMachine::node)
                .filter(node -> node.process().isRunning())
                .findFirst()
                .map(node -> node.process().isHalted() || (error.getThrown() == null && node.hasFailingDisk()))
                .orElse(error.getThrown() == null);
    }

    private void checkPace() {
        if (events.count() - countedEvents > MAX_EVENTS_IN_A_SECOND) {
            assertTrue(events.nowMs() - countedMs > 1_000, "The cluster is in a busy loop");
            countedEvents = events.count();
            countedMs = events.nowMs();
        }
    }

    Losses losses() {
        return cluster.losses();
    }

    void run() {
        boolean needsSpare = (recipe.focus() == Focus.LONE_FAULTS && events.chance(0.6))
                || recipe.has(Ingredient.REPAIRS)
                || recipe.has(Ingredient.JOBS)
                || recipe.has(Ingredient.LOST_NODES);
        for (int spare = (needsSpare ? 1 : 0) + (events.chance(0.15) ? 1 : 0); spare > 0; spare--) {
            cluster.join();
        }
        await("all nodes serve", this::areAllServing);
        var access = new AccessLoad(cluster, recipe, clients);
        if (recipe.has(Ingredient.ACLS)) {
            access.admitApplications(time);
        }
        var load = new EverythingLoad(cluster, recipe, settings, clients);
        load.createTopics();
        Optional<BackupDrill> backups = recipe.has(Ingredient.BACKUPS)
                ? Optional.of(new BackupDrill(time, cluster, recipe, settings.minInsyncReplicas))
                : Optional.empty();
        backups.ifPresent(drill -> drill.createTopics(clients::begin));
        await("the topics exist", clients::areDone);

        var operator = new EverythingOperator(cluster, recipe, clients);
        Optional<RegistryLoad> schemas = recipe.has(Ingredient.SCHEMAS)
                ? Optional.of(new RegistryLoad(time, cluster, recipe))
                : Optional.empty();
        load.start();
        access.start(load.targets().get(0));
        schemas.ifPresent(registry -> registry.start(clients::begin));
        backups.ifPresent(BackupDrill::start);
        operator.plan(settings.minInsyncReplicas);
        disturb(new EverythingFaults(cluster, recipe, operator, files, load::hurry));

        lookAfter(operator);
        new DisputeSettler(cluster).start();
        new LossSettler(cluster).start();
        schemas.ifPresent(RegistryLoad::finish);
        await("the clients are done", clients::areDone);
        if (recipe.has(Ingredient.QUOTAS)) {
            clients.begin(SingleRequest.limitClients(cluster, 0));
        }
        load.endTransactions();
        await("the transactions have ended", clients::areDone);
        backups.ifPresent(BackupDrill::finish);
        awaitHealth();
        if (recipe.has(Ingredient.LONE_FAULTS)) {
            loseOneNodeAtATime(load.targets());
        }
        if (events.chance(0.5) && cluster.living().size() == cluster.size()) {
            restartAll();
            load.endTransactions();
            awaitHealth();
        }
        await("all records are uploaded", load::isUploaded);
        load.beginAudit();
        await("the audit has ended", clients::areDone);
        load.endAudit(time);
        access.audit();
        schemas.ifPresent(RegistryLoad::audit);
        if (backups.isPresent()) {
            backups.orElseThrow().restoreIntoNewCluster(schemas);
        } else if (recipe.has(Ingredient.EXPIRY)) {
            load.expireState(time);
        }
    }

    private void disturb(EverythingFaults faults) {
        var ambushes = new Ambushes(cluster, recipe, faults);
        var late = new LateRequests(events, recipe);
        cluster.network().showWorkTo(ambushes.and(late));
        faults.plan();
        ambushes.plan();
        late.plan();
        recipe.plan(Ingredient.FAULT_RULES, 8, () -> PassingFaultRule.add(cluster, recipe));
        time.pass(recipe.busyMs());
        await("all nodes are back", () -> recipe.isOver() && areAllServing());
        faults.end();
        faultsEndMs = Math.max(events.nowMs(), faults.lastEndMs());
    }

    private void loseOneNodeAtATime(List<Target> targets) {
        var probes = new ProgressProbes(cluster, clients, targets, !recipe.has(Ingredient.JOBS));
        var faults = new LoneFaults(time, cluster, settings, promises, probes);
        // Some faults end by themselves, and what they have begun, such as the end of a session, may come after that.
        time.pass(Math.max(0, faultsEndMs + settings.sessionMs - events.nowMs()));
        awaitHealth();
        faults.run(recipe.focus() == Focus.LONE_FAULTS ? Integer.MAX_VALUE : 1, this::awaitHealth);
        new MistakenBroker(time, cluster).isRefused();
        recipe.arose(Ingredient.LONE_FAULTS);
    }

    /** Makes the audit read what the nodes recover from their disks, and not what they have kept in memory. */
    private void restartAll() {
        var machines = cluster.machines();
        var down = new HashSet<>(machines);
        switch (events.random().nextInt(3)) {
            case 0 -> machines.forEach(machine -> cluster.takeDown(machine, Crash.KILL));
            case 1 -> machines.forEach(machine -> cluster.takeDown(machine, Crash.POWER_LOSS));
            default -> {
                var processes = machines.stream()
                        .map(machine -> machine.node().process())
                        .toList();
                // The end of an earlier disk failure may kill a node meanwhile, and then starts it too.
                down.clear();
                machines.forEach(machine -> machine.stop(() -> {
                    down.add(machine);
                    cluster.takeDown(machine, Crash.POWER_LOSS);
                }));
                await("all nodes have stopped", () -> processes.stream().noneMatch(SimulatedProcess::isAlive));
            }
        }
        machines.stream().filter(down::contains).forEach(SimulatedMachine::start);
        awaitHealth();
    }

    private void awaitHealth() {
        await("the cluster has healed", () -> clients.areDone() && hasHealed());
    }

    private void lookAfter(EverythingOperator operator) {
        events.afterMs(OPERATOR_MS, () -> {
            operator.replaceLostNodes();
            lookAfter(operator);
        });
    }

    private boolean areAllServing() {
        return cluster.living().stream()
                .map(cluster::machine)
                .allMatch(machine -> machine.node().isServing() && !machine.isStopping());
    }

    private boolean hasHealed() {
        return areAllServing()
                && cluster.living().stream().allMatch(id -> !isAbsent(id))
                && ailing().isEmpty()
                && files.areHealed()
                && !cluster.newestImage().moves().isBusy()
                && cluster.newestImage().tiers().all().noneMatch(each -> each.getValue()
                        .isRestoring())
                && cluster.isCommitted();
    }

    /** A job may have unregistered the broker. */
    private boolean isAbsent(int nodeId) {
        var broker = cluster.newestImage().cluster().broker(nodeId);
        return broker != null && !broker.isActive();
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
                    + cluster.newestImage().moves() + ". " + files);
            ailing().forEach((id, partition) -> events.log("end: " + id.topicPartition() + " is " + partition));
            throw e;
        }
    }
}
