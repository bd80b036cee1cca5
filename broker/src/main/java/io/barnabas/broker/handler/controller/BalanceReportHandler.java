package io.barnabas.broker.handler.controller;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

import io.barnabas.broker.request.AbstractHandler;
import io.barnabas.broker.request.Access;
import io.barnabas.broker.request.Cost;
import io.barnabas.broker.request.Ordering;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.metadata.quorum.VoterRoll;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.acl.AclOperation;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.NodeReportRequest;
import io.barnabas.protocol.message.NodeReportResponse;

/**
 * API 1003 · NodeReport · v0 on a controller. Tells a broker what the automatic balance is doing, for the web page. Tells
 * {@code cluster status} the voters, also while no controller is active, and those that are locked out. Tells
 * the doctor the health of this node, and brokers its time.
 */
public final class BalanceReportHandler extends AbstractHandler<NodeReportRequest> {
    private final Supplier<NodeReportResponse> balance;
    private final Supplier<VoterRoll> voters;
    private final UnaryOperator<List<Integer>> lockedOut;
    private final Supplier<CompletionStage<NodeReportResponse>> health;
    private final Supplier<NodeReportResponse> clock;

    /** @param lockedOut selects the voters whose metadata has another history */
    public BalanceReportHandler(
            Supplier<NodeReportResponse> balance,
            Supplier<VoterRoll> voters,
            UnaryOperator<List<Integer>> lockedOut,
            Supplier<CompletionStage<NodeReportResponse>> health,
            Supplier<NodeReportResponse> clock) {
        super(ApiKey.NODE_REPORT, Access.cluster(AclOperation.CLUSTER_ACTION), Cost.PER_ENTRY, Ordering.ONE_AT_A_TIME);
        this.balance = balance;
        this.voters = voters;
        this.lockedOut = lockedOut;
        this.health = health;
        this.clock = clock;
    }

    @Override
    public CompletionStage<NodeReportResponse> handle(RequestContext context, NodeReportRequest request) {
        if (request.onlyClock()) {
            return CompletableFuture.completedFuture(clock.get());
        }
        var roll = voters.get();
        if (request.onlyHealth()) {
            return health.get().thenApply(report -> withVoters(report, roll));
        }
        return CompletableFuture.completedFuture(
                request.onlyVoters()
                        ? withVoters(new NodeReportResponse(), roll)
                        : balance.get().lockedOutVoters(lockedOut.apply(roll.voters())));
    }

    private static NodeReportResponse withVoters(NodeReportResponse report, VoterRoll roll) {
        return report.voters(roll.voters()).refusingVoters(roll.refusing()).votersIndex(roll.lastIndex());
    }

    @Override
    public NodeReportResponse failure(RequestContext context, NodeReportRequest request, ErrorCode error) {
        return new NodeReportResponse().errorCode(error.code());
    }
}
