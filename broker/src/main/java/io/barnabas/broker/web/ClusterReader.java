package io.barnabas.broker.web;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.Topics;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.message.DescribeLogDirsRequest;
import io.barnabas.protocol.message.DescribeLogDirsResponse;
import io.barnabas.protocol.message.ListOffsetsRequest;
import io.barnabas.protocol.message.ListOffsetsRequest.ListOffsetsPartition;
import io.barnabas.protocol.message.ListOffsetsRequest.ListOffsetsTopic;
import io.barnabas.protocol.message.ListOffsetsResponse;
import io.barnabas.protocol.message.MetadataResponse;
import io.barnabas.protocol.message.MetadataResponse.MetadataResponsePartition;
import io.barnabas.protocol.message.MetadataResponse.MetadataResponseTopic;
import io.barnabas.protocol.message.NodeReportRequest;
import io.barnabas.protocol.message.NodeReportResponse;
import io.barnabas.protocol.wire.ApiMessage;

/**
 * Sends requests to all brokers of the cluster at the same time. If a broker does not respond, its data are left out,
 * so that the page still works when some brokers are down. Used for one HTTP request, by one thread.
 */
final class ClusterReader implements AutoCloseable {
    private final Client client;
    private final Topics topics;
    private MetadataResponse metadata;

    /** @param client closed by this object */
    ClusterReader(Client client) {
        this.client = client;
        topics = new Topics(client);
    }

    Client client() {
        return client;
    }

    Topics topics() {
        return topics;
    }

    /** All topics and running brokers. Read at the first call and then kept. */
    MetadataResponse metadata() {
        if (metadata == null) {
            metadata = client.metadata(null, false);
        }
        return metadata;
    }

    /** Sends a request to every running broker. */
    <R extends ApiMessage> Map<Integer, R> askBrokers(ApiMessage request) {
        Map<Integer, ApiMessage> requests = new TreeMap<>();
        metadata().brokers().forEach(broker -> requests.put(broker.nodeId(), request));
        return ask(requests);
    }

    /** Sends a request to each of several brokers. */
    @SuppressWarnings("unchecked")
    <R extends ApiMessage> Map<Integer, R> ask(Map<Integer, ? extends ApiMessage> requests) {
        return (Map<Integer, R>) topics.askAll(requests);
    }

    /** The reports of the brokers that answer, as far as the visitor may see them. */
    Map<Integer, NodeReportResponse> reports() {
        var reports = new TreeMap<>(this.<NodeReportResponse>askBrokers(new NodeReportRequest()));
        reports.values().removeIf(report -> report.errorCode() != ErrorCode.NONE.code());
        return reports;
    }

    /** The log directories of every broker that answers, with the partitions in them. */
    Map<Integer, DescribeLogDirsResponse> logDirs() {
        return askBrokers(new DescribeLogDirsRequest().topics(null));
    }

    static boolean isRefused(DescribeLogDirsResponse response) {
        return response.errorCode() == ErrorCode.CLUSTER_AUTHORIZATION_FAILED.code();
    }

    /** The bytes of each partition's largest replica. */
    static Map<TopicPartition, Long> sizes(Collection<DescribeLogDirsResponse> logDirs) {
        Map<TopicPartition, Long> sizesBytes = new HashMap<>();
        for (var response : logDirs) {
            for (var dir : response.results()) {
                for (var topic : dir.topics()) {
                    for (var partition : topic.partitions()) {
                        sizesBytes.merge(
                                new TopicPartition(topic.name(), partition.partitionIndex()),
                                partition.partitionSize(),
                                Math::max);
                    }
                }
            }
        }
        return sizesBytes;
    }

    /**
     * Looks up the first or last offset of many partitions. Partitions without a leader are left out.
     *
     * @param time {@link Topics#EARLIEST} or {@link Topics#LATEST}
     */
    Map<TopicPartition, Long> offsets(Collection<MetadataResponseTopic> of, long time) {
        Map<Integer, List<ListOffsetsTopic>> byLeader = new TreeMap<>();
        for (var topic : of) {
            Map<Integer, ListOffsetsTopic> parts = new LinkedHashMap<>();
            for (var partition : topic.partitions()) {
                if (hasLeader(partition)) {
                    parts.computeIfAbsent(partition.leaderId(), id -> new ListOffsetsTopic().name(topic.name()))
                            .partitions()
                            .add(new ListOffsetsPartition()
                                    .partitionIndex(partition.partitionIndex())
                                    .currentLeaderEpoch(-1)
                                    .timestamp(time));
                }
            }
            parts.forEach((leader, part) ->
                    byLeader.computeIfAbsent(leader, id -> new ArrayList<>()).add(part));
        }
        Map<Integer, ListOffsetsRequest> requests = new TreeMap<>();
        byLeader.forEach((leader, parts) ->
                requests.put(leader, new ListOffsetsRequest().replicaId(-1).topics(parts)));
        Map<TopicPartition, Long> offsets = new HashMap<>();
        for (ListOffsetsResponse response :
                this.<ListOffsetsResponse>ask(requests).values()) {
            for (var topic : response.topics()) {
                for (var partition : topic.partitions()) {
                    if (partition.errorCode() == ErrorCode.NONE.code()) {
                        offsets.put(new TopicPartition(topic.name(), partition.partitionIndex()), partition.offset());
                    }
                }
            }
        }
        return offsets;
    }

    static boolean hasLeader(MetadataResponsePartition partition) {
        return partition.leaderId() >= 0;
    }

    @Override
    public void close() {
        client.close();
    }
}
