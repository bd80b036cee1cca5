package io.barnabas.broker.handler.topic;

import java.net.InetAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

import io.barnabas.broker.controlplane.Cluster;
import io.barnabas.broker.request.Authorizer;
import io.barnabas.broker.request.Connection;
import io.barnabas.broker.request.Handler;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.broker.request.ResourceType;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.acl.AclOperation;
import io.barnabas.protocol.message.CreatePartitionsRequest;
import io.barnabas.protocol.message.CreateTopicsRequest;
import io.barnabas.protocol.message.DeleteTopicsRequest;
import io.barnabas.protocol.wire.ApiMessage;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The error response also names the topics that were denied, because a client may take a missing result for success. */
class FailedForwardingTest {
    private static final List<String> BOTH = List.of("allowed", "denied");
    private static final Authorizer BY_NAME = new Authorizer() {
        @Override
        public boolean allows(
                RequestContext context, AclOperation operation, ResourceType type, String name, boolean audited) {
            return name.startsWith("allowed");
        }

        @Override
        public boolean allowsAny(RequestContext context, AclOperation operation, ResourceType type) {
            return true;
        }
    };

    private ApiMessage forwarded;

    @Test
    void createTopics() {
        check(new CreateTopicsHandler(this::fail), names -> {
            var request = new CreateTopicsRequest().timeoutMs(7).validateOnly(true);
            names.forEach(name -> request.topics().add(new CreateTopicsRequest.CreatableTopic().name(name)));
            return request;
        });
    }

    @Test
    void createPartitions() {
        check(new CreatePartitionsHandler(this::fail), names -> {
            var request = new CreatePartitionsRequest().timeoutMs(7).validateOnly(true);
            names.forEach(name -> request.topics().add(new CreatePartitionsRequest.CreatePartitionsTopic().name(name)));
            return request;
        });
    }

    @Test
    void deleteTopics() {
        check(new DeleteTopicsHandler(this::fail, Cluster.withoutReplicas(1, "cluster"), true), names -> {
            var request = new DeleteTopicsRequest().timeoutMs(7);
            request.topicNames().addAll(names);
            names.forEach(name -> request.topics().add(new DeleteTopicsRequest.DeleteTopicState().name(name + "-v6")));
            return request;
        });
    }

    private <R> CompletionStage<R> fail(RequestContext context, ApiMessage request) {
        forwarded = request;
        return CompletableFuture.failedFuture(new IllegalStateException("no controller for " + context.api()));
    }

    private <Q extends ApiMessage> void check(Handler<Q> handler, Function<List<String>, Q> requestFor) {
        var client = new Connection(1, "L", InetAddress.getLoopbackAddress(), Runnable::run, BY_NAME);
        var context = new RequestContext(client, handler.api(), handler.api().highestVersion(), 1, "");
        var request = requestFor.apply(BOTH);
        assertTrue(handler.handle(context, request).toCompletableFuture().isCompletedExceptionally());
        assertEquals(requestFor.apply(List.of("allowed")), forwarded);
        assertEquals(
                handler.failure(context, requestFor.apply(BOTH), ErrorCode.REQUEST_TIMED_OUT),
                handler.failure(context, request, ErrorCode.REQUEST_TIMED_OUT));
    }
}
