package io.barnabas.broker.handler.cluster;

import java.util.ArrayList;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

import io.barnabas.broker.job.CompletableFutures;
import io.barnabas.broker.partition.Partitions;
import io.barnabas.broker.repair.LogRepairs;
import io.barnabas.broker.repair.OrderedChecks;
import io.barnabas.broker.request.AbstractHandler;
import io.barnabas.broker.request.Access;
import io.barnabas.broker.request.Cost;
import io.barnabas.broker.request.Ordering;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.acl.AclOperation;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.LogDamageRequest;
import io.barnabas.protocol.message.LogDamageResponse;

/** API 1026 · LogDamage · v0, which is our own. Checks the logs of this broker or gives records up, for {@code barnabas damage}. */
public final class LogDamageHandler extends AbstractHandler<LogDamageRequest> {
    private final Partitions partitions;
    private final LogRepairs repairs;
    private final OrderedChecks checks;

    public LogDamageHandler(Partitions partitions, LogRepairs repairs, OrderedChecks checks) {
        super(ApiKey.LOG_DAMAGE, Access.cluster(AclOperation.ALTER), Cost.HIGH, Ordering.ONE_AT_A_TIME);
        this.partitions = partitions;
        this.repairs = repairs;
        this.checks = checks;
    }

    @Override
    public CompletionStage<LogDamageResponse> handle(RequestContext context, LogDamageRequest request) {
        if (!request.checkId().equals(Uuid.ZERO)) {
            return CompletableFuture.completedFuture(check(request));
        }
        var attempts = new ArrayList<CompletableFuture<Void>>();
        for (var range : request.givenUp()) {
            var partition = partitions.find(new TopicPartition(range.topicName(), range.partitionIndex()));
            if (partition != null && partition.id().topicId().equals(range.topicId())) {
                attempts.add(repairs.giveUp(partition, range.fromOffset(), range.endOffset())
                        .toCompletableFuture());
            }
        }
        return CompletableFutures.allOf(attempts).thenApply(ended -> new LogDamageResponse());
    }

    private LogDamageResponse check(LogDamageRequest request) {
        if (request.startsCheck() && !checks.start(request.checkId(), Set.copyOf(request.topicIds()))) {
            return refusal(
                    ErrorCode.POLICY_VIOLATION, "It is running " + OrderedChecks.MAX_CHECKS + " checks already.");
        }
        return checks.progress(request.checkId())
                .map(progress -> new LogDamageResponse()
                        .isCheckDone(progress.isDone())
                        .checkedBytes(progress.readBytes())
                        .totalBytes(progress.totalBytes())
                        .uncheckedLogs(progress.unreadLogs()))
                .orElseGet(() -> refusal(ErrorCode.RESOURCE_NOT_FOUND, "It has restarted during the check."));
    }

    private static LogDamageResponse refusal(ErrorCode error, String message) {
        return new LogDamageResponse().errorCode(error.code()).errorMessage(message);
    }

    @Override
    public LogDamageResponse failure(RequestContext context, LogDamageRequest request, ErrorCode error) {
        return refusal(error, error.message());
    }
}
