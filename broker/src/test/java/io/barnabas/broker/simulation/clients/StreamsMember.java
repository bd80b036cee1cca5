package io.barnabas.broker.simulation.clients;

import java.util.List;

import io.barnabas.broker.simulation.checkers.GroupHistory;
import io.barnabas.broker.simulation.machines.SimulatedCluster;
import io.barnabas.protocol.message.StreamsGroupHeartbeatRequest;
import io.barnabas.protocol.message.StreamsGroupHeartbeatResponse;

/** A member of a streams group (KIP-1071) whose topology only reads one topic. */
public final class StreamsMember extends GroupMember {
    /** So long that only the session ends a membership. */
    private static final int REBALANCE_TIMEOUT_MS = 120_000;

    private static final String SUBTOPOLOGY = "0";

    public StreamsMember(SimulatedCluster cluster, String name, GroupHistory group, String topic, int commits) {
        super(cluster, name, group, topic, commits);
    }

    @Override
    void beat(boolean leaves) {
        var owned = new StreamsGroupHeartbeatRequest.TaskIds()
                .subtopologyId(SUBTOPOLOGY)
                .partitions(owned());
        var request = new StreamsGroupHeartbeatRequest()
                .groupId(group.groupId())
                .memberId(memberId)
                .memberEpoch(leaves ? -1 : epoch)
                .activeTasks(owned().isEmpty() ? List.of() : List.of(owned))
                .standbyTasks(List.of())
                .warmupTasks(List.of());
        if (epoch == 0) {
            var reads = new StreamsGroupHeartbeatRequest.Subtopology()
                    .subtopologyId(SUBTOPOLOGY)
                    .sourceTopics(List.of(topic));
            request.rebalanceTimeoutMs(REBALANCE_TIMEOUT_MS)
                    .processId(memberId)
                    .topology(new StreamsGroupHeartbeatRequest.Topology().subtopologies(List.of(reads)));
        }
        this.<StreamsGroupHeartbeatResponse>ask(request, 0, StreamsGroupHeartbeatResponse::errorCode, response -> {
            epoch = response.memberEpoch();
            if (response.activeTasks() != null) {
                assign(response.activeTasks().stream()
                        .flatMap(tasks -> tasks.partitions().stream())
                        .toList());
            }
        });
    }
}
