package io.barnabas.broker.handler.cluster;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.HashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

import io.barnabas.broker.request.AbstractHandler;
import io.barnabas.broker.request.Access;
import io.barnabas.broker.request.Cost;
import io.barnabas.broker.request.Ordering;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.acl.AclOperation;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.StrayLogsRequest;
import io.barnabas.protocol.message.StrayLogsResponse;
import io.barnabas.protocol.message.StrayLogsResponse.StrayLogReport;
import io.barnabas.storage.store.LogStore;
import io.barnabas.storage.store.StrayLog;

/**
 * API 1011 · StrayLogs · v0, which is our own. Lists or claims the stray logs of this broker, for {@code
 * barnabas topic restore}.
 */
public final class StrayLogsHandler extends AbstractHandler<StrayLogsRequest> {
    private final LogStore logs;
    private final Executor diskThreads;

    public StrayLogsHandler(LogStore logs, Executor diskThreads) {
        super(ApiKey.STRAY_LOGS, Access.cluster(AclOperation.ALTER), Cost.HIGH, Ordering.ONE_AT_A_TIME);
        this.logs = logs;
        this.diskThreads = diskThreads;
    }

    @Override
    public CompletionStage<StrayLogsResponse> handle(RequestContext context, StrayLogsRequest request) {
        if (!logs.offline().isEmpty()) {
            return CompletableFuture.completedFuture(refusal(
                    ErrorCode.KAFKA_STORAGE_ERROR,
                    "The log directories " + logs.offline() + " are offline, and may have stray logs. Repair them, or"
                            + " remove them from log.dirs."));
        }
        return CompletableFuture.supplyAsync(() -> answer(request), diskThreads);
    }

    /** Counts the stray logs without reading them. A directory that cannot be listed is reported elsewhere. */
    public CompletionStage<Integer> count() {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return logs.strays().count();
                    } catch (IOException e) {
                        return 0;
                    }
                },
                diskThreads);
    }

    private StrayLogsResponse answer(StrayLogsRequest request) {
        try {
            if (!request.claims().isEmpty()) {
                var topicIds = new HashMap<String, Uuid>();
                request.claims().forEach(claim -> topicIds.put(claim.path(), claim.topicId()));
                logs.strays().claim(topicIds);
                return new StrayLogsResponse();
            }
            var reports =
                    logs.strays().list().stream().map(StrayLogsHandler::report).toList();
            return new StrayLogsResponse().logs(reports);
        } catch (NoSuchFileException e) {
            return refusal(ErrorCode.INVALID_REQUEST, e.getFile() + " is not a stray log of this broker.");
        } catch (IOException e) {
            return refusal(ErrorCode.KAFKA_STORAGE_ERROR, "Cannot use the stray logs: " + e);
        }
    }

    private static StrayLogReport report(StrayLog log) {
        return new StrayLogReport()
                .path(log.path().toString())
                .topic(log.partition().topic())
                .topicId(log.topicId())
                .partition(log.partition().partition())
                .startOffset(log.startOffset())
                .endOffset(log.endOffset())
                .leaderEpoch(log.leaderEpoch())
                .sizeBytes(log.sizeBytes())
                .wasTiered(log.wasTiered());
    }

    private static StrayLogsResponse refusal(ErrorCode error, String message) {
        return new StrayLogsResponse().errorCode(error.code()).errorMessage(message);
    }

    @Override
    public StrayLogsResponse failure(RequestContext context, StrayLogsRequest request, ErrorCode error) {
        return refusal(error, error.message());
    }
}
