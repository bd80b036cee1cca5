package io.barnabas.broker.handler.topic;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

import io.barnabas.broker.job.CompletableFutures;
import io.barnabas.broker.request.Access;
import io.barnabas.broker.request.ControllerCall;
import io.barnabas.broker.request.ControllerCallHandler;
import io.barnabas.broker.request.Cost;
import io.barnabas.broker.request.Ordering;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.acl.AclOperation;
import io.barnabas.protocol.message.AlterPartitionReassignmentsRequest;
import io.barnabas.protocol.message.AlterPartitionReassignmentsResponse;
import io.barnabas.protocol.message.AlterPartitionReassignmentsResponse.ReassignablePartitionResponse;
import io.barnabas.protocol.message.AlterPartitionReassignmentsResponse.ReassignableTopicResponse;
import io.barnabas.protocol.message.ApiKey;

/**
 * API 45 · AlterPartitionReassignments · v0–1. Changes which brokers have the replicas of a partition (KIP-455).
 * kafka-reassign-partitions also sends this request before it moves replicas between log directories.
 */
public final class AlterPartitionReassignmentsHandler
        extends ControllerCallHandler<AlterPartitionReassignmentsRequest, AlterPartitionReassignmentsResponse> {
    public AlterPartitionReassignmentsHandler(
            ControllerCall<AlterPartitionReassignmentsRequest, AlterPartitionReassignmentsResponse> controller) {
        super(
                ApiKey.ALTER_PARTITION_REASSIGNMENTS,
                Access.cluster(AclOperation.ALTER),
                Cost.HIGH,
                Ordering.ONE_AT_A_TIME,
                controller);
    }

    /** The controller's refusal of the whole request names the partition that is the obstacle. */
    @Override
    public CompletionStage<AlterPartitionReassignmentsResponse> handle(
            RequestContext context, AlterPartitionReassignmentsRequest request) {
        return super.handle(context, request)
                .exceptionallyCompose(thrown -> CompletableFutures.unwrap(thrown) instanceof ApiException refusal
                                && refusal.error() == ErrorCode.INVALID_REPLICA_ASSIGNMENT
                        ? CompletableFuture.completedFuture(refusal(request, refusal.error(), refusal.getMessage()))
                        : CompletableFuture.failedFuture(thrown));
    }

    @Override
    public AlterPartitionReassignmentsResponse failure(
            RequestContext context, AlterPartitionReassignmentsRequest request, ErrorCode error) {
        return refusal(request, error, error.message());
    }

    private static AlterPartitionReassignmentsResponse refusal(
            AlterPartitionReassignmentsRequest request, ErrorCode error, String message) {
        var response = new AlterPartitionReassignmentsResponse()
                .errorCode(error.code())
                .errorMessage(message);
        for (var topic : request.topics()) {
            var failed = new ReassignableTopicResponse().name(topic.name());
            response.responses().add(failed);
            for (var partition : topic.partitions()) {
                failed.partitions()
                        .add(new ReassignablePartitionResponse()
                                .partitionIndex(partition.partitionIndex())
                                .errorCode(error.code())
                                .errorMessage(message));
            }
        }
        return response;
    }
}
