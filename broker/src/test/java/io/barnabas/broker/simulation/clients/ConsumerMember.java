package io.barnabas.broker.simulation.clients;

import java.util.List;

import io.barnabas.broker.simulation.checkers.GroupHistory;
import io.barnabas.broker.simulation.machines.SimulatedCluster;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.ConsumerGroupHeartbeatRequest;
import io.barnabas.protocol.message.ConsumerGroupHeartbeatResponse;

/** A member of a consumer group (KIP-848). */
public final class ConsumerMember extends GroupMember {
    /** So long that only the session ends a membership. */
    private static final int REBALANCE_TIMEOUT_MS = 120_000;

    private Uuid assignedTopicId = Uuid.ZERO;

    public ConsumerMember(SimulatedCluster cluster, String name, GroupHistory group, String topic, int commits) {
        super(cluster, name, group, topic, commits);
    }

    @Override
    void beat(boolean leaves) {
        var owned = new ConsumerGroupHeartbeatRequest.TopicPartitions()
                .topicId(assignedTopicId)
                .partitions(owned());
        var request = new ConsumerGroupHeartbeatRequest()
                .groupId(group.groupId())
                .memberId(memberId)
                .memberEpoch(leaves ? -1 : epoch)
                .rebalanceTimeoutMs(REBALANCE_TIMEOUT_MS)
                .subscribedTopicNames(List.of(topic))
                .topicPartitions(owned().isEmpty() ? List.of() : List.of(owned));
        this.<ConsumerGroupHeartbeatResponse>ask(request, 1, ConsumerGroupHeartbeatResponse::errorCode, response -> {
            epoch = response.memberEpoch();
            if (response.assignment() != null) {
                var parts = response.assignment().topicPartitions();
                parts.forEach(part -> assignedTopicId = part.topicId());
                assign(parts.stream()
                        .flatMap(part -> part.partitions().stream())
                        .toList());
            }
        });
    }
}
