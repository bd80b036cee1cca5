package io.barnabas.broker.simulation.clients;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

import io.barnabas.broker.simulation.checkers.WatchedTopic;
import io.barnabas.broker.simulation.machines.SimulatedCluster;
import io.barnabas.broker.simulation.machines.SimulatedNetwork;
import io.barnabas.broker.simulation.machines.SimulatedTime;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.AlterPartitionReassignmentsRequest;
import io.barnabas.protocol.message.AlterPartitionReassignmentsResponse;
import io.barnabas.protocol.message.BackupJobRequest;
import io.barnabas.protocol.message.BackupJobResponse;
import io.barnabas.protocol.message.DeleteRecordsResponse;
import io.barnabas.protocol.message.IncrementalAlterConfigsRequest;
import io.barnabas.protocol.message.IncrementalAlterConfigsResponse;
import io.barnabas.protocol.message.ProduceResponse;
import io.barnabas.protocol.move.EnumCodes;
import io.barnabas.protocol.record.RecordBatchBuilder;
import io.barnabas.protocol.tier.BackupPhase;
import io.barnabas.protocol.wire.ApiMessage;

/** Sends single requests for a test that waits for them. It repeats each until it gets the answer that it needs. */
public final class SimulatedAdmin {
    private static final byte TOPIC = 2;
    private static final long MAX_PAUSE_MS = 100;

    private final SimulatedTime time;
    private final SimulatedCluster cluster;

    public SimulatedAdmin(SimulatedTime time, SimulatedCluster cluster) {
        this.time = time;
        this.cluster = cluster;
    }

    /** The node is negative while there is none to ask. */
    public <R extends ApiMessage> R ask(
            IntSupplier node, Supplier<ApiMessage> request, int version, Predicate<R> isFinal) {
        var answers = new ArrayList<R>();
        time.poll("a request is answered as it should be", () -> {
            Optional<R> answer = node.getAsInt() < 0 ? Optional.empty() : send(node.getAsInt(), request.get(), version);
            if (answer.isPresent() && !isFinal.test(answer.get())) {
                time.events().log("admin: " + answer.get());
                time.passUpTo(MAX_PAUSE_MS);
                return false;
            }
            answer.ifPresent(answers::add);
            return answer.isPresent();
        });
        return answers.get(0);
    }

    /** Empty if the connection is refused or ends. */
    private <R extends ApiMessage> Optional<R> send(int nodeId, ApiMessage request, int version) {
        var connection = cluster.connect(nodeId);
        if (connection == null) {
            return Optional.empty();
        }
        Optional<R> answer = time.result(
                "a node answers",
                done -> connection.<R>send(
                        request, version, (response, failure) -> done.accept(Optional.ofNullable(response))));
        connection.end();
        return answer;
    }

    public void configure(WatchedTopic topic, Map<String, String> configs) {
        time.events().log("admin: " + topic.name() + " gets " + new TreeMap<>(configs));
        var resource = new IncrementalAlterConfigsRequest.AlterConfigsResource()
                .resourceType(TOPIC)
                .resourceName(topic.name());
        new TreeMap<>(configs).forEach((name, value) -> resource.configs()
                .add(new IncrementalAlterConfigsRequest.AlterableConfig()
                        .name(name)
                        .value(value)));
        var request = new IncrementalAlterConfigsRequest();
        request.resources().add(resource);
        this.<IncrementalAlterConfigsResponse>ask(
                () -> SimulatedNetwork.OUTSIDE,
                () -> request,
                1,
                response -> response.responses().get(0).errorCode() == ErrorCode.NONE.code());
    }

    /** Returns when only these replicas are left. */
    public void reassign(WatchedTopic topic, Integer... replicas) {
        var wanted = List.of(replicas);
        time.events().log("admin: " + topic.name() + " moves to " + wanted);
        var request = new AlterPartitionReassignmentsRequest().timeoutMs(30_000);
        request.topics()
                .add(new AlterPartitionReassignmentsRequest.ReassignableTopic()
                        .name(topic.name())
                        .partitions(List.of(
                                new AlterPartitionReassignmentsRequest.ReassignablePartition().replicas(wanted))));
        this.<AlterPartitionReassignmentsResponse>ask(
                () -> SimulatedNetwork.OUTSIDE,
                () -> request,
                1,
                response -> response.errorCode() == ErrorCode.NONE.code()
                        && response.responses().get(0).partitions().get(0).errorCode() == ErrorCode.NONE.code());
        time.poll("the reassignment ends", () -> topic.image().replicas().equals(wanted));
    }

    /**
     * Carries out a backup or a restore like its command, which is repeated until it succeeds.
     *
     * @param isEnough ends the wait early; the result is then null
     */
    public BackupJobResponse job(BackupJobRequest request, BooleanSupplier isEnough) {
        var results = new ArrayList<BackupJobResponse>();
        time.poll("the job succeeds", () -> {
            int nodeId = cluster.any().nodeId();
            request.jobId(new Uuid(time.events().random().nextLong(), 1)).confirmed(false);
            while (!isEnough.getAsBoolean()) {
                var response = this.<BackupJobResponse>send(nodeId, request, 0).orElse(null);
                time.events().log("admin: " + response);
                if (response == null || response.errorCode() != ErrorCode.NONE.code()) {
                    return false;
                }
                var phase = EnumCodes.decode(BackupPhase.values(), response.phase());
                if (phase == BackupPhase.DONE) {
                    return response.problems().isEmpty() && results.add(response);
                }
                request.confirmed(phase != BackupPhase.PLANNING);
            }
            return true;
        });
        return results.isEmpty() ? null : results.get(0);
    }

    public void deleteRecords(WatchedTopic topic, long offset) {
        topic.history().allowDeletion(offset);
        this.<DeleteRecordsResponse>ask(
                topic::leader,
                () -> topic.target().deleteRecords(offset),
                RecordDeleter.VERSION,
                response -> response.topics().get(0).partitions().get(0).errorCode() == ErrorCode.NONE.code());
    }

    /** Writes one record of an idempotent producer to all in-sync replicas, and returns its offset. */
    public long write(WatchedTopic topic, long producerId, int sequence, String key, String value) {
        var response = this.<ProduceResponse>ask(
                topic::leader,
                () -> topic.target()
                        .produce(
                                (short) -1,
                                new RecordBatchBuilder()
                                        .producer(producerId, (short) 0, sequence)
                                        .append(time.events().nowMs(), bytes(key), bytes(value))),
                Target.PRODUCE_VERSION,
                answer -> {
                    var error = ErrorCode.of(part(answer).errorCode());
                    topic.history()
                            .check(
                                    error != ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER,
                                    "has forgotten batch " + sequence + " of producer " + producerId);
                    return error == ErrorCode.NONE;
                });
        return part(response).baseOffset();
    }

    /** Like the other {@code write}, for a record without a key that the partition's history must know. */
    public long write(WatchedTopic topic, long producerId, int sequence) {
        return write(topic, producerId, sequence, "producer " + producerId + "-" + sequence);
    }

    public long write(WatchedTopic topic, long producerId, int sequence, String value) {
        topic.history().sent(value, true);
        long offset = write(topic, producerId, sequence, null, value);
        topic.history().acknowledged(value, offset);
        return offset;
    }

    private static ProduceResponse.PartitionProduceResponse part(ProduceResponse response) {
        return response.responses().get(0).partitionResponses().get(0);
    }

    private static byte[] bytes(String text) {
        return text == null ? null : text.getBytes(StandardCharsets.UTF_8);
    }
}
