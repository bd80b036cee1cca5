package io.barnabas.broker.client.admin;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.MoveJobAdmin;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.message.ListPartitionReassignmentsRequest;
import io.barnabas.protocol.message.ListPartitionReassignmentsResponse;

/** Lists reassignments. All methods throw ApiException. */
public final class ReassignmentAdmin {

    /**
     * A reassignment that is under way.
     *
     * @param before the replicas that the partition had, in no particular order
     * @param after the replicas that it will have
     */
    public record Ongoing(List<Integer> before, List<Integer> after) {}

    private final Client client;

    public ReassignmentAdmin(Client client) {
        this.client = client;
    }

    public Map<TopicPartition, Ongoing> list() {
        var response = describe();
        Client.check(response.errorCode(), response.errorMessage());
        return ongoing(response);
    }

    /** Whether a new replica raises the required ISR size only while it is in sync. In Kafka it does so at once. */
    public boolean keepsWritesGoing() {
        return MoveJobAdmin.hasOwnFeature(client.versionsOfAny());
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
}
