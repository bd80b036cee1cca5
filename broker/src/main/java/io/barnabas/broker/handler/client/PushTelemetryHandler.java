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
import io.barnabas.protocol.message.PushTelemetryRequest;
import io.barnabas.protocol.message.PushTelemetryResponse;

/** API 72 · PushTelemetry · v0. Takes the metrics of a client (KIP-714). */
public final class PushTelemetryHandler extends AbstractHandler<PushTelemetryRequest> {
    private final ClientMetrics metrics;

    public PushTelemetryHandler(ClientMetrics metrics) {
        super(ApiKey.PUSH_TELEMETRY, Access.FOR_ALL, Cost.HIGH, Ordering.ONE_AT_A_TIME);
        this.metrics = metrics;
    }

    @Override
    public CompletionStage<PushTelemetryResponse> handle(RequestContext context, PushTelemetryRequest request) {
        return CompletableFuture.completedFuture(new PushTelemetryResponse()
                .errorCode(metrics.push(context, request).code()));
    }

    @Override
    public PushTelemetryResponse failure(RequestContext context, PushTelemetryRequest request, ErrorCode error) {
        return new PushTelemetryResponse().errorCode(error.code());
    }
}
