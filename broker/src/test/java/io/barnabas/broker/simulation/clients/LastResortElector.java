package io.barnabas.broker.simulation.clients;

import java.util.List;
import java.util.function.BooleanSupplier;

import io.barnabas.broker.simulation.machines.ClientConnection;
import io.barnabas.broker.simulation.machines.SimulatedCluster;
import io.barnabas.protocol.message.ElectLeadersRequest;
import io.barnabas.protocol.message.MetadataRequest;
import io.barnabas.protocol.message.MetadataResponse;

/**
 * Lets partitions go on without a destroyed node, as {@code barnabas cluster elect --without} does. It acts only if the
 * cluster says that they wait for this node alone. So its unclean election excuses no loss.
 */
public final class LastResortElector extends SimulatedClient {
    private static final byte UNCLEAN = 1;
    private static final long MAX_PAUSE_MS = 4_000;

    private final int lostNode;
    private final BooleanSupplier areFaultsOver;

    public LastResortElector(SimulatedCluster cluster, int lostNode, BooleanSupplier areFaultsOver) {
        super(cluster, "elect without node " + lostNode);
        this.lostNode = lostNode;
        this.areFaultsOver = areFaultsOver;
    }

    @Override
    public boolean isDone() {
        return false;
    }

    @Override
    void step(ClientConnection open) {
        var brokers = cluster.newestImage().cluster();
        if (areFaultsOver.getAsBoolean()
                && cluster.living().stream()
                        .allMatch(id -> brokers.isActive(id)
                                && cluster.machine(id).node().isServing())) {
            call(new MetadataRequest().topics(null), 12, this::elect);
        } else {
            stepWithin(MAX_PAUSE_MS);
        }
    }

    private void elect(MetadataResponse metadata) {
        var request = new ElectLeadersRequest().electionType(UNCLEAN).timeoutMs(30_000);
        for (var topic : metadata.topics()) {
            var waiting = topic.partitions().stream()
                    .filter(partition -> partition.leaderId() < 0
                            && partition.offlineReplicas().equals(List.of(lostNode)))
                    .map(partition -> partition.partitionIndex())
                    .toList();
            if (!waiting.isEmpty()) {
                log(topic.name() + " " + waiting);
                request.topicPartitions()
                        .add(new ElectLeadersRequest.TopicPartitions()
                                .topic(topic.name())
                                .partitions(waiting));
            }
        }
        call(request, 2, response -> stepWithin(MAX_PAUSE_MS));
    }
}
