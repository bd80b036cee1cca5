package io.barnabas.broker.handler.topic;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

import io.barnabas.broker.controlplane.Cluster;
import io.barnabas.broker.request.AbstractHandler;
import io.barnabas.broker.request.Access;
import io.barnabas.broker.request.Cost;
import io.barnabas.broker.request.Ordering;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.metadata.image.PartitionImage;
import io.barnabas.metadata.image.TopicImage;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.acl.AclOperation;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.ListPartitionReassignmentsRequest;
import io.barnabas.protocol.message.ListPartitionReassignmentsResponse;
import io.barnabas.protocol.message.ListPartitionReassignmentsResponse.OngoingPartitionReassignment;
import io.barnabas.protocol.message.ListPartitionReassignmentsResponse.OngoingTopicReassignment;

/**
 * API 46 · ListPartitionReassignments · v0. Lists the partitions whose replicas are being reassigned. Partitions that
 * do not exist are left out.
 */
public final class ListPartitionReassignmentsHandler extends AbstractHandler<ListPartitionReassignmentsRequest> {
    private final Cluster cluster;

    public ListPartitionReassignmentsHandler(Cluster cluster) {
        super(
                ApiKey.LIST_PARTITION_REASSIGNMENTS,
                Access.cluster(AclOperation.DESCRIBE),
                Cost.HIGH,
                Ordering.ONE_AT_A_TIME);
        this.cluster = cluster;
    }

    @Override
    public CompletionStage<ListPartitionReassignmentsResponse> handle(
            RequestContext context, ListPartitionReassignmentsRequest request) {
        var topics = cluster.image().topics();
        var response = new ListPartitionReassignmentsResponse().errorMessage(null);
        if (request.topics() == null) {
            for (TopicImage topic : topics.all()) {
                add(response, topic, topic.partitions().stream());
            }
        } else {
            for (var asked : request.topics()) {
                var topic = topics.byName(asked.name());
                if (topic != null) {
                    add(response, topic, asked.partitionIndexes().stream().map(topic::partition));
                }
            }
        }
        return CompletableFuture.completedFuture(response);
    }

    private static void add(
            ListPartitionReassignmentsResponse response, TopicImage topic, Stream<PartitionImage> partitions) {
        List<OngoingPartitionReassignment> ongoing = partitions
                .filter(Objects::nonNull)
                .filter(PartitionImage::isReassigning)
                .map(partition -> new OngoingPartitionReassignment()
                        .partitionIndex(partition.partition())
                        .replicas(partition.replicas())
                        .addingReplicas(partition.addingReplicas())
                        .removingReplicas(partition.removingReplicas()))
                .toList();
        if (!ongoing.isEmpty()) {
            response.topics()
                    .add(new OngoingTopicReassignment().name(topic.name()).partitions(ongoing));
        }
    }

    @Override
    public ListPartitionReassignmentsResponse failure(
            RequestContext context, ListPartitionReassignmentsRequest request, ErrorCode error) {
        return new ListPartitionReassignmentsResponse().errorCode(error.code()).errorMessage(error.message());
    }
}
