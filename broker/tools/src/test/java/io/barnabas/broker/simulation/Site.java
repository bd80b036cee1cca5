package io.barnabas.broker.simulation;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;

import io.barnabas.broker.partition.Partition;
import io.barnabas.broker.simulation.checkers.DestroyedRecords;
import io.barnabas.broker.simulation.machines.ClientConnection;
import io.barnabas.broker.simulation.machines.Crash;
import io.barnabas.broker.simulation.machines.EventQueue;
import io.barnabas.broker.simulation.machines.SimulatedCluster;
import io.barnabas.broker.simulation.machines.SimulatedMachine;
import io.barnabas.broker.simulation.machines.SimulatedNetwork;
import io.barnabas.broker.simulation.machines.SimulatedStore;
import io.barnabas.broker.simulation.machines.SimulatedTime;
import io.barnabas.metadata.image.MirroredTopic;
import io.barnabas.metadata.image.PartitionImage;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicIdPartition;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.message.AddPartitionsToTxnResponse;
import io.barnabas.protocol.message.AlterPartitionReassignmentsRequest;
import io.barnabas.protocol.message.AlterPartitionReassignmentsRequest.ReassignablePartition;
import io.barnabas.protocol.message.AlterPartitionReassignmentsRequest.ReassignableTopic;
import io.barnabas.protocol.message.CreatePartitionsRequest;
import io.barnabas.protocol.message.CreatePartitionsRequest.CreatePartitionsTopic;
import io.barnabas.protocol.message.CreateTopicsRequest;
import io.barnabas.protocol.message.CreateTopicsRequest.CreatableReplicaAssignment;
import io.barnabas.protocol.message.CreateTopicsRequest.CreatableTopic;
import io.barnabas.protocol.message.CreateTopicsRequest.CreatableTopicConfig;
import io.barnabas.protocol.message.DeleteRecordsRequest;
import io.barnabas.protocol.message.DeleteRecordsRequest.DeleteRecordsPartition;
import io.barnabas.protocol.message.DeleteRecordsRequest.DeleteRecordsTopic;
import io.barnabas.protocol.message.DeleteTopicsRequest;
import io.barnabas.protocol.message.ElectLeadersRequest;
import io.barnabas.protocol.message.FindCoordinatorRequest;
import io.barnabas.protocol.mirror.MirrorTopicState;
import io.barnabas.protocol.wire.ApiMessage;
import io.barnabas.storage.log.PartitionLog;

import static org.junit.jupiter.api.Assertions.assertTrue;

/** One of the clusters of a migration, as its clients and its administrator use it. */
@SuppressWarnings("TypeParameterUnusedInFormals") // The request decides the type of the response.
public final class Site {
    private static final long MAX_BACKOFF_MS = 300;
    private static final int TIMEOUT_MS = 30_000;
    private static final Map<String, String> SETTINGS = Map.of(
            "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "allow.everyone.if.no.acl.found", "true",
            "offsets.topic.num.partitions", "1",
            "transaction.state.log.num.partitions", "1",
            "transaction.abort.timed.out.transaction.cleanup.interval.ms", "1000",
            // A copy inherits this from its source, also from one with a single node.
            "min.insync.replicas", "2",
            "num.replica.fetchers", "1");

    public final SimulatedCluster cluster;
    private final Optional<String> user;
    private final Map<String, Site> ofUsers = new HashMap<>();
    private final boolean isDurable;
    private final SimulatedTime time;
    private final EventQueue events;
    private final Map<Integer, ArrayDeque<ClientConnection>> idle = new HashMap<>();
    private final Map<TopicIdPartition, PartitionImage> rumours = new HashMap<>();

    /** Starts the nodes. */
    Site(SimulatedTime time, String name, int size, boolean isDurable) {
        this(time, name, size, isDurable, Map.of());
    }

    /** The same, with other settings. */
    Site(SimulatedTime time, String name, int size, boolean isDurable, Map<String, String> overrides) {
        this(time, new SimulatedNetwork(time.events(), name), size, isDurable, overrides);
    }

    Site(SimulatedTime time, SimulatedNetwork network, int size, boolean isDurable, Map<String, String> overrides) {
        user = Optional.empty();
        this.isDurable = isDurable;
        this.time = time;
        events = time.events();
        var settings = new HashMap<>(SETTINGS);
        settings.put("default.replication.factor", Integer.toString(size));
        // One of two nodes cannot drop the other from the in-sync replicas, and must still end a transaction.
        settings.put("transaction.state.log.replication.factor", size == 3 ? "3" : "1");
        settings.putAll(overrides);
        if (settings.containsKey("remote.store.url")) {
            network.reach(new SimulatedStore(events));
        }
        cluster = new SimulatedCluster(network, size, isDurable, Math.min(2, size), settings);
        time.drive(cluster);
    }

    private Site(Site anonymous, String user) {
        this.user = Optional.of(user);
        cluster = anonymous.cluster;
        isDurable = anonymous.isDurable;
        time = anonymous.time;
        events = anonymous.events;
    }

    /** The same cluster, through the connections of a user. */
    public Site as(String name) {
        return ofUsers.computeIfAbsent(name, first -> new Site(this, name));
    }

    /** Null unless the nodes have one. */
    public SimulatedStore store() {
        return cluster.network().store();
    }

    /** Those that run or will return. */
    public List<SimulatedMachine> machines() {
        return cluster.living().stream().map(cluster::machine).toList();
    }

    public int anyNode() {
        var living = cluster.living();
        return living.get((int) events.between(1, living.size()) - 1);
    }

    /** Crashes a node, which starts again soon. Does nothing if that could lose committed records. */
    void crash(int nodeId, Crash crash) {
        cluster.crash(cluster.machine(nodeId), crash, isDurable);
    }

    /** Waits until all nodes serve, and all replicas have all records. */
    void awaitRest() {
        time.poll(
                this + " is at rest",
                () -> machines().stream().allMatch(this::isActive) && cluster.isHealthy() && cluster.isCommitted());
    }

    /** Waits until all nodes serve, and all replicas are in sync. Producers may go on writing. */
    void awaitHealth() {
        time.poll(
                this + " is healthy",
                () -> machines().stream().allMatch(this::isActive) && cluster.isHealthy() && isRepaired());
    }

    /** Whether no replica is on a machine that is lost for good. */
    boolean isRepaired() {
        return DestroyedRecords.partitions(cluster.newestImage()).values().stream()
                .allMatch(partition -> cluster.living().containsAll(partition.replicas()));
    }

    /** Whether the leader has some records only in the object store. */
    boolean needsStore(TopicPartition place) {
        return leaderLog(place)
                .map(PartitionLog::view)
                .filter(view -> view.localStartOffset() > view.logStartOffset())
                .isPresent();
    }

    /** Waits until each node that serves has reached the current metadata offset. */
    public void awaitMetadata() {
        long newest = cluster.newestImage().index();
        time.poll(this + " has spread its metadata", () -> machines().stream()
                .map(SimulatedMachine::node)
                .allMatch(node -> !node.isServing() || node.image().index() >= newest));
    }

    private boolean isActive(SimulatedMachine machine) {
        var node = machine.node();
        return node.isServing()
                && !machine.isStopping()
                && !node.process().isPaused()
                && node.image().index() == cluster.newestImage().index()
                && node.image().cluster().isActive(machine.nodeId());
    }

    List<TopicPartition> places(String topic) {
        return IntStream.range(0, cluster.partitionCount(topic))
                .mapToObj(index -> new TopicPartition(topic, index))
                .toList();
    }

    public PartitionImage partition(TopicPartition place) {
        return cluster.newestImage().topics().byName(place.topic()).partition(place.partition());
    }

    /**
     * The leader as some node knows it, which may be out of date; any node if none is known. Like real clients, this
     * never goes back to an earlier epoch: a former leader would refuse the next sequence number.
     */
    public int rumouredLeader(TopicPartition place) {
        var topic = cluster.machine(anyNode()).node().image().topics().byName(place.topic());
        if (topic == null || place.partition() >= topic.partitionCount()) {
            return anyNode();
        }
        var id = new TopicIdPartition(topic.id(), place.topic(), place.partition());
        var said = topic.partition(place.partition());
        if (said.leader() >= 0) {
            rumours.merge(id, said, (known, now) -> now.leaderEpoch() > known.leaderEpoch() ? now : known);
        }
        return rumours.containsKey(id) ? rumours.get(id).leader() : anyNode();
    }

    /** Empty if the node is down, or has no replica of the topic that has this name now. */
    public Optional<PartitionLog> log(int nodeId, TopicPartition place) {
        return Optional.of(nodeId)
                .filter(id -> id > 0 && cluster.machine(id).node().isServing())
                .map(id -> cluster.machine(id).node().partition(place))
                .map(Partition::log)
                .filter(log -> log.topicId().equals(cluster.topicId(place.topic())));
    }

    public Optional<PartitionLog> leaderLog(TopicPartition place) {
        return log(partition(place).leader(), place);
    }

    /** -1 while there is no leader. */
    public long highWatermark(TopicPartition place) {
        return leaderLog(place).map(log -> log.view().highWatermark()).orElse(-1L);
    }

    /** Null if the topic is not part of a mirror. */
    public MirroredTopic mirrored(String topic) {
        return cluster.newestImage().mirror().topic(topic);
    }

    public boolean has(String topic, MirrorTopicState state) {
        return mirrored(topic) != null && mirrored(topic).state() == state;
    }

    /** Sends a request once. The callback gets null if there is no response. */
    public <R extends ApiMessage> void send(int nodeId, ApiMessage request, int version, Consumer<R> done) {
        var pool = idle.computeIfAbsent(nodeId, first -> new ArrayDeque<>());
        pool.removeIf(connection -> !connection.isOpen());
        var connection = pool.isEmpty() ? connect(nodeId) : pool.pop();
        if (connection == null) {
            events.afterMs(1, () -> done.accept(null));
            return;
        }
        connection.<R>send(request, version, (response, failure) -> {
            pool.push(connection);
            done.accept(response);
        });
    }

    private ClientConnection connect(int nodeId) {
        var connection = cluster.connect(nodeId);
        if (connection != null) {
            user.ifPresent(connection::logIn);
        }
        return connection;
    }

    /** Sends a request until its response has no error. An error that cannot pass fails the test. */
    public <R extends ApiMessage> void insist(IntSupplier node, ApiMessage request, int version, Consumer<R> done) {
        this.<R>send(node.getAsInt(), request, version, response -> {
            var error = errorOf(response);
            if (error == ErrorCode.NONE || error == ErrorCode.TOPIC_ALREADY_EXISTS) {
                done.accept(response);
            } else {
                assertTrue(passes(error), () -> this + " answers " + response + " to " + request);
                later(() -> insist(node, request, version, done));
            }
        });
    }

    /** Like {@link #insist}, and waits for the response. */
    public <R extends ApiMessage> R ask(IntSupplier node, ApiMessage request, int version) {
        return time.<R>result(
                this + " answers " + request.getClass().getSimpleName(), done -> insist(node, request, version, done));
    }

    /** The same, for any node. */
    public <R extends ApiMessage> R ask(ApiMessage request, int version) {
        return ask(this::anyNode, request, version);
    }

    public void later(Runnable attempt) {
        events.afterMs(events.between(1, MAX_BACKOFF_MS), attempt);
    }

    /** The first error in a response; NETWORK_EXCEPTION if there is no response. */
    public static ErrorCode errorOf(ApiMessage response) {
        if (response == null) {
            return ErrorCode.NETWORK_EXCEPTION;
        }
        var errors = new ArrayList<ErrorCode>();
        response.errorCodes(code -> errors.add(ErrorCode.of((short) code)));
        // Its field has another name, so errorCodes leaves it out.
        if (response instanceof AddPartitionsToTxnResponse added) {
            added.resultsByTopicV3AndBelow().stream()
                    .flatMap(topic -> topic.resultsByPartition().stream())
                    .forEach(result -> errors.add(ErrorCode.of(result.partitionErrorCode())));
        }
        return errors.stream()
                .filter(error -> error != ErrorCode.NONE)
                .findFirst()
                .orElse(ErrorCode.NONE);
    }

    public static boolean passes(ErrorCode error) {
        return switch (error) {
            case NETWORK_EXCEPTION,
                    REQUEST_TIMED_OUT,
                    NOT_CONTROLLER,
                    NOT_LEADER_OR_FOLLOWER,
                    LEADER_NOT_AVAILABLE,
                    UNKNOWN_TOPIC_OR_PARTITION,
                    NOT_ENOUGH_REPLICAS,
                    NOT_ENOUGH_REPLICAS_AFTER_APPEND,
                    NOT_COORDINATOR,
                    COORDINATOR_NOT_AVAILABLE,
                    COORDINATOR_LOAD_IN_PROGRESS,
                    CONCURRENT_TRANSACTIONS -> true;
            default -> false;
        };
    }

    /** The node that leads the one partition of an internal topic, which FindCoordinator creates. */
    public IntSupplier coordinator(boolean ofTransactions) {
        var topic = ofTransactions ? "__transaction_state" : "__consumer_offsets";
        if (!cluster.has(topic)) {
            ask(new FindCoordinatorRequest().key("any").keyType((byte) (ofTransactions ? 1 : 0)), 3);
        }
        return () -> rumouredLeader(new TopicPartition(topic, 0));
    }

    /** Creates a topic with a replica on each node. */
    List<TopicPartition> createTopic(String name, int partitions, Map<String, String> configs) {
        return create(new CreatableTopic().name(name).numPartitions(partitions), configs);
    }

    /** Creates a topic with these replicas for each partition. */
    List<TopicPartition> createTopic(String name, List<List<Integer>> replicas, Map<String, String> configs) {
        var topic = new CreatableTopic().name(name).numPartitions(-1);
        replicas.forEach(ids -> topic.assignments()
                .add(new CreatableReplicaAssignment()
                        .partitionIndex(topic.assignments().size())
                        .brokerIds(ids)));
        return create(topic, configs);
    }

    private List<TopicPartition> create(CreatableTopic topic, Map<String, String> configs) {
        new TreeMap<>(configs).forEach((key, value) -> topic.configs()
                .add(new CreatableTopicConfig().name(key).value(value)));
        ask(new CreateTopicsRequest().timeoutMs(TIMEOUT_MS).topics(List.of(topic.replicationFactor((short) -1))), 7);
        time.await("the topic exists", () -> cluster.has(topic.name()));
        return places(topic.name());
    }

    void deleteTopic(String name) {
        ask(new DeleteTopicsRequest().timeoutMs(TIMEOUT_MS).topicNames(List.of(name)), 5);
    }

    void addPartition(String name) {
        var topic = new CreatePartitionsTopic()
                .name(name)
                .count(cluster.partitionCount(name) + 1)
                .assignments(null);
        ask(new CreatePartitionsRequest().timeoutMs(TIMEOUT_MS).topics(List.of(topic)), 3);
    }

    void deleteRecords(TopicPartition place, long before) {
        var partition =
                new DeleteRecordsPartition().partitionIndex(place.partition()).offset(before);
        var topic = new DeleteRecordsTopic().name(place.topic()).partitions(List.of(partition));
        ask(
                () -> rumouredLeader(place),
                new DeleteRecordsRequest().timeoutMs(TIMEOUT_MS).topics(List.of(topic)),
                2);
    }

    /** Makes the next replica the leader, in a new epoch. */
    void rotateLeader(TopicPartition place) {
        var replicas = new ArrayList<>(partition(place).replicas());
        Collections.rotate(replicas, -1);
        var order =
                new ReassignablePartition().partitionIndex(place.partition()).replicas(replicas);
        var topic = new ReassignableTopic().name(place.topic()).partitions(List.of(order));
        ask(new AlterPartitionReassignmentsRequest().timeoutMs(TIMEOUT_MS).topics(List.of(topic)), 1);
        var chosen =
                new ElectLeadersRequest.TopicPartitions().topic(place.topic()).partitions(List.of(place.partition()));
        var election = new ElectLeadersRequest().timeoutMs(TIMEOUT_MS).topicPartitions(List.of(chosen));
        time.<ApiMessage>result("the election ends", done -> send(anyNode(), election, 2, done));
    }

    @Override
    public String toString() {
        return "the " + cluster.network().clusterId();
    }
}
