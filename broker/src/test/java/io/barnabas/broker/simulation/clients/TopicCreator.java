package io.barnabas.broker.simulation.clients;

import java.util.Map;
import java.util.TreeMap;

import io.barnabas.broker.simulation.machines.ClientConnection;
import io.barnabas.broker.simulation.machines.SimulatedCluster;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.CreateTopicsRequest;
import io.barnabas.protocol.message.CreateTopicsResponse;

/** Creates a topic, and repeats the request until it exists. */
public final class TopicCreator extends SimulatedClient {
    private final String topic;
    private final int partitions;
    private final int replicas;
    private final Runnable whenCreated;
    private Map<String, String> configs = Map.of();
    private boolean done;

    public TopicCreator(SimulatedCluster cluster, String topic, int partitions, Runnable whenCreated) {
        this(cluster, topic, partitions, cluster.size(), whenCreated);
    }

    public TopicCreator(SimulatedCluster cluster, String topic, int partitions, int replicas, Runnable whenCreated) {
        super(cluster, "create " + topic);
        this.topic = topic;
        this.partitions = partitions;
        this.replicas = replicas;
        this.whenCreated = whenCreated;
    }

    public TopicCreator with(Map<String, String> topicConfigs) {
        configs = new TreeMap<>(topicConfigs);
        return this;
    }

    @Override
    public boolean isDone() {
        return done;
    }

    @Override
    void step(ClientConnection open) {
        var request = new CreateTopicsRequest().timeoutMs(30_000);
        request.topics()
                .add(new CreateTopicsRequest.CreatableTopic()
                        .name(topic)
                        .numPartitions(partitions)
                        .replicationFactor((short) replicas));
        configs.forEach((name, value) -> request.topics()
                .get(0)
                .configs()
                .add(new CreateTopicsRequest.CreatableTopicConfig().name(name).value(value)));
        this.<CreateTopicsResponse>call(request, 7, response -> {
            var error = ErrorCode.of(response.topics().get(0).errorCode());
            log(error.toString());
            // A controller that is cut off may still know an earlier topic of this name.
            if (cluster.has(topic) && (error == ErrorCode.NONE || error == ErrorCode.TOPIC_ALREADY_EXISTS)) {
                done = true;
                whenCreated.run();
            } else {
                stepWithin(500);
            }
        });
    }
}
