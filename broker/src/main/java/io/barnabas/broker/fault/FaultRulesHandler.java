package io.barnabas.broker.fault;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

import io.barnabas.broker.request.AbstractHandler;
import io.barnabas.broker.request.Access;
import io.barnabas.broker.request.Cost;
import io.barnabas.broker.request.Ordering;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.acl.AclOperation;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.FaultRulesRequest;
import io.barnabas.protocol.message.FaultRulesResponse;

/** API 1041 · FaultRules · v0, which is our own. Changes and lists the rules of this broker, for {@code barnabas fault}. */
public final class FaultRulesHandler extends AbstractHandler<FaultRulesRequest> {
    private final ActiveRules rules;

    public FaultRulesHandler(ActiveRules rules) {
        super(ApiKey.FAULT_RULES, Access.cluster(AclOperation.ALTER), Cost.HIGH, Ordering.ONE_AT_A_TIME);
        this.rules = rules;
    }

    @Override
    public CompletionStage<FaultRulesResponse> handle(RequestContext context, FaultRulesRequest request) {
        request.remove().forEach(rules::remove);
        var response = new FaultRulesResponse();
        try {
            var reported = request.add() == null
                    ? rules.all()
                    : List.of(rules.add(request.add(), request.id(), request.mayRaiseId()));
            reported.forEach(rule -> response.rules()
                    .add(new FaultRulesResponse.FaultRuleReport()
                            .id(rule.id())
                            .text(rule.text())
                            .hits(rule.hits())));
        } catch (IllegalArgumentException e) {
            response.errorCode(ErrorCode.INVALID_REQUEST.code()).errorMessage(e.getMessage());
        }
        return CompletableFuture.completedFuture(response.lastId(rules.lastId()));
    }

    @Override
    public FaultRulesResponse failure(RequestContext context, FaultRulesRequest request, ErrorCode error) {
        return new FaultRulesResponse().errorCode(error.code());
    }
}
