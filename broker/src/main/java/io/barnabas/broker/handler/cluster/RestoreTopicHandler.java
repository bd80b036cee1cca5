package io.barnabas.broker.handler.cluster;

import java.util.concurrent.CompletionStage;

import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.controlplane.InternalTopic;
import io.barnabas.broker.request.AbstractHandler;
import io.barnabas.broker.request.Access;
import io.barnabas.broker.request.ControllerCall;
import io.barnabas.broker.request.Cost;
import io.barnabas.broker.request.Ordering;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.acl.AclOperation;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.RestoreTopicRequest;
import io.barnabas.protocol.message.RestoreTopicRequest.RestoredTopicConfig;
import io.barnabas.protocol.message.RestoreTopicResponse;

/**
 * API 1012 · RestoreTopic · v0, which is our own. Creates a topic for stray logs. It needs no permission on the topic:
 * whoever may alter the cluster can grant themselves any.
 */
public final class RestoreTopicHandler extends AbstractHandler<RestoreTopicRequest> {
    private final ControllerCall<RestoreTopicRequest, RestoreTopicResponse> controller;
    private final BrokerConfig config;

    public RestoreTopicHandler(
            ControllerCall<RestoreTopicRequest, RestoreTopicResponse> controller, BrokerConfig config) {
        super(ApiKey.RESTORE_TOPIC, Access.cluster(AclOperation.ALTER), Cost.HIGH, Ordering.ONE_AT_A_TIME);
        this.controller = controller;
        this.config = config;
    }

    @Override
    public CompletionStage<RestoreTopicResponse> handle(RequestContext context, RestoreTopicRequest request) {
        var internal = InternalTopic.named(request.name());
        // The broker fills them in, and the controller keeps them, because its own file may lack these keys.
        if (internal != null && request.configs().isEmpty()) {
            request.configs(internal.configs(config).entrySet().stream()
                    .map(entry -> new RestoredTopicConfig().name(entry.getKey()).value(entry.getValue()))
                    .toList());
        }
        return controller.ask(context, request);
    }

    @Override
    public RestoreTopicResponse failure(RequestContext context, RestoreTopicRequest request, ErrorCode error) {
        var message = error == ErrorCode.UNSUPPORTED_VERSION
                ? "The active controller runs an earlier release, which cannot restore topics. Upgrade it first."
                : error.message();
        return new RestoreTopicResponse().errorCode(error.code()).errorMessage(message);
    }
}
