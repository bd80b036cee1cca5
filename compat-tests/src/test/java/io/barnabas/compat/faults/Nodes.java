package io.barnabas.compat.faults;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.barnabas.compat.cluster.Product;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;

/** Three nodes with replicated topics, and the operations of an operator. */
final class Nodes implements AutoCloseable {
    static final int COUNT = 3;
    private static final int COORDINATOR_PARTITIONS = 12;

    /** Short timeouts, so that a fault of a few seconds has all its effects. */
    private static final Map<String, String> SETTINGS = Map.ofEntries(
            Map.entry("default.replication.factor", "3"),
            Map.entry("min.insync.replicas", "2"),
            Map.entry("offsets.topic.replication.factor", "3"),
            Map.entry("offsets.topic.num.partitions", Integer.toString(COORDINATOR_PARTITIONS)),
            Map.entry("transaction.state.log.replication.factor", "3"),
            Map.entry("transaction.state.log.min.isr", "2"),
            Map.entry("transaction.state.log.num.partitions", Integer.toString(COORDINATOR_PARTITIONS)),
            Map.entry("share.coordinator.state.topic.replication.factor", "3"),
            Map.entry("share.coordinator.state.topic.min.isr", "2"),
            Map.entry("share.coordinator.state.topic.num.partitions", "3"),
            Map.entry("group.share.min.record.lock.duration.ms", Long.toString(ShareReaders.LOCK.toMillis())),
            Map.entry("group.share.record.lock.duration.ms", Long.toString(ShareReaders.LOCK.toMillis())),
            Map.entry("group.share.delivery.count.limit", "10"),
            Map.entry("group.share.min.heartbeat.interval.ms", "500"),
            Map.entry("group.share.heartbeat.interval.ms", "500"),
            Map.entry("group.initial.rebalance.delay.ms", "0"),
            Map.entry("broker.session.timeout.ms", "3000"),
            Map.entry("broker.heartbeat.interval.ms", "500"),
            Map.entry("replica.lag.time.max.ms", "3000"),
            Map.entry("log.segment.delete.delay.ms", "1000"));

    private final List<Node> nodes = new ArrayList<>();
    private final Setup setup;
    private final Security security;
    private final Admin admin;

    Nodes(Product product, Path home, Setup setup, Security security) throws Exception {
        this.security = security;
        this.setup = setup;
        var settings = new HashMap<>(SETTINGS);
        settings.putAll(setup.settings());
        for (int id = 1; id <= COUNT; id++) {
            nodes.add(new Node(product, id, COUNT, home.resolve("node-" + id), settings, security));
            if (setup == Setup.PROXIES) {
                node(id).addProxies();
            } else if (setup == Setup.HANGING_DISKS) {
                node(id).installDiskSwitch();
            } else if (setup == Setup.SETTABLE_CLOCKS) {
                node(id).installClockSwitch();
            }
        }
        HostsFile.ofClients().write(nodes);
        for (var node : nodes) {
            node.meet(nodes);
            node.hosts().write(nodes);
            node.start();
        }
        var operator = entrance().of(Security.User.OPERATOR);
        operator.put("default.api.timeout.ms", 20_000);
        admin = Admin.create(operator);
        await(
                "all brokers",
                Duration.ofSeconds(60),
                () -> admin.describeCluster().nodes().get().size() == COUNT
                        ? Optional.empty()
                        : Optional.of("missing"));
        security.admitClients(admin);
    }

    Setup setup() {
        return setup;
    }

    /** The operator's client. */
    Admin admin() {
        return admin;
    }

    Entrance entrance() {
        return new Entrance(nodes.stream().map(Node::address).collect(Collectors.joining(",")), security);
    }

    /**
     * Waits until every node has a topic, and thereby the users and ACLs that were created before it. As in Kafka, a
     * client that may not create topics fails at a broker that does not know its topic yet.
     */
    private void awaitEverywhere(String topic) throws Exception {
        for (var node : nodes) {
            await(topic + " on " + node, Duration.ofSeconds(60), () -> {
                try (var probe = Probe.connect(node, Node.PORT).orElse(null)) {
                    boolean knows = probe != null
                            && probe.partitions().stream()
                                    .anyMatch(known -> known.topic().equals(topic));
                    return knows ? Optional.empty() : Optional.of("missing");
                }
            });
        }
    }

    List<Node> all() {
        return nodes;
    }

    Node node(int id) {
        return nodes.get(id - 1);
    }

    int controller() throws Exception {
        return quorum().leaderId();
    }

    QuorumInfo quorum() throws Exception {
        return admin.describeMetadataQuorum().quorumInfo().get();
    }

    void create(String topic, int partitions, List<Integer> replicas) throws Exception {
        var assignment = Stream.iterate(0, i -> i + 1)
                .limit(partitions)
                .collect(Collectors.toMap(partition -> partition, partition -> replicas));
        create(new NewTopic(topic, assignment));
    }

    void create(NewTopic topic) throws Exception {
        admin.createTopics(List.of(topic)).all().get(30, TimeUnit.SECONDS);
        awaitEverywhere(topic.name());
    }

    void delete(Collection<String> topics) throws Exception {
        admin.deleteTopics(topics).all().get(30, TimeUnit.SECONDS);
    }

    void configureGroup(String group, String key, String value) throws Exception {
        configure(new ConfigResource(ConfigResource.Type.GROUP, group), key, value);
    }

    void configureBrokers(String key, String value) throws Exception {
        configure(new ConfigResource(ConfigResource.Type.BROKER, ""), key, value);
    }

    private void configure(ConfigResource resource, String key, String value) throws Exception {
        var change = new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(Map.of(resource, List.of(change))).all().get(30, TimeUnit.SECONDS);
    }

    /** The lag of a share group in each of its partitions; −1 where it is unknown. */
    List<Long> shareLags(String group) throws Exception {
        return admin
                .listShareGroupOffsets(Map.of(group, new ListShareGroupOffsetsSpec()))
                .partitionsToOffsetInfo(group)
                .get(20, TimeUnit.SECONDS)
                .values()
                .stream()
                .map(offsets -> offsets == null ? -1L : offsets.lag().orElse(-1L))
                .toList();
    }

    void electPreferredLeaders() throws Exception {
        admin.electLeaders(ElectionType.PREFERRED, null).partitions().get(30, TimeUnit.SECONDS);
    }

    /** Returns a name whose coordinator is on one of these nodes. */
    String nameCoordinatedBy(Collection<Integer> wanted, String topic, String prefix) throws Exception {
        var leaders = describe(List.of(topic)).get(topic).partitions().stream()
                .map(partition ->
                        partition.leader() == null ? -1 : partition.leader().id())
                .toList();
        for (int i = 0; i < 1_000; i++) {
            var name = prefix + "-" + i;
            if (wanted.contains(leaders.get((name.hashCode() & Integer.MAX_VALUE) % COORDINATOR_PARTITIONS))) {
                return name;
            }
        }
        throw new IllegalStateException("None of the nodes " + wanted + " leads a partition of " + topic);
    }

    Map<String, TopicDescription> describe(Collection<String> topics) throws Exception {
        return admin.describeTopics(topics).allTopicNames().get(20, TimeUnit.SECONDS);
    }

    /** Also the internal topics. */
    private Collection<TopicDescription> describeAll() throws Exception {
        var topics = admin.listTopics(new ListTopicsOptions().listInternal(true));
        return describe(topics.names().get(20, TimeUnit.SECONDS)).values();
    }

    /** Also those of the internal topics. */
    Map<TopicPartition, TopicPartitionInfo> partitions() throws Exception {
        var partitions = new HashMap<TopicPartition, TopicPartitionInfo>();
        for (var topic : describeAll()) {
            topic.partitions()
                    .forEach(each -> partitions.put(new TopicPartition(topic.name(), each.partition()), each));
        }
        return partitions;
    }

    /** Lets the next replica of each partition lead. After three calls, the assignments are as before. */
    void rotateLeaders() throws Exception {
        var moves = new HashMap<TopicPartition, Optional<NewPartitionReassignment>>();
        partitions().forEach((partition, state) -> {
            var replicas = new ArrayList<Integer>();
            state.replicas().forEach(replica -> replicas.add(replica.id()));
            Collections.rotate(replicas, -1);
            moves.put(partition, Optional.of(new NewPartitionReassignment(replicas)));
        });
        admin.alterPartitionReassignments(moves).all().get(30, TimeUnit.SECONDS);
        for (var node : nodes) {
            await("the new leaders on " + node, Scene.RECOVERY, () -> {
                electPreferredLeaders();
                try (var probe = Probe.of(node)) {
                    return probe.partitions().stream()
                            .filter(known -> !known.leaderId.equals(moves.get(known.topicPartition)
                                    .map(move -> move.targetReplicas().get(0))))
                            .findFirst()
                            .map(Object::toString);
                }
            });
        }
    }

    /** Waits until every replica of every topic is in sync. */
    void awaitInSync(Duration patience) throws Exception {
        await("all replicas to be in sync", patience, () -> {
            var lagging = describeAll().stream()
                    .flatMap(topic -> topic.partitions().stream()
                            .filter(partition -> !isWhole(partition))
                            .map(partition -> topic.name() + "-" + partition.partition() + " leader "
                                    + (partition.leader() == null
                                            ? "none"
                                            : partition.leader().idString())
                                    + " in sync "
                                    + partition.isr().stream()
                                            .map(org.apache.kafka.common.Node::idString)
                                            .toList()))
                    .toList();
            return lagging.isEmpty()
                    ? Optional.empty()
                    : Optional.of(lagging.size() + ": " + lagging.subList(0, Math.min(4, lagging.size())));
        });
    }

    private static boolean isWhole(TopicPartitionInfo partition) {
        return partition.leader() != null
                && !partition.leader().isEmpty()
                && partition.isr().size() == partition.replicas().size();
    }

    /** @param missing what the condition still lacks; empty when it is met */
    static void await(String what, Duration patience, Callable<Optional<String>> missing) throws Exception {
        long deadline = System.nanoTime() + patience.toNanos();
        while (true) {
            String state;
            try {
                var now = missing.call();
                if (now.isEmpty()) {
                    return;
                }
                state = now.get();
            } catch (ExecutionException | TimeoutException e) {
                state = e.toString();
            }
            if (System.nanoTime() > deadline) {
                throw new IOException("Waited " + patience.toSeconds() + " s in vain for " + what + ": " + state);
            }
            TimeUnit.MILLISECONDS.sleep(100);
        }
    }

    /**
     * Finds replicas whose files stay different. Precondition: nobody writes. A node that was cut off may have told
     * {@link #awaitInSync} of old in-sync replicas, so this waits a while for equal files.
     */
    List<String> differingReplicas(String topic, int partitions) throws Exception {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
        var differing = compareReplicas(topic, partitions);
        while (!differing.isEmpty() && System.nanoTime() < deadline) {
            TimeUnit.MILLISECONDS.sleep(100);
            differing = compareReplicas(topic, partitions);
        }
        return differing;
    }

    private List<String> compareReplicas(String topic, int partitions) throws IOException {
        var found = new ArrayList<String>();
        for (int partition = 0; partition < partitions; partition++) {
            byte[] first = null;
            for (var node : nodes) {
                var records = records(node, new TopicPartition(topic, partition));
                if (first != null && !Arrays.equals(first, records)) {
                    found.add(topic + "-" + partition + " on node 1 with " + first.length + " bytes and on node "
                            + node.id() + " with " + records.length + ", different from byte "
                            + Arrays.mismatch(first, records));
                }
                first = first == null ? records : first;
            }
        }
        return found;
    }

    private static byte[] records(Node node, TopicPartition partition) throws IOException {
        var bytes = new ByteArrayOutputStream();
        for (var file : ReplicaFiles.of(node, partition).files(".log")) {
            bytes.write(Files.readAllBytes(file));
        }
        return bytes.toByteArray();
    }

    @Override
    public void close() throws IOException {
        admin.close(Duration.ofSeconds(1));
        for (var node : nodes) {
            node.close();
        }
    }
}
