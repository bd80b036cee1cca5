package io.barnabas.broker.share.groups;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

import io.barnabas.broker.controlplane.Cluster;
import io.barnabas.broker.job.CompletableFutures;
import io.barnabas.broker.partition.Partitions;
import io.barnabas.broker.peer.Lane;
import io.barnabas.broker.peer.Peers;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.message.ListOffsetsRequest;
import io.barnabas.protocol.message.ListOffsetsRequest.ListOffsetsPartition;
import io.barnabas.protocol.message.ListOffsetsRequest.ListOffsetsTopic;
import io.barnabas.protocol.message.ListOffsetsResponse;

/** Gets high watermarks, with one ListOffsets request to each other leader. Any thread; never blocks. */
public final class LatestOffsets {
    private static final long TIMEOUT_MS = 30_000;
    private static final int CONSUMER = -1;
    private static final long LATEST = -1;

    private final Cluster cluster;
    private final Partitions partitions;
    private final Peers peers;

    /** A high watermark, or why it is not known. */
    public record Latest(ErrorCode error, long offset) {
        static final Latest NO_LEADER = new Latest(ErrorCode.LEADER_NOT_AVAILABLE, -1);
    }

    public LatestOffsets(Cluster cluster, Partitions partitions, Peers peers) {
        this.cluster = cluster;
        this.partitions = partitions;
        this.peers = peers;
    }

    /** Completes with an entry for each partition, and never exceptionally. */
    public CompletionStage<Map<TopicPartition, Latest>> of(Set<TopicPartition> wanted) {
        var found = new ConcurrentHashMap<TopicPartition, Latest>();
        var byLeader = new TreeMap<Integer, Map<String, ListOffsetsTopic>>();
        for (var name : wanted) {
            int leader = cluster.leaderOf(name).leaderId();
            found.put(name, leader == cluster.brokerId() ? local(name) : Latest.NO_LEADER);
            if (leader >= 0 && leader != cluster.brokerId()) {
                byLeader.computeIfAbsent(leader, id -> new TreeMap<>())
                        .computeIfAbsent(name.topic(), topic -> new ListOffsetsTopic().name(topic))
                        .partitions()
                        .add(new ListOffsetsPartition()
                                .partitionIndex(name.partition())
                                .timestamp(LATEST));
            }
        }
        var answers = new ArrayList<CompletableFuture<?>>();
        byLeader.forEach((leader, topics) -> answers.add(ask(leader, topics.values(), found)));
        return CompletableFutures.allOf(answers).handle((done, unreachable) -> found);
    }

    private Latest local(TopicPartition name) {
        var partition = partitions.find(name);
        return partition == null || !partition.leadership().local()
                ? Latest.NO_LEADER
                : new Latest(ErrorCode.NONE, partition.log().view().highWatermark());
    }

    private CompletableFuture<Void> ask(
            int leader, Collection<ListOffsetsTopic> topics, Map<TopicPartition, Latest> found) {
        var request = new ListOffsetsRequest().replicaId(CONSUMER).topics(new ArrayList<>(topics));
        return peers.<ListOffsetsResponse>send(leader, Lane.CONTROL, request, TIMEOUT_MS)
                .thenAccept(response -> {
                    for (var topic : response.topics()) {
                        for (var partition : topic.partitions()) {
                            found.put(
                                    new TopicPartition(topic.name(), partition.partitionIndex()),
                                    new Latest(ErrorCode.of(partition.errorCode()), partition.offset()));
                        }
                    }
                })
                .toCompletableFuture();
    }
}
