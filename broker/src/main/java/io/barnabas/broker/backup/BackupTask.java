package io.barnabas.broker.backup;

import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

import io.barnabas.protocol.message.BackupJobResponse;

/** A backup or a restore, as a {@link BackupJob} runs it. The methods are called in this order, and do not block. */
interface BackupTask {
    /** Changes nothing. The problems of the response are obstacles. */
    CompletableFuture<BackupJobResponse> plan();

    CompletableFuture<BackupJobResponse> run();

    /** Waits for what goes on without this job. */
    default CompletableFuture<BackupJobResponse> watch(BackupJobResponse result, BooleanSupplier isWanted) {
        return CompletableFuture.completedFuture(result);
    }

    /** What it does now. Any thread. */
    BackupJobResponse progress();
}
