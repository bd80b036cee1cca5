package io.barnabas.broker.fault;

import java.util.concurrent.CompletionStage;
import java.util.function.Function;

import io.barnabas.broker.request.Access;
import io.barnabas.broker.request.Handler;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.protocol.TopicIdPartition;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.wire.ApiMessage;

/**
 * A client's request that its handler has not seen yet.
 *
 * @param topicNames returns null for an unknown id
 */
record InterceptedRequest(
        Access access,
        Handler<ApiMessage> handler,
        RequestContext context,
        ApiMessage message,
        long retainedBytes,
        Function<Uuid, String> topicNames) {
    /** Checks the permissions and calls the handler, as if there were no rules. */
    CompletionStage<ApiMessage> proceed() {
        return access.call(handler, context, message, retainedBytes).thenApply(ApiMessage.class::cast);
    }

    /** Runs a task on a thread that may call the handler. */
    void resume(Runnable task) {
        context.connection().resume(handler.declaration().cost(), task);
    }

    /** A request has either the name or the id of a topic, depending on its version. */
    TopicIdPartition partition(String topic, Uuid topicId, int index) {
        return new TopicIdPartition(topicId, topicId.equals(Uuid.ZERO) ? topic : topicNames.apply(topicId), index);
    }
}
