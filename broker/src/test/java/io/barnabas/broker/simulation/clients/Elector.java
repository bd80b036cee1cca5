package io.barnabas.broker.simulation.clients;

import java.util.List;

import io.barnabas.broker.simulation.machines.ClientConnection;
import io.barnabas.broker.simulation.machines.SimulatedCluster;
import io.barnabas.protocol.message.ElectLeadersRequest;
import io.barnabas.protocol.message.ElectLeadersResponse;

/** Elects the first replica of a partition as its leader from time to time. */
public final class Elector extends TopicChanger {
    private static final long MAX_PAUSE_MS = 5_000;

    public Elector(SimulatedCluster cluster, String topic, int elections) {
        super(cluster, "leaders", topic, elections, MAX_PAUSE_MS);
    }

    @Override
    void step(ClientConnection open) {
        var partitions = new ElectLeadersRequest.TopicPartitions().topic(topic).partitions(List.of(0));
        var request = new ElectLeadersRequest().electionType((byte) 0).timeoutMs(30_000);
        request.topicPartitions().add(partitions);
        this.<ElectLeadersResponse>call(request, 2, response -> responded(true));
    }
}
