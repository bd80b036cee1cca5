package io.barnabas.broker.backup;

import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

import io.barnabas.broker.job.CompletableFutures;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Turns the failure of a backup or a restore into an error code and a sentence. */
public final class BackupFailures {
    private static final Logger LOG = LoggerFactory.getLogger(BackupFailures.class);

    private BackupFailures() {}

    public static <T> CompletableFuture<T> withoutStore() {
        return CompletableFuture.failedFuture(new ApiException(
                ErrorCode.INVALID_CONFIG, "The broker has no object store. Set remote.store.url on every node."));
    }

    /** Something that the operator must change, and that a retry would meet again. */
    static ApiException refusal(String message) {
        return new ApiException(ErrorCode.INVALID_REQUEST, message);
    }

    public static ErrorCode code(Throwable thrown) {
        var failure = CompletableFutures.unwrap(thrown);
        return failure instanceof ApiException known
                ? known.error()
                : failure instanceof IOException ? ErrorCode.KAFKA_STORAGE_ERROR : ErrorCode.UNKNOWN_SERVER_ERROR;
    }

    /** Logs a failure that is a bug. */
    public static String message(Throwable thrown) {
        var failure = CompletableFutures.unwrap(thrown);
        if (failure instanceof ApiException || failure instanceof IOException) {
            var message = Objects.toString(failure.getMessage(), failure.toString());
            return message.endsWith(".") || message.endsWith("?") ? message : message + ".";
        }
        LOG.error("A backup or a restore failed unexpectedly", failure);
        return failure + ".";
    }
}
