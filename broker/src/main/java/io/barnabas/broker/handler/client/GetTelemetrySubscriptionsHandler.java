package io.barnabas.broker.handler.client;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

import io.barnabas.broker.clientmetrics.ClientMetrics;
import io.barnabas.broker.request.AbstractHandler;
import io.barnabas.broker.request.Access;
import io.barnabas.broker.request.Cost;
import io.barnabas.broker.request.Ordering;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.GetTelemetrySubscriptionsRequest;
import io.barnabas.protocol.message.GetTelemetrySubscriptionsResponse;

/** API 71 · GetTelemetrySubscriptions · v0. Tells a client which of its metrics to push, and how often (KIP-714). */
public final class GetTelemetrySubscriptionsHandler extends AbstractHandler<GetTelemetrySubscriptionsRequest> {
    private final ClientMetrics metrics;

    public GetTelemetrySubscriptionsHandler(ClientMetrics metrics) {
        super(ApiKey.GET_TELEMETRY_SUBSCRIPTIONS, Access.FOR_ALL, Cost.HIGH, Ordering.ONE_AT_A_TIME);
        this.metrics = metrics;
    }

    @Override
    public CompletionStage<GetTelemetrySubscriptionsResponse> handle(
            RequestContext context, GetTelemetrySubscriptionsRequest request) {
        return CompletableFuture.completedFuture(metrics.subscribe(context, request.clientInstanceId()));
    }

    @Override
    public GetTelemetrySubscriptionsResponse failure(
            RequestContext context, GetTelemetrySubscriptionsRequest request, ErrorCode error) {
        return new GetTelemetrySubscriptionsResponse().errorCode(error.code());
    }
}
