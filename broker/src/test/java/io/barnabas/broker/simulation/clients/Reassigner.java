package io.barnabas.broker.simulation.clients;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;

import io.barnabas.broker.simulation.machines.ClientConnection;
import io.barnabas.broker.simulation.machines.SimulatedCluster;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.AlterPartitionReassignmentsRequest;
import io.barnabas.protocol.message.AlterPartitionReassignmentsRequest.ReassignablePartition;
import io.barnabas.protocol.message.AlterPartitionReassignmentsRequest.ReassignableTopic;
import io.barnabas.protocol.message.AlterPartitionReassignmentsResponse;

/** Reassigns the first partition of a topic to other brokers from time to time, or cancels the reassignment. */
public final class Reassigner extends TopicChanger {
    private static final long MAX_PAUSE_MS = 5_000;

    public Reassigner(SimulatedCluster cluster, String topic, int changes) {
        super(cluster, "replicas", topic, changes, MAX_PAUSE_MS);
    }

    @Override
    void step(ClientConnection open) {
        boolean cancels = events.chance(0.2);
        var replicas = cancels ? null : replicas();
        var request = new AlterPartitionReassignmentsRequest().timeoutMs(30_000);
        request.topics()
                .add(new ReassignableTopic()
                        .name(topic)
                        .partitions(List.of(
                                new ReassignablePartition().partitionIndex(0).replicas(replicas))));
        this.<AlterPartitionReassignmentsResponse>call(request, 1, response -> {
            var error = ErrorCode.of(response.errorCode());
            if (error == ErrorCode.NONE) {
                var answer = response.responses().get(0).partitions().get(0);
                log((cancels ? "cancelled" : replicas.toString()) + ": " + ErrorCode.of(answer.errorCode()));
            } else {
                log(error.toString());
            }
            responded(error == ErrorCode.NONE);
        });
    }

    /** Returns at least two replicas, because the partition must survive the loss of one machine. */
    private List<Integer> replicas() {
        var nodes =
                new ArrayList<>(IntStream.rangeClosed(1, cluster.size()).boxed().toList());
        Collections.shuffle(nodes, events.random());
        return List.copyOf(nodes.subList(0, (int) events.between(2, cluster.size())));
    }
}
