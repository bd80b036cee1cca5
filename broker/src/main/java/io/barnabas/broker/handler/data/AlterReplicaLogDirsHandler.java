package io.barnabas.broker.handler.data;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

import io.barnabas.broker.controlplane.Cluster;
import io.barnabas.broker.partition.Moves;
import io.barnabas.broker.request.AbstractHandler;
import io.barnabas.broker.request.Access;
import io.barnabas.broker.request.Cost;
import io.barnabas.broker.request.Ordering;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.acl.AclOperation;
import io.barnabas.protocol.message.AlterReplicaLogDirsRequest;
import io.barnabas.protocol.message.AlterReplicaLogDirsResponse;
import io.barnabas.protocol.message.AlterReplicaLogDirsResponse.AlterReplicaLogDirPartitionResult;
import io.barnabas.protocol.message.AlterReplicaLogDirsResponse.AlterReplicaLogDirTopicResult;
import io.barnabas.protocol.message.ApiKey;

/**
 * API 34 · AlterReplicaLogDirs · v1–2. Moves this broker's replicas between its log directories (KIP-113). The response
 * is sent when the moves have begun. If a request names a partition twice, the last directory counts. A replica that
 * does not exist is refused, but if it is created later, it is created in that directory. A cordoned directory
 * (KIP-1066) takes no replicas: INVALID_REPLICA_ASSIGNMENT.
 */
public final class AlterReplicaLogDirsHandler extends AbstractHandler<AlterReplicaLogDirsRequest> {
    private final Moves moves;
    private final Cluster cluster;

    public AlterReplicaLogDirsHandler(Moves moves, Cluster cluster) {
        super(ApiKey.ALTER_REPLICA_LOG_DIRS, Access.cluster(AclOperation.ALTER), Cost.HIGH, Ordering.ONE_AT_A_TIME);
        this.moves = moves;
        this.cluster = cluster;
    }

    @Override
    public CompletionStage<AlterReplicaLogDirsResponse> handle(
            RequestContext context, AlterReplicaLogDirsRequest request) {
        var results = new LinkedHashMap<TopicPartition, CompletableFuture<ErrorCode>>();
        asked(request)
                .forEach((name, path) -> results.put(
                        name,
                        moves.order(name, path)
                                .thenApply(error -> toClient(name, error))
                                .toCompletableFuture()));
        return CompletableFuture.allOf(results.values().toArray(CompletableFuture[]::new))
                .thenApply(done -> {
                    var errors = new LinkedHashMap<TopicPartition, ErrorCode>();
                    results.forEach((name, error) -> errors.put(name, error.join()));
                    return response(errors);
                });
    }

    private static Map<TopicPartition, String> asked(AlterReplicaLogDirsRequest request) {
        var paths = new LinkedHashMap<TopicPartition, String>();
        for (var dir : request.dirs()) {
            for (var topic : dir.topics()) {
                for (int partition : topic.partitions()) {
                    paths.put(new TopicPartition(topic.name(), partition), dir.path());
                }
            }
        }
        return paths;
    }

    private ErrorCode toClient(TopicPartition name, ErrorCode error) {
        if (error != ErrorCode.NOT_LEADER_OR_FOLLOWER) {
            return error;
        }
        return cluster.contains(name) ? ErrorCode.REPLICA_NOT_AVAILABLE : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
    }

    private static AlterReplicaLogDirsResponse response(Map<TopicPartition, ErrorCode> errors) {
        var topics = new LinkedHashMap<String, AlterReplicaLogDirTopicResult>();
        errors.forEach((name, error) -> topics.computeIfAbsent(
                        name.topic(), topic -> new AlterReplicaLogDirTopicResult().topicName(topic))
                .partitions()
                .add(new AlterReplicaLogDirPartitionResult()
                        .partitionIndex(name.partition())
                        .errorCode(error.code())));
        var response = new AlterReplicaLogDirsResponse();
        response.results().addAll(topics.values());
        return response;
    }

    @Override
    public AlterReplicaLogDirsResponse failure(
            RequestContext context, AlterReplicaLogDirsRequest request, ErrorCode error) {
        var errors = new LinkedHashMap<TopicPartition, ErrorCode>();
        asked(request).keySet().forEach(name -> errors.put(name, error));
        return response(errors);
    }
}
