package io.barnabas.broker.handler.group;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

import io.barnabas.broker.controlplane.Cluster;
import io.barnabas.broker.coordinator.group.GroupShard;
import io.barnabas.broker.groups.AnswerBudget;
import io.barnabas.broker.groups.GroupCoordinator;
import io.barnabas.broker.job.CompletableFutures;
import io.barnabas.broker.request.AbstractHandler;
import io.barnabas.broker.request.Access;
import io.barnabas.broker.request.Cost;
import io.barnabas.broker.request.Ordering;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.broker.request.ResourceType;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.acl.AclOperation;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.OffsetFetchRequest;
import io.barnabas.protocol.message.OffsetFetchRequest.OffsetFetchRequestGroup;
import io.barnabas.protocol.message.OffsetFetchRequest.OffsetFetchRequestTopics;
import io.barnabas.protocol.message.OffsetFetchResponse;
import io.barnabas.protocol.message.OffsetFetchResponse.OffsetFetchResponseGroup;
import io.barnabas.protocol.message.OffsetFetchResponse.OffsetFetchResponsePartition;
import io.barnabas.protocol.message.OffsetFetchResponse.OffsetFetchResponsePartitions;
import io.barnabas.protocol.message.OffsetFetchResponse.OffsetFetchResponseTopic;
import io.barnabas.protocol.message.OffsetFetchResponse.OffsetFetchResponseTopics;

/**
 * API 9 · OffsetFetch · v1–10.
 *
 * <p>v2: with topics null, all offsets are returned; an error code for the whole group; v7: requireStable (KIP-447);
 * v8: many groups (KIP-709); v10: topics by id (KIP-848). All versions are converted to the form of v8.
 */
final class OffsetFetchHandler extends AbstractHandler<OffsetFetchRequest> {
    private static final short FIRST_GROUP_ERROR_VERSION = 2;
    private static final short FIRST_EPOCH_VERSION = 5;
    private static final short FIRST_BATCH_VERSION = 8;
    private static final short FIRST_TOPIC_ID_VERSION = 10;
    private static final long NO_OFFSET = -1;

    private final GroupCoordinator coordinator;
    private final Cluster cluster;

    OffsetFetchHandler(GroupCoordinator coordinator, Cluster cluster) {
        super(ApiKey.OFFSET_FETCH, Access.PER_RESOURCE.repeatable(), Cost.PER_ENTRY, Ordering.ONE_AT_A_TIME);
        this.coordinator = coordinator;
        this.cluster = cluster;
    }

    @Override
    public CompletionStage<OffsetFetchResponse> handle(RequestContext context, OffsetFetchRequest request) {
        var answers = new ArrayList<CompletableFuture<OffsetFetchResponseGroup>>();
        // If a request names a group many times and asks for all its offsets, they are looked up only once.
        var all = new HashMap<OffsetFetchRequestGroup, CompletableFuture<OffsetFetchResponseGroup>>();
        var first = new HashMap<String, CompletableFuture<OffsetFetchResponseGroup>>();
        var budget = new AnswerBudget();
        for (var group : groups(context, request)) {
            answers.add(
                    group.topics() == null
                            ? all.computeIfAbsent(
                                    group, each -> fetchAll(context, each, request.requireStable(), first, budget))
                            : fetch(context, group, request.requireStable(), budget));
        }
        return CompletableFutures.inOrder(answers).thenApply(groups -> response(context, groups));
    }

    /**
     * Fetches all offsets of a group. If the request names the group again with another member id, that member is only
     * checked, and its entry gets the result of the first one.
     *
     * @param first the result of the first entry of each group
     */
    private CompletableFuture<OffsetFetchResponseGroup> fetchAll(
            RequestContext context,
            OffsetFetchRequestGroup group,
            boolean requireStable,
            Map<String, CompletableFuture<OffsetFetchResponseGroup>> first,
            AnswerBudget budget) {
        var known = first.get(group.groupId());
        if (known == null) {
            var found = fetch(context, group, requireStable, budget);
            first.put(group.groupId(), found);
            return found;
        }
        var withoutTopics = new OffsetFetchRequestGroup()
                .groupId(group.groupId())
                .memberId(group.memberId())
                .memberEpoch(group.memberEpoch())
                .topics(List.of());
        return known.thenCompose(all -> all.errorCode() != ErrorCode.NONE.code()
                ? fetch(context, group, requireStable, budget)
                : fetch(context, withoutTopics, requireStable, budget)
                        .thenApply(own -> own.errorCode() == ErrorCode.NONE.code() ? all : own));
    }

    private static List<OffsetFetchRequestGroup> groups(RequestContext context, OffsetFetchRequest request) {
        if (context.apiVersion() >= FIRST_BATCH_VERSION) {
            return request.groups();
        }
        var group = new OffsetFetchRequestGroup().groupId(request.groupId());
        if (request.topics() == null) {
            return List.of(group.topics(null));
        }
        for (var topic : request.topics()) {
            group.topics()
                    .add(new OffsetFetchRequestTopics().name(topic.name()).partitionIndexes(topic.partitionIndexes()));
        }
        return List.of(group);
    }

    private CompletableFuture<OffsetFetchResponseGroup> fetch(
            RequestContext context, OffsetFetchRequestGroup group, boolean requireStable, AnswerBudget budget) {
        if (!context.allows(AclOperation.DESCRIBE, ResourceType.GROUP, group.groupId())) {
            return CompletableFuture.completedFuture(failed(context, group, ErrorCode.GROUP_AUTHORIZATION_FAILED));
        }
        boolean byId = context.apiVersion() >= FIRST_TOPIC_ID_VERSION;
        var refused = new ArrayList<OffsetFetchResponseTopics>();
        var accepted = group.topics() == null ? group : accepted(context, group, refused);
        Function<GroupShard, OffsetFetchResponseGroup> query = shard -> shard.fetchOffsets(accepted, requireStable);
        Function<ErrorCode, OffsetFetchResponseGroup> failure = error -> failed(context, group, error);
        var answer = group.topics() == null
                ? budget.read(coordinator, group.groupId(), query, failure)
                : coordinator.read(group.groupId(), query, failure);
        return answer.thenApply(found -> {
            if (found.errorCode() == ErrorCode.NONE.code()) {
                found.topics().addAll(refused);
                if (group.topics() == null) {
                    found.topics()
                            .removeIf(
                                    topic -> !context.allows(AclOperation.DESCRIBE, ResourceType.TOPIC, topic.name()));
                }
                if (byId && group.topics() == null) {
                    identify(found);
                }
            }
            return found;
        });
    }

    /** The topics that exist and that the client may see. */
    private OffsetFetchRequestGroup accepted(
            RequestContext context, OffsetFetchRequestGroup group, List<OffsetFetchResponseTopics> refused) {
        boolean byId = context.apiVersion() >= FIRST_TOPIC_ID_VERSION;
        var accepted = new OffsetFetchRequestGroup()
                .groupId(group.groupId())
                .memberId(group.memberId())
                .memberEpoch(group.memberEpoch());
        for (var topic : group.topics()) {
            String name = byId ? cluster.topicName(topic.topicId()) : topic.name();
            if (name == null) {
                refused.add(failed(topic, ErrorCode.UNKNOWN_TOPIC_ID, null));
            } else if (context.allows(AclOperation.DESCRIBE, ResourceType.TOPIC, name)) {
                accepted.topics().add(topic.name(name));
            } else {
                refused.add(failed(topic, ErrorCode.TOPIC_AUTHORIZATION_FAILED, null));
            }
        }
        return accepted;
    }

    /** Sets the topic ids. Deleted topics no longer have an id, so they are left out. */
    private void identify(OffsetFetchResponseGroup found) {
        found.topics()
                .removeIf(topic ->
                        topic.topicId(cluster.topicId(topic.name())).topicId().equals(Uuid.ZERO));
    }

    private static OffsetFetchResponseGroup failed(
            RequestContext context, OffsetFetchRequestGroup group, ErrorCode error) {
        // Old clients do not retry this request after COORDINATOR_NOT_AVAILABLE.
        var known = error == ErrorCode.COORDINATOR_NOT_AVAILABLE ? ErrorCode.NOT_COORDINATOR : error;
        var failed = new OffsetFetchResponseGroup().groupId(group.groupId());
        // Clients look for these errors, which a fault rule may ask for, only at the partitions.
        boolean isOfPartitions = group.topics() != null
                && (error == ErrorCode.UNSTABLE_OFFSET_COMMIT || error == ErrorCode.TOPIC_AUTHORIZATION_FAILED);
        if (context.apiVersion() >= FIRST_GROUP_ERROR_VERSION && !isOfPartitions) {
            return failed.errorCode(known.code());
        }
        for (var topic : group.topics()) {
            failed.topics().add(failed(topic, known, ""));
        }
        return failed;
    }

    private static OffsetFetchResponseTopics failed(OffsetFetchRequestTopics topic, ErrorCode error, String metadata) {
        var failed = new OffsetFetchResponseTopics().name(topic.name()).topicId(topic.topicId());
        for (int partition : topic.partitionIndexes()) {
            var answer = new OffsetFetchResponsePartitions()
                    .partitionIndex(partition)
                    .committedOffset(NO_OFFSET)
                    .errorCode(error.code());
            failed.partitions().add(metadata == null ? answer : answer.metadata(metadata));
        }
        return failed;
    }

    private static OffsetFetchResponse response(RequestContext context, List<OffsetFetchResponseGroup> groups) {
        var response = new OffsetFetchResponse();
        if (context.apiVersion() >= FIRST_BATCH_VERSION) {
            return response.groups(groups);
        }
        var group = groups.get(0);
        response.errorCode(group.errorCode());
        for (var topic : group.topics()) {
            var old = new OffsetFetchResponseTopic().name(topic.name());
            for (var partition : topic.partitions()) {
                var answer = new OffsetFetchResponsePartition()
                        .partitionIndex(partition.partitionIndex())
                        .committedOffset(partition.committedOffset())
                        .metadata(partition.metadata())
                        .errorCode(partition.errorCode());
                old.partitions()
                        .add(
                                context.apiVersion() >= FIRST_EPOCH_VERSION
                                        ? answer.committedLeaderEpoch(partition.committedLeaderEpoch())
                                        : answer);
            }
            response.topics().add(old);
        }
        return response;
    }

    @Override
    public OffsetFetchResponse failure(RequestContext context, OffsetFetchRequest request, ErrorCode error) {
        var failed = new ArrayList<OffsetFetchResponseGroup>();
        for (var group : groups(context, request)) {
            failed.add(failed(context, group, error));
        }
        return response(context, failed);
    }
}
