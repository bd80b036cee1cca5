package io.barnabas.compat.releases;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.barnabas.compat.cluster.ChildBroker;
import io.barnabas.compat.cluster.Role;
import io.barnabas.compat.faults.Traffic;
import io.barnabas.compat.programs.InThisJvm;
import io.barnabas.compat.programs.Waiting;
import io.barnabas.storage.testing.RoomyFolder;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static io.barnabas.compat.cluster.Role.BROKER;
import static io.barnabas.compat.cluster.Role.CONTROLLER;
import static org.junit.jupiter.api.Assertions.assertEquals;

/**
 * A cluster of a release is upgraded node by node while clients write and read. No node ends by itself, the clients go on
 * in every step, and nothing is lost or doubled. Share and streams groups are refused while a broker of a release
 * without them runs. What {@link ReleasedStates} has created holds in every step, and is finished after the last.
 */
@Timeout(value = 1_800, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
abstract class RollingUpgradeFixture {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final int LAST_LINES = 25;
    private static final Map<String, String> SETTINGS = Map.of(
            "min.insync.replicas", "2",
            "offsets.topic.num.partitions", "4",
            "transaction.state.log.num.partitions", "2",
            "group.initial.rebalance.delay.ms", "0",
            // Nodes of both versions write snapshots of the metadata, and start from them.
            "metadata.log.max.record.bytes.between.snapshots", "4096");

    @TempDir(factory = RoomyFolder.class)
    private Path folder;

    private final Set<Integer> upgraded = new HashSet<>();
    private List<Role> roles;
    private List<ChildBroker> nodes = List.of();
    private Admin admin;
    Traffic traffic;
    Released release;
    ReleasedStates states;
    private int topicsCreated;

    static Stream<Released> releases() {
        return Released.selected().filter(Released::hasClusters);
    }

    @AfterEach
    void stop() {
        if (traffic != null) {
            traffic.close();
        }
        if (admin != null) {
            admin.close(Duration.ZERO);
        }
        if (states != null) {
            states.close();
        }
        nodes.forEach(ChildBroker::close);
    }

    interface Steps {
        void run() throws Exception;
    }

    void run(Released release, List<Role> layout, Steps upgrade) throws Exception {
        InThisJvm.quiet();
        roles = layout;
        this.release = release;
        nodes = ReleasedStates.nodes(release, folder, roles, SETTINGS);
        startAll();
        var servers = brokers().stream().map(id -> node(id).bootstrapServers()).collect(Collectors.joining(","));
        admin = Admin.create(Map.of("bootstrap.servers", servers, "reconnect.backoff.max.ms", 500));
        try {
            awaitHealth("at the start");
            states = new ReleasedStates(
                    release, brokers().stream().map(this::node).toList(), folder);
            states.create(states.commands(release.build()));
            traffic = new Traffic(admin, servers, 3);
            // At full speed, the clients take the cores that the nodes need for their starts.
            traffic.slowDown(Duration.ofMillis(20));
            traffic.awaitProgress("before the upgrade");
            upgrade.run();
            var today = states.commands(Build.in(Build.SOURCES));
            today.succeed("cluster upgrade --yes");
            traffic.awaitProgress("after the feature levels were raised");
            assertEquals(List.of(), traffic.finish());
            states.assertIntact(today);
            states.finish(today);
            survivesARestartOfAll(servers);
        } catch (Exception | AssertionError e) {
            throw new AssertionError(e + endsOfLogs(), e);
        }
    }

    /** The nodes have got their data and metadata partly from old nodes and partly from new ones. */
    private void survivesARestartOfAll(String servers) throws Exception {
        awaitHealth("after the upgrade");
        var before = Contents.records(admin, servers);
        nodes.forEach(ChildBroker::kill);
        startAll();
        awaitHealth("after a restart of all nodes");
        Contents.assertSame(before, Contents.records(admin, servers));
    }

    private void startAll() throws IOException {
        for (var node : nodes) {
            node.launch();
        }
        for (var node : nodes) {
            node.awaitStart();
        }
    }

    void upgrade(int id) throws Exception {
        node(id).install(Build.in(Build.SOURCES).distribution());
        restart(id);
        upgraded.add(id);
        checkNewGroupTypes();
        if (upgraded.size() < nodes.size()) {
            states.assertIntact(states.commands(release.build()));
        }
    }

    private void checkNewGroupTypes() throws InterruptedException {
        var asked =
                brokers().stream().filter(upgraded::contains).map(this::node).toList();
        var old = brokers().stream().filter(id -> !upgraded.contains(id)).toList();
        if (release.hasReleasedStates()) {
            var all = brokers().stream().map(this::node).toList();
            awaitHealth("share and streams groups are still served", () -> NewGroupTypes.areServed(all));
        } else if (old.isEmpty()) {
            awaitHealth("share and streams groups are served", () -> NewGroupTypes.areServed(asked));
        } else {
            awaitHealth(
                    "share and streams groups are refused because of the brokers " + old,
                    () -> NewGroupTypes.areRefused(asked, old));
        }
    }

    void restart(int id) throws Exception {
        restart(id, ChildBroker::stop);
    }

    void restart(int id, Consumer<ChildBroker> end) throws Exception {
        end.accept(node(id));
        if (roles.get(id - 1) != CONTROLLER) {
            traffic.awaitProgress("while node " + id + " is down");
        }
        node(id).start();
        awaitHealth("after the restart of node " + id);
        // Every broker leads one partition of the new topic, so all of them must understand each other.
        createTopicOnAllBrokers();
        awaitHealth("with a new topic after the restart of node " + id);
        traffic.awaitProgress("after the restart of node " + id);
    }

    private void createTopicOnAllBrokers() throws Exception {
        var brokers = brokers();
        var replicas = new HashMap<Integer, List<Integer>>();
        for (int i = 0; i < brokers.size(); i++) {
            replicas.put(
                    i,
                    IntStream.range(i, i + 3)
                            .mapToObj(next -> brokers.get(next % brokers.size()))
                            .toList());
        }
        var topic = new NewTopic("created-" + ++topicsCreated, replicas);
        admin.createTopics(List.of(topic)).all().get();
        awaitHealth(
                "topic " + topic.name() + " is known",
                () -> admin.listTopics().names().get().contains(topic.name()));
        Contents.writeOneRecordToEach(node(brokers.get(0)).bootstrapServers(), topic.name(), replicas.size());
    }

    private void awaitHealth(String when) throws InterruptedException {
        awaitHealth("all nodes are in sync " + when, () -> brokersAreInSync() && votersAreInSync());
    }

    void awaitHealth(String what, Callable<Boolean> condition) throws InterruptedException {
        Waiting.until(what, PATIENCE, () -> {
            for (int id = 1; id <= nodes.size(); id++) {
                if (!node(id).isRunning()) {
                    throw new AssertionError("Node " + id + " has ended before " + what);
                }
            }
            try {
                return condition.call();
            } catch (ExecutionException e) {
                if (e.getCause() instanceof RetriableException) {
                    return false;
                }
                throw e;
            }
        });
    }

    private boolean brokersAreInSync() throws ExecutionException, InterruptedException {
        Set<String> topics = admin.listTopics(new ListTopicsOptions().listInternal(true))
                .names()
                .get();
        // The new replicas of an interrupted balance are throttled.
        var moves = admin.listPartitionReassignments().reassignments().get();
        for (var topic : admin.describeTopics(topics).allTopicNames().get().values()) {
            for (var partition : topic.partitions()) {
                var move = moves.get(new TopicPartition(topic.name(), partition.partition()));
                var due = partition.replicas().stream()
                        .filter(replica ->
                                move == null || !move.addingReplicas().contains(replica.id()))
                        .toList();
                if (!partition.isr().containsAll(due)) {
                    return false;
                }
            }
        }
        return admin.describeCluster().nodes().get().size() == brokers().size();
    }

    private boolean votersAreInSync() throws ExecutionException, InterruptedException {
        var quorum = admin.describeMetadataQuorum().quorumInfo().get();
        return quorum.voters().stream().allMatch(voter -> voter.logEndOffset() >= quorum.highWatermark());
    }

    List<Integer> controllersWithTheActiveOneLast() throws ExecutionException, InterruptedException {
        int active = admin.describeMetadataQuorum().quorumInfo().get().leaderId();
        var controllers = new ArrayList<>(idsExcept(BROKER));
        controllers.sort(Comparator.comparing(id -> id == active));
        return controllers;
    }

    private List<Integer> brokers() {
        return idsExcept(CONTROLLER);
    }

    private List<Integer> idsExcept(Role role) {
        return IntStream.rangeClosed(1, roles.size())
                .filter(id -> roles.get(id - 1) != role)
                .boxed()
                .toList();
    }

    ChildBroker node(int id) {
        return nodes.get(id - 1);
    }

    private String endsOfLogs() throws IOException {
        var text = new StringBuilder();
        for (int id = 1; id <= nodes.size(); id++) {
            var lines = Files.readAllLines(node(id).output());
            text.append("\n--- node ").append(id).append(" ---\n");
            text.append(String.join("\n", lines.subList(Math.max(0, lines.size() - LAST_LINES), lines.size())));
        }
        return text.toString();
    }
}
