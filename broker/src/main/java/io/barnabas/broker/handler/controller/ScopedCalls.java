package io.barnabas.broker.handler.controller;

import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

import io.barnabas.broker.request.MutationCall;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.broker.request.ResourceType;
import io.barnabas.metadata.controller.Controller;
import io.barnabas.metadata.controller.limits.RequesterScope;
import io.barnabas.protocol.acl.AclOperation;
import io.barnabas.protocol.message.AlterConfigsRequest;
import io.barnabas.protocol.message.AlterConfigsResponse;
import io.barnabas.protocol.message.CreatePartitionsRequest;
import io.barnabas.protocol.message.CreatePartitionsResponse;
import io.barnabas.protocol.message.CreateTopicsRequest;
import io.barnabas.protocol.message.CreateTopicsResponse;
import io.barnabas.protocol.message.IncrementalAlterConfigsRequest;
import io.barnabas.protocol.message.IncrementalAlterConfigsResponse;

/**
 * The calls with which clients add to the metadata without a permission on the cluster. Each tells the controller how far the
 * client's permissions reach, so that one user cannot take the room of all others.
 */
public final class ScopedCalls {
    /** Only an ACL for all names matches this name. */
    private static final String ANY_NAME = "*";

    private static final int MAX_REMEMBERED = 1_000;

    private final Controller controller;
    private final ChangePolicies policies;
    /** By principal. */
    private final Map<String, RequesterScope.UserHoldings> holdings = new ConcurrentHashMap<>();

    public ScopedCalls(Controller controller, ChangePolicies policies) {
        this.policies = policies;
        this.controller = controller;
    }

    public CompletionStage<CreateTopicsResponse> createTopics(RequestContext context, CreateTopicsRequest request) {
        var scope = scope(
                context,
                context.allowsOnClusterQuietly(AclOperation.CREATE) ? null : topics(context, AclOperation.CREATE),
                null);
        return new MutationCall<CreateTopicsRequest, CreateTopicsResponse>((asked, quota) ->
                        policies.judge(context, scope, judged -> controller.createTopics(asked, quota, judged)))
                .ask(context, request);
    }

    public CompletionStage<CreatePartitionsResponse> createPartitions(
            RequestContext context, CreatePartitionsRequest request) {
        var scope = scope(context, topics(context, AclOperation.ALTER), null);
        return new MutationCall<CreatePartitionsRequest, CreatePartitionsResponse>(
                        (asked, quota) -> controller.createPartitions(asked, quota, scope))
                .ask(context, request);
    }

    public CompletionStage<AlterConfigsResponse> alterConfigs(RequestContext context, AlterConfigsRequest request) {
        return policies.judge(context, ofConfigs(context), scope -> controller.alterConfigs(request, scope));
    }

    public CompletionStage<IncrementalAlterConfigsResponse> incrementalAlterConfigs(
            RequestContext context, IncrementalAlterConfigsRequest request) {
        return policies.judge(context, ofConfigs(context), scope -> controller.incrementalAlterConfigs(request, scope));
    }

    private RequesterScope ofConfigs(RequestContext context) {
        Predicate<String> groups = name -> context.allowsQuietly(AclOperation.ALTER_CONFIGS, ResourceType.GROUP, name);
        return scope(
                context,
                topics(context, AclOperation.ALTER_CONFIGS),
                context.decidesLater() || groups.test(ANY_NAME) ? null : groups);
    }

    private RequesterScope scope(RequestContext context, Predicate<String> topics, Predicate<String> groups) {
        if (topics == null && groups == null) {
            return RequesterScope.EVERYTHING;
        }
        if (holdings.size() >= MAX_REMEMBERED) {
            holdings.clear();
        }
        var user = context.principal().text();
        return new RequesterScope(
                topics, groups, holdings.computeIfAbsent(user, first -> new RequesterScope.UserHoldings()));
    }

    /** Null if the client may do this with every topic. */
    private static Predicate<String> topics(RequestContext context, AclOperation operation) {
        // The controller cannot wait for a plugin to say which topics are the user's.
        if (context.decidesLater() || context.allowsQuietly(operation, ResourceType.TOPIC, ANY_NAME)) {
            return null;
        }
        return name -> context.allowsQuietly(operation, ResourceType.TOPIC, name);
    }
}
