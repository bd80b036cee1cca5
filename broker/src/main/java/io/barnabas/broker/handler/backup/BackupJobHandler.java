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
import io.barnabas.protocol.message.BackupJobRequest;
import io.barnabas.protocol.message.BackupJobResponse;

/**
 * API 1017 · BackupJob · v0, which is our own. It needs no permission on topics or groups: whoever may alter the
 * cluster can grant themselves any.
 */
public final class BackupJobHandler extends AbstractHandler<BackupJobRequest> {
    private final Supplier<Optional<BackupManager>> backups;

    /** @param backups empty if this broker has no store */
    public BackupJobHandler(Supplier<Optional<BackupManager>> backups) {
        super(ApiKey.BACKUP_JOB, Access.cluster(AclOperation.ALTER), Cost.HIGH, Ordering.ONE_AT_A_TIME);
        this.backups = backups;
    }

    @Override
    public CompletionStage<BackupJobResponse> handle(RequestContext context, BackupJobRequest request) {
        return backups.get()
                .map(manager ->
                        manager.jobs().answer(request, context.principal().text()))
                .orElseGet(BackupFailures::withoutStore)
                .exceptionally(failure -> new BackupJobResponse()
                        .errorCode(BackupFailures.code(failure).code())
                        .errorMessage(BackupFailures.message(failure)));
    }

    @Override
    public BackupJobResponse failure(RequestContext context, BackupJobRequest request, ErrorCode error) {
        return new BackupJobResponse().errorCode(error.code());
    }
}
