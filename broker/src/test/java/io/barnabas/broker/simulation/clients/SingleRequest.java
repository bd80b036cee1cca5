package io.barnabas.broker.simulation.clients;

import java.util.List;
import java.util.stream.Stream;

import io.barnabas.broker.simulation.machines.ClientConnection;
import io.barnabas.broker.simulation.machines.SimulatedCluster;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.message.AlterClientQuotasRequest;
import io.barnabas.protocol.message.AlterPartitionReassignmentsRequest;
import io.barnabas.protocol.message.ElectLeadersRequest;
import io.barnabas.protocol.message.IncrementalAlterConfigsRequest;
import io.barnabas.protocol.wire.ApiMessage;

/** Sends one request of an operator to any node, until there is a response. That may be a refusal. */
public final class SingleRequest extends SimulatedClient {
    private static final byte BROKER = 4;

    private final ApiMessage request;
    private final int version;
    private boolean done;

    public SingleRequest(SimulatedCluster cluster, String name, ApiMessage request, int version) {
        super(cluster, name);
        this.request = request;
        this.version = version;
    }

    public static SingleRequest reassign(SimulatedCluster cluster, TopicPartition partition, List<Integer> replicas) {
        var request = new AlterPartitionReassignmentsRequest().timeoutMs(30_000);
        request.topics()
                .add(new AlterPartitionReassignmentsRequest.ReassignableTopic()
                        .name(partition.topic())
                        .partitions(List.of(new AlterPartitionReassignmentsRequest.ReassignablePartition()
                                .partitionIndex(partition.partition())
                                .replicas(replicas))));
        return new SingleRequest(cluster, "reassign " + partition + " to " + replicas, request, 1);
    }

    public static SingleRequest electUncleanly(SimulatedCluster cluster, TopicPartition partition) {
        var request = new ElectLeadersRequest().electionType((byte) 1).timeoutMs(30_000);
        request.topicPartitions()
                .add(new ElectLeadersRequest.TopicPartitions()
                        .topic(partition.topic())
                        .partitions(List.of(partition.partition())));
        return new SingleRequest(cluster, "elect any leader of " + partition, request, 2);
    }

    public static SingleRequest configure(SimulatedCluster cluster, String topic, String key, String value) {
        return configure(cluster, ConfigChanger.TOPIC, topic, key, value);
    }

    public static SingleRequest configureBroker(SimulatedCluster cluster, int nodeId, String key, String value) {
        return configure(cluster, BROKER, Integer.toString(nodeId), key, value);
    }

    private static SingleRequest configure(SimulatedCluster cluster, byte type, String name, String key, String value) {
        var resource = new IncrementalAlterConfigsRequest.AlterConfigsResource()
                .resourceType(type)
                .resourceName(name);
        resource.configs()
                .add(new IncrementalAlterConfigsRequest.AlterableConfig()
                        .name(key)
                        .value(value));
        var request = new IncrementalAlterConfigsRequest();
        request.resources().add(resource);
        return new SingleRequest(cluster, "give " + name + " " + key + "=" + value, request, 1);
    }

    /** Limits the bytes per second that the clients outside the cluster write and read at each broker; 0 ends that. */
    public static SingleRequest limitClients(SimulatedCluster cluster, long bytes) {
        var entry = new AlterClientQuotasRequest.EntryData()
                .entity(List.of(new AlterClientQuotasRequest.EntityData()
                        .entityType("client-id")
                        .entityName("client")))
                .ops(Stream.of("producer_byte_rate", "consumer_byte_rate")
                        .map(key -> new AlterClientQuotasRequest.OpData()
                                .key(key)
                                .value((double) bytes)
                                .remove(bytes == 0))
                        .toList());
        return new SingleRequest(
                cluster, "quota of " + bytes, new AlterClientQuotasRequest().entries(List.of(entry)), 1);
    }

    @Override
    void disconnected() {
        log("the connection has ended");
    }

    @Override
    public boolean isDone() {
        return done;
    }

    @Override
    void step(ClientConnection open) {
        call(request, version, response -> {
            log(response.toString());
            done = true;
        });
    }
}
