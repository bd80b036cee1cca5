package io.barnabas.broker.handler.backup;

import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

import io.barnabas.broker.backup.BackupFailures;
import io.barnabas.broker.backup.BackupManager;
import io.barnabas.broker.request.AbstractHandler;
import io.barnabas.broker.request.Access;
import io.barnabas.broker.request.Cost;
import io.barnabas.broker.request.Ordering;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.acl.AclOperation;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.BackupStepRequest;
import io.barnabas.protocol.message.BackupStepResponse;

/**
 * API 1018 · BackupStep · v0, which is our own. A coordinator or a leader does its part of a backup or a restore.
 */
public final class BackupStepHandler extends AbstractHandler<BackupStepRequest> {
    private final Supplier<Optional<BackupManager>> backups;

    /** @param backups empty if this broker has no store */
    public BackupStepHandler(Supplier<Optional<BackupManager>> backups) {
        super(ApiKey.BACKUP_STEP, Access.cluster(AclOperation.CLUSTER_ACTION), Cost.HIGH, Ordering.ONE_AT_A_TIME);
        this.backups = backups;
    }

    @Override
    public CompletionStage<BackupStepResponse> handle(RequestContext context, BackupStepRequest request) {
        return backups.get()
                .map(manager -> manager.steps().answer(request))
                .orElseGet(BackupFailures::withoutStore)
                .exceptionally(failure -> new BackupStepResponse()
                        .errorCode(BackupFailures.code(failure).code())
                        .errorMessage(BackupFailures.message(failure)));
    }

    @Override
    public BackupStepResponse failure(RequestContext context, BackupStepRequest request, ErrorCode error) {
        return new BackupStepResponse().errorCode(error.code());
    }
}
