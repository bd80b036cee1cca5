package io.barnabas.broker.simulation;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

import io.barnabas.broker.partition.Partition;
import io.barnabas.broker.simulation.checkers.UnexpectedFailures;
import io.barnabas.broker.simulation.clients.Target;
import io.barnabas.broker.simulation.machines.Crash;
import io.barnabas.broker.simulation.machines.EventQueue;
import io.barnabas.broker.simulation.machines.SimulatedCluster;
import io.barnabas.broker.simulation.machines.SimulatedMachine;
import io.barnabas.broker.simulation.machines.SimulatedNetwork;
import io.barnabas.metadata.image.BrokerImage;
import io.barnabas.metadata.image.PartitionImage;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.AlterPartitionReassignmentsRequest;
import io.barnabas.protocol.message.AlterPartitionReassignmentsResponse;
import io.barnabas.protocol.message.CreateTopicsRequest;
import io.barnabas.protocol.message.CreateTopicsResponse;
import io.barnabas.protocol.message.DeleteRecordsRequest;
import io.barnabas.protocol.message.DeleteRecordsResponse;
import io.barnabas.protocol.message.DeleteTopicsRequest;
import io.barnabas.protocol.message.DeleteTopicsResponse;
import io.barnabas.protocol.message.ElectLeadersRequest;
import io.barnabas.protocol.message.ElectLeadersResponse;
import io.barnabas.protocol.message.FetchRequest;
import io.barnabas.protocol.message.FetchResponse;
import io.barnabas.protocol.message.FindCoordinatorRequest;
import io.barnabas.protocol.message.FindCoordinatorResponse;
import io.barnabas.protocol.message.MetadataRequest;
import io.barnabas.protocol.message.MetadataResponse;
import io.barnabas.protocol.message.OffsetCommitRequest;
import io.barnabas.protocol.message.OffsetCommitResponse;
import io.barnabas.protocol.message.OffsetFetchRequest;
import io.barnabas.protocol.message.OffsetFetchResponse;
import io.barnabas.protocol.message.ProduceResponse;
import io.barnabas.protocol.record.RecordBatches;
import io.barnabas.protocol.wire.ApiMessage;
import io.barnabas.storage.file.SimulatedDisk;
import io.barnabas.storage.log.ReadIsolation;

/**
 * A simulated cluster of three nodes that a test drives step by step. Most methods run the simulation until something
 * has happened, and fail if that takes too long. The topic "topic" has one partition.
 */
final class ScriptedCluster implements AutoCloseable {
    static final int ACKS_ALL = -1;
    static final int ACKS_LEADER = 1;

    static final String TOPIC = "topic";
    private static final int ANY_EPOCH = -1;
    private static final long PATIENCE_NS = TimeUnit.SECONDS.toNanos(60);

    private final UnexpectedFailures failures = new UnexpectedFailures(true);
    private final EventQueue events;
    private final SimulatedCluster cluster;

    /** Starts the nodes 1, 2 and 3. */
    ScriptedCluster(long seed, int minInsyncReplicas) {
        this(seed, minInsyncReplicas, Map.of());
    }

    ScriptedCluster(long seed, int minInsyncReplicas, Map<String, String> settings) {
        this(new SimulatedNetwork(new EventQueue(seed)), minInsyncReplicas, settings);
    }

    ScriptedCluster(SimulatedNetwork network, int minInsyncReplicas, Map<String, String> settings) {
        events = network.events();
        cluster = new SimulatedCluster(network, 3, false, minInsyncReplicas, settings);
        await("all nodes serve clients", () -> isServing(1) && isServing(2) && isServing(3));
    }

    SimulatedCluster cluster() {
        return cluster;
    }

    SimulatedMachine node(int id) {
        return cluster.machine(id);
    }

    boolean isServing(int nodeId) {
        return node(nodeId).node().isServing();
    }

    void await(String what, BooleanSupplier condition) {
        long deadlineNs = events.nanoTime() + PATIENCE_NS;
        while (!condition.getAsBoolean()) {
            if (!cluster.runNext(deadlineNs)) {
                throw new AssertionError("It never happened that " + what + ". " + this + "\n" + events.history());
            }
            failures.check();
        }
    }

    void pass(long ms) {
        long endNs = events.nanoTime() + TimeUnit.MILLISECONDS.toNanos(ms);
        while (cluster.runNext(endNs)) {
            failures.check();
        }
    }

    SimulatedNetwork network() {
        return cluster.network();
    }

    /** Cuts the network between two nodes in both directions. */
    void separate(int one, int other) {
        network().cut(one, other);
        network().cut(other, one);
    }

    /** Shuts a node down cleanly, and leaves it down. */
    void stop(int nodeId) {
        node(nodeId).stop(() -> {});
        await("node " + nodeId + " has stopped", () -> !node(nodeId).isUp());
    }

    /** Cuts the power of a node. Its disk is left like this copy, and not by chance. */
    void losePower(int nodeId, SimulatedDisk left) {
        node(nodeId).crash(Crash.POWER_LOSS);
        node(nodeId).restoreFiles(left);
    }

    /** Starts a node that is down, and waits until it serves clients. */
    void bringBack(int nodeId) {
        node(nodeId).start();
        await("node " + nodeId + " is back", () -> isServing(nodeId));
    }

    /** Sends a request to a node. The stage fails if the connection ends before the response arrives. */
    <R extends ApiMessage> CompletableFuture<R> send(int nodeId, ApiMessage request, int version) {
        var answer = new CompletableFuture<R>();
        var connection = cluster.connect(nodeId);
        if (connection == null) {
            throw new AssertionError("Node " + nodeId + " refuses connections");
        }
        connection.<R>send(request, version, (response, failure) -> {
            if (failure == null) {
                answer.complete(response);
            } else {
                answer.completeExceptionally(failure);
            }
        });
        return answer;
    }

    <R extends ApiMessage> R call(int nodeId, ApiMessage request, int version) {
        CompletableFuture<R> answer = send(nodeId, request, version);
        await("node " + nodeId + " answers", answer::isDone);
        return answer.join();
    }

    /**
     * Creates the topic. The first replica is the leader. The request is sent to the last replica whose node is
     * running.
     */
    void createTopic(Integer... replicas) {
        int asked = Stream.of(replicas)
                .filter(this::isServing)
                .reduce((one, next) -> next)
                .orElseThrow();
        var topic = new CreateTopicsRequest.CreatableTopic()
                .name(TOPIC)
                .numPartitions(-1)
                .replicationFactor((short) -1);
        topic.assignments()
                .add(new CreateTopicsRequest.CreatableReplicaAssignment()
                        .partitionIndex(0)
                        .brokerIds(Arrays.asList(replicas)));
        var request = new CreateTopicsRequest().timeoutMs(30_000);
        request.topics().add(topic);
        CreateTopicsResponse response = call(asked, request, 7);
        if (response.topics().get(0).errorCode() != ErrorCode.NONE.code()) {
            throw new AssertionError(response.topics().get(0).errorMessage());
        }
        for (int replica : replicas) {
            if (isServing(replica)) {
                await("node " + replica + " has its replica", () -> replica(replica) != null);
            }
        }
    }

    /** Asks a node once for a topic with one partition, whose three replicas the controller places. */
    ErrorCode createOnAllNodes(int nodeId, String name) {
        var request = new CreateTopicsRequest().timeoutMs(30_000);
        request.topics()
                .add(new CreateTopicsRequest.CreatableTopic()
                        .name(name)
                        .numPartitions(1)
                        .replicationFactor((short) 3));
        CreateTopicsResponse response = call(nodeId, request, 7);
        return ErrorCode.of(response.topics().get(0).errorCode());
    }

    void deleteTopic(int nodeId) {
        var request = new DeleteTopicsRequest().timeoutMs(30_000);
        request.topicNames().add(TOPIC);
        this.<DeleteTopicsResponse>call(nodeId, request, 5);
    }

    /** Reassigns the partition, and waits until only these replicas are left and in sync. */
    void reassign(Integer... replicas) {
        var wanted = List.of(replicas);
        beginReassignment(wanted);
        await("the reassignment has ended", () -> partition().replicas().equals(wanted));
        awaitAllInSync();
    }

    /** @param wanted null to cancel the reassignment */
    void beginReassignment(List<Integer> wanted) {
        var topic = new AlterPartitionReassignmentsRequest.ReassignableTopic()
                .name(TOPIC)
                .partitions(List.of(new AlterPartitionReassignmentsRequest.ReassignablePartition().replicas(wanted)));
        var request = new AlterPartitionReassignmentsRequest().timeoutMs(30_000);
        request.topics().add(topic);
        AlterPartitionReassignmentsResponse response = call(leader(), request, 1);
        if (response.errorCode() != ErrorCode.NONE.code()) {
            throw new AssertionError(response.errorMessage());
        }
    }

    /** Asks a node for the election of the preferred replica. */
    CompletableFuture<ErrorCode> electPreferred(int nodeId) {
        var request = new ElectLeadersRequest().timeoutMs(30_000);
        request.topicPartitions()
                .add(new ElectLeadersRequest.TopicPartitions().topic(TOPIC).partitions(List.of(0)));
        return this.<ElectLeadersResponse>send(nodeId, request, 2)
                .thenApply(response -> ErrorCode.of(response.replicaElectionResults()
                        .get(0)
                        .partitionResult()
                        .get(0)
                        .errorCode()));
    }

    Uuid topicId() {
        return cluster.topicId(TOPIC);
    }

    /** Moves the active controller to this node. */
    void moveController(int nodeId) {
        await("node " + nodeId + " is the active controller", () -> {
            if (cluster.quorum().leaderId() != nodeId) {
                cluster.quorum().moveLead();
            }
            return cluster.quorum().leaderId() == nodeId;
        });
    }

    /** Sends a record to a node, which need not be the leader. */
    CompletableFuture<ErrorCode> produce(int nodeId, String value, int acks) {
        return produce(nodeId, topicId(), value, acks);
    }

    CompletableFuture<ErrorCode> produce(int nodeId, Uuid topicId, String value, int acks) {
        return produce(nodeId, topicId, value, acks, events.nowMs());
    }

    CompletableFuture<ErrorCode> produce(int nodeId, Uuid topicId, String value, int acks, long timestampMs) {
        var target = new Target(TOPIC, topicId, 0, null);
        var request = target.produce(timestampMs, (short) acks, -1, (short) -1, -1, List.of(value));
        return this.<ProduceResponse>send(nodeId, request, Target.PRODUCE_VERSION)
                .thenApply(response -> ErrorCode.of(
                        response.responses().get(0).partitionResponses().get(0).errorCode()));
    }

    /**
     * Has an idempotent producer write a record to all in-sync replicas.
     *
     * @param sequence the number of the record; the first one has 0
     */
    CompletableFuture<ErrorCode> produceOnce(int nodeId, String value, int sequence) {
        var target = new Target(TOPIC, topicId(), 0, null);
        var request = target.produce(events.nowMs(), (short) ACKS_ALL, 4_711, (short) 0, sequence, List.of(value));
        CompletableFuture<ProduceResponse> answer = send(nodeId, request, Target.PRODUCE_VERSION);
        await("the producer has an answer", answer::isDone);
        return answer.thenApply(response -> ErrorCode.of(
                response.responses().get(0).partitionResponses().get(0).errorCode()));
    }

    /** Writes a record to all in-sync replicas. */
    void write(String value) {
        await("there is a leader", () -> leader() > 0 && isServing(leader()));
        var written = new ArrayList<CompletableFuture<ErrorCode>>();
        written.add(produce(leader(), value, ACKS_ALL));
        await("a record is written", () -> {
            var last = written.get(written.size() - 1);
            if (last.isDone() && (last.isCompletedExceptionally() || last.join() != ErrorCode.NONE)) {
                pass(50);
                if (leader() > 0 && isServing(leader())) {
                    written.add(produce(leader(), value, ACKS_ALL));
                }
                return false;
            }
            return last.isDone();
        });
    }

    /** Fetches like a consumer. Returns the number of batches in the response, and fails if it has an error code. */
    CompletableFuture<Integer> fetch(int nodeId, long offset, int maxWaitMs) {
        return fetch(nodeId, ANY_EPOCH, offset, maxWaitMs);
    }

    /**
     * Asks a node for the metadata and then fetches from the leader, like a consumer that has just started. Returns the
     * number of batches.
     */
    int fetchAfterMetadataFrom(int nodeId, long offset) {
        var request = new MetadataRequest().topics(List.of(new MetadataRequest.MetadataRequestTopic().name(TOPIC)));
        MetadataResponse response = call(nodeId, request, 9);
        var partition = response.topics().get(0).partitions().get(0);
        var answer = fetch(partition.leaderId(), partition.leaderEpoch(), offset, 0);
        await("a consumer reads", answer::isDone);
        return answer.join();
    }

    private CompletableFuture<Integer> fetch(int nodeId, int leaderEpoch, long offset, int maxWaitMs) {
        var topic = new FetchRequest.FetchTopic().topicId(topicId());
        topic.partitions()
                .add(new FetchRequest.FetchPartition()
                        .currentLeaderEpoch(leaderEpoch)
                        .fetchOffset(offset)
                        .partitionMaxBytes(1_000));
        var request = new FetchRequest()
                .maxWaitMs(maxWaitMs)
                .minBytes(1)
                .maxBytes(1_000)
                .sessionEpoch(-1);
        request.topics().add(topic);
        return this.<FetchResponse>send(nodeId, request, 13).thenApply(response -> {
            var data = response.responses().get(0).partitions().get(0);
            if (data.errorCode() != ErrorCode.NONE.code()) {
                throw new IllegalStateException(ErrorCode.of(data.errorCode()).toString());
            }
            int batches = 0;
            for (var batch : new RecordBatches(data.records().buffer())) {
                batches += batch.sizeBytes() > 0 ? 1 : 0;
            }
            return batches;
        });
    }

    /** Deletes all committed records. */
    void deleteRecords() {
        var topic = new DeleteRecordsRequest.DeleteRecordsTopic().name(TOPIC);
        topic.partitions().add(new DeleteRecordsRequest.DeleteRecordsPartition().offset(-1));
        var request = new DeleteRecordsRequest().timeoutMs(5_000);
        request.topics().add(topic);
        this.<DeleteRecordsResponse>call(leader(), request, 2);
    }

    /** The node that coordinates a group. */
    int coordinatorOf(String group) {
        return coordinatorOf((byte) 0, group);
    }

    /** The node that coordinates a producer's transactions. */
    int transactionCoordinatorOf(String transactionalId) {
        return coordinatorOf((byte) 1, transactionalId);
    }

    private int coordinatorOf(byte keyType, String key) {
        var found = new AtomicInteger();
        await("there is a coordinator", () -> {
            FindCoordinatorResponse response =
                    call(1, new FindCoordinatorRequest().key(key).keyType(keyType), 3);
            found.set(response.errorCode() == ErrorCode.NONE.code() ? response.nodeId() : 0);
            return found.get() > 0;
        });
        return found.get();
    }

    /** The coordinator of a group according to the newest metadata. */
    int coordinatorLeader(String group) {
        return cluster.newestImage()
                .topics()
                .byName("__consumer_offsets")
                .partition(Math.abs(group.hashCode()) % 2)
                .leader();
    }

    /** Commits an offset, and retries until the commit is acknowledged. */
    void commit(String group, long offset) {
        var outcome = new AtomicReference<ErrorCode>();
        await("an offset is committed", () -> {
            int coordinator = coordinatorLeader(group);
            if (coordinator > 0 && isServing(coordinator)) {
                var answer = sendCommit(coordinator, group, offset);
                await("the coordinator answers", answer::isDone);
                outcome.set(answer.join());
            }
            return outcome.get() == ErrorCode.NONE;
        });
    }

    CompletableFuture<ErrorCode> sendCommit(int nodeId, String group, long offset) {
        var topic = new OffsetCommitRequest.OffsetCommitRequestTopic().name(TOPIC);
        topic.partitions().add(new OffsetCommitRequest.OffsetCommitRequestPartition().committedOffset(offset));
        var request = new OffsetCommitRequest().groupId(group).generationIdOrMemberEpoch(-1);
        request.topics().add(topic);
        return this.<OffsetCommitResponse>send(nodeId, request, 8)
                .thenApply(response -> ErrorCode.of(
                        response.topics().get(0).partitions().get(0).errorCode()));
    }

    long committed(String group) {
        var request = new OffsetFetchRequest().groupId(group);
        request.topics(List.of(
                new OffsetFetchRequest.OffsetFetchRequestTopic().name(TOPIC).partitionIndexes(List.of(0))));
        OffsetFetchResponse response = call(coordinatorLeader(group), request, 7);
        return response.topics().get(0).partitions().get(0).committedOffset();
    }

    /** Whether a broker is neither fenced nor shutting down. */
    boolean isActive(int nodeId) {
        return cluster.newestImage().cluster().isActive(nodeId);
    }

    /** The registration of a broker in the newest metadata. */
    BrokerImage broker(int nodeId) {
        return cluster.newestImage().cluster().broker(nodeId);
    }

    /** The partition in the newest metadata. */
    PartitionImage partition() {
        return cluster.newestImage().topics().byName(TOPIC).partition(0);
    }

    int leader() {
        return partition().leader();
    }

    /** Waits until a running node is the leader, and knows it. */
    void awaitLeader(int nodeId) {
        await(
                "node " + nodeId + " leads",
                () -> leader() == nodeId && replica(nodeId).leadership().local());
    }

    void awaitLeaderOtherThan(int nodeId) {
        await("another node leads", () -> leader() > 0 && leader() != nodeId);
    }

    void awaitAllInSync() {
        await("all replicas are in sync", () -> cluster.isHealthy() && leader() > 0);
    }

    /** The replica on a running node; null if there is none. */
    Partition replica(int nodeId) {
        return node(nodeId).node().partitions().stream()
                .filter(partition -> partition.id().topic().equals(TOPIC))
                .findFirst()
                .orElse(null);
    }

    /** All records in the log of a running node, committed or not. */
    List<String> records(int nodeId) {
        var log = replica(nodeId).log();
        var values = new ArrayList<String>();
        try {
            long offset = log.view().logStartOffset();
            for (long before = -1; offset > before; ) {
                before = offset;
                var found = log.read(offset, 1 << 20, ReadIsolation.LOG_END, true);
                var buffer = ByteBuffer.allocate(found.records().sizeBytes());
                found.copyTo(buffer);
                for (var batch : new RecordBatches(buffer.flip())) {
                    for (var record : batch.records()) {
                        values.add(StandardCharsets.UTF_8.decode(record.value()).toString());
                    }
                    offset = batch.nextOffset();
                }
            }
        } catch (IOException e) {
            throw new AssertionError(e);
        }
        return values;
    }

    /** Waits until all replicas have the same records. */
    void awaitEqualLogs() {
        awaitAllInSync();
        var replicas = partition().replicas();
        await(
                "all logs are equal",
                () -> replicas.stream().map(this::records).distinct().count() == 1);
    }

    @Override
    public void close() {
        failures.close();
    }

    @Override
    public String toString() {
        return cluster.has(TOPIC) ? partition().toString() : "There is no topic";
    }
}
