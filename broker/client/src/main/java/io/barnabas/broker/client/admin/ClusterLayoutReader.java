package io.barnabas.broker.client.admin;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.TieringAdmin;
import io.barnabas.broker.planner.BrokerState;
import io.barnabas.broker.planner.ClusterLayout;
import io.barnabas.broker.planner.PartitionState;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.message.DescribeClusterResponse;
import io.barnabas.protocol.message.DescribeLogDirsResponse;

/** Reads from a cluster what the planner needs. */
public final class ClusterLayoutReader {
    private final Client client;

    public ClusterLayoutReader(Client client) {
        this.client = client;
    }

    /**
     * Reads all brokers and partitions. A partition that is being reassigned has the replicas that it will have.
     *
     * @param leaving the brokers that must lose their replicas
     * @throws ApiException also if the user may not see all topics, because a plan for some of them would be wrong
     */
    public ClusterLayout read(Set<Integer> leaving) {
        var ongoing = new ReassignmentAdmin(client).list();
        var topics = client.metadata(null, false).topics();
        var nodes = registered();
        var running = nodes.stream()
                .filter(node -> !node.isFenced())
                .map(node -> node.brokerId())
                .toList();
        var described = client.cluster().logDirs(running);
        var tiering = new TieringAdmin(client).describe(described.keySet(), null);
        var dirs = logDirs(described, tiering.reclaimableBytes());
        List<BrokerState> brokers = new ArrayList<>();
        for (var node : nodes) {
            var own = dirs.get(node.brokerId());
            var broker = BrokerState.of(node.brokerId(), node.rack());
            broker = own == null ? broker.asDown() : broker.withDisks(own.disks(), own.openDisks());
            broker = own != null && own.cordoned() ? broker.asCordoned() : broker;
            broker = tiering.allowsTieredReplicas(broker.id()) ? broker : broker.withoutStore();
            brokers.add(leaving.contains(broker.id()) ? broker.asLeaving() : broker);
        }
        var sizes = sizes(dirs);
        var tiered = tiering.partitions();
        var unlisted =
                sizes.keySet().stream().map(TopicPartition::topic).collect(Collectors.toCollection(TreeSet::new));
        List<PartitionState> partitions = new ArrayList<>();
        for (var topic : topics) {
            unlisted.remove(topic.name());
            for (var partition : topic.partitions()) {
                var id = new TopicPartition(topic.name(), partition.partitionIndex());
                long bytes = sizes.getOrDefault(id, ClusterLayout.UNKNOWN);
                partitions.add(new PartitionState(
                        id.topic(),
                        id.partition(),
                        ongoing.containsKey(id) ? ongoing.get(id).after() : partition.replicaNodes(),
                        partition.isrNodes(),
                        bytes,
                        tiered.containsKey(id) ? tiered.get(id).newReplicaBytes() : bytes,
                        tiered.containsKey(id),
                        tiered.containsKey(id) ? tiered.get(id).keptBytes() : ClusterLayout.UNKNOWN));
            }
        }
        refuseHidden(unlisted);
        return new ClusterLayout(brokers, partitions);
    }

    /** The size of the largest replica of each partition. */
    public Map<TopicPartition, Long> sizes() {
        return sizes(logDirs(client.cluster().logDirs(client.brokerIds()), Map.of()));
    }

    private static Map<TopicPartition, Long> sizes(Map<Integer, LogDirs> dirs) {
        Map<TopicPartition, Long> sizes = new HashMap<>();
        dirs.values().forEach(own -> own.sizes().forEach((id, bytes) -> sizes.merge(id, bytes, Math::max)));
        return sizes;
    }

    /** A broker that does not answer is left out. */
    private static Map<Integer, LogDirs> logDirs(
            Map<Integer, DescribeLogDirsResponse> described, Map<Integer, Map<String, Long>> reclaimableBytes) {
        Map<Integer, LogDirs> dirs = new HashMap<>();
        described.forEach(
                (id, response) -> dirs.put(id, LogDirs.of(response, reclaimableBytes.getOrDefault(id, Map.of()))));
        return dirs;
    }

    /** The brokers that are registered, also fenced ones. */
    public List<DescribeClusterResponse.DescribeClusterBroker> registered() {
        return client.cluster().registered().brokers();
    }

    /** A topic on a disk that the metadata lacks is new, deleted or hidden from this user. */
    private void refuseHidden(Set<String> unlisted) {
        if (unlisted.isEmpty()) {
            return;
        }
        for (var topic : client.metadata(List.copyOf(unlisted), false).topics()) {
            if (topic.errorCode() == ErrorCode.TOPIC_AUTHORIZATION_FAILED.code()) {
                Client.check(topic.errorCode(), "A plan needs all topics, but you may not see " + topic.name() + ".");
            }
        }
    }
}
