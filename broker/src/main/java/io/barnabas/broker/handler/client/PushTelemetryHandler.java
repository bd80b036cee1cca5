package io.barnabas.broker.handler.client;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

import io.barnabas.broker.clientmetrics.ClientMetrics;
import io.barnabas.broker.request.Access;
import io.barnabas.broker.request.Cost;
import io.barnabas.broker.request.Declaration;
import io.barnabas.broker.request.Handler;
import io.barnabas.broker.request.Ordering;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.PushTelemetryRequest;
import io.barnabas.protocol.message.PushTelemetryResponse;

/** API 72 · PushTelemetry · v0. Takes the metrics of a client (KIP-714). */
public final class PushTelemetryHandler implements Handler<PushTelemetryRequest> {
    private final ClientMetrics metrics;

    public PushTelemetryHandler(ClientMetrics metrics) {
        this.metrics = metrics;
    }

    @Override
    public ApiKey api() {
        return ApiKey.PUSH_TELEMETRY;
    }

    @Override
    public Declaration declaration() {
        return new Declaration(Access.FOR_ALL, Cost.HIGH, Ordering.ONE_AT_A_TIME);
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
