package io.barnabas.broker.handler.controller;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

import io.barnabas.broker.client.access.Operation;
import io.barnabas.broker.request.Access;
import io.barnabas.broker.request.Cost;
import io.barnabas.broker.request.Declaration;
import io.barnabas.broker.request.Handler;
import io.barnabas.broker.request.Ordering;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.NodeReportRequest;
import io.barnabas.protocol.message.NodeReportResponse;

/**
 * API 1003 · NodeReport · v0 on a controller. Tells a broker what the automatic balance is doing, for the web page.
 */
public final class BalanceReportHandler implements Handler<NodeReportRequest> {
    private final Supplier<NodeReportResponse> balance;

    public BalanceReportHandler(Supplier<NodeReportResponse> balance) {
        this.balance = balance;
    }

    @Override
    public ApiKey api() {
        return ApiKey.NODE_REPORT;
    }

    @Override
    public Declaration declaration() {
        return new Declaration(Access.cluster(Operation.CLUSTER_ACTION), Cost.PER_ENTRY, Ordering.ONE_AT_A_TIME);
    }

    @Override
    public CompletionStage<NodeReportResponse> handle(RequestContext context, NodeReportRequest request) {
        return CompletableFuture.completedFuture(balance.get());
    }

    @Override
    public NodeReportResponse failure(RequestContext context, NodeReportRequest request, ErrorCode error) {
        return new NodeReportResponse().errorCode(error.code());
    }
}
