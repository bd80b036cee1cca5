package io.barnabas.broker.client;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;

import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.message.AlterPartitionReassignmentsRequest;
import io.barnabas.protocol.message.AlterPartitionReassignmentsResponse;
import io.barnabas.protocol.message.ElectLeadersRequest;
import io.barnabas.protocol.message.ElectLeadersResponse;
import io.barnabas.protocol.message.ListPartitionReassignmentsRequest;
import io.barnabas.protocol.message.ListPartitionReassignmentsResponse;

/** Lists, starts and cancels reassignments, and elects preferred leaders. All methods throw ApiException. */
public final class Reassignments {
    private static final byte PREFERRED = 0;

    /**
     * A reassignment that is under way.
     *
     * @param before the replicas that the partition had, in no particular order
     * @param after the replicas that it will have
     */
    public record Ongoing(List<Integer> before, List<Integer> after) {}

    private final Client client;

    public Reassignments(Client client) {
        this.client = client;
    }

    /** Whether an error ends when brokers and controllers are back. */
    public static boolean isTemporary(ApiException e) {
        return Errors.isTemporary(e.error());
    }

    public Map<TopicPartition, Ongoing> list() {
        var response = describe();
        Client.check(response.errorCode(), response.errorMessage());
        return ongoing(response);
    }

    /** For callers that go on after a refusal. */
    public ListPartitionReassignmentsResponse describe() {
        return client.ask(new ListPartitionReassignmentsRequest()
                .timeoutMs(Client.REQUEST_TIMEOUT_MS)
                .topics(null));
    }

    public static Map<TopicPartition, Ongoing> ongoing(ListPartitionReassignmentsResponse response) {
        Map<TopicPartition, Ongoing> all = new TreeMap<>();
        for (var topic : response.topics()) {
            for (var partition : topic.partitions()) {
                all.put(
                        new TopicPartition(topic.name(), partition.partitionIndex()),
                        new Ongoing(
                                without(partition.replicas(), partition.addingReplicas()),
                                without(partition.replicas(), partition.removingReplicas())));
            }
        }
        return all;
    }

    private static List<Integer> without(List<Integer> replicas, List<Integer> others) {
        return replicas.stream().filter(id -> !others.contains(id)).toList();
    }

    /** Gives partitions new replicas. One that does not exist any more is passed over. */
    public void start(Map<TopicPartition, List<Integer>> targets) {
        alter(targets.keySet(), targets::get, "moved");
    }

    /** Cancels reassignments. One that has ended is passed over. */
    public void cancel(Collection<TopicPartition> partitions) {
        alter(partitions, partition -> null, "moved back");
    }

    private void alter(
            Collection<TopicPartition> partitions, Function<TopicPartition, List<Integer>> replicas, String verb) {
        if (partitions.isEmpty()) {
            return;
        }
        var request = new AlterPartitionReassignmentsRequest()
                .timeoutMs(Client.REQUEST_TIMEOUT_MS)
                .allowReplicationFactorChange(true);
        byTopic(partitions).forEach((name, indexes) -> {
            var topic = new AlterPartitionReassignmentsRequest.ReassignableTopic().name(name);
            indexes.forEach(index -> topic.partitions()
                    .add(new AlterPartitionReassignmentsRequest.ReassignablePartition()
                            .partitionIndex(index)
                            .replicas(replicas.apply(new TopicPartition(name, index)))));
            request.topics().add(topic);
        });
        AlterPartitionReassignmentsResponse response = client.ask(request);
        Client.check(response.errorCode(), response.errorMessage());
        for (var topic : response.responses()) {
            for (var partition : topic.partitions()) {
                var error = ErrorCode.of(partition.errorCode());
                if (error != ErrorCode.NONE
                        && error != ErrorCode.NO_REASSIGNMENT_IN_PROGRESS
                        && error != ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) {
                    Client.check(
                            error.code(),
                            topic.name() + "-" + partition.partitionIndex() + " cannot be " + verb + ": "
                                    + Objects.requireNonNullElse(partition.errorMessage(), error.message()));
                }
            }
        }
    }

    /** Makes the first replica of each partition its leader, where that is in sync. */
    public void electPreferred(Collection<TopicPartition> partitions) {
        var request = new ElectLeadersRequest()
                .electionType(PREFERRED)
                .timeoutMs(Client.REQUEST_TIMEOUT_MS)
                .topicPartitions(new ArrayList<>());
        byTopic(partitions).forEach((name, indexes) -> request.topicPartitions()
                .add(new ElectLeadersRequest.TopicPartitions().topic(name).partitions(indexes)));
        ElectLeadersResponse response = client.ask(request);
        Client.check(response.errorCode(), null);
        for (var topic : response.replicaElectionResults()) {
            for (var partition : topic.partitionResult()) {
                var error = ErrorCode.of(partition.errorCode());
                if (error != ErrorCode.ELECTION_NOT_NEEDED
                        && error != ErrorCode.PREFERRED_LEADER_NOT_AVAILABLE
                        && error != ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) {
                    Client.check(error.code(), partition.errorMessage());
                }
            }
        }
    }

    static Map<String, List<Integer>> byTopic(Collection<TopicPartition> partitions) {
        Map<String, List<Integer>> topics = new TreeMap<>();
        partitions.forEach(partition -> topics.computeIfAbsent(partition.topic(), name -> new ArrayList<>())
                .add(partition.partition()));
        return topics;
    }
}
