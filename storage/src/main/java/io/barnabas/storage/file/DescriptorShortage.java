package io.barnabas.storage.file;

import java.io.IOException;

import io.barnabas.protocol.pacing.LogRateLimit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Recognizes that a file could not be opened because the process, or the whole system, has too many open files. This is
 * no disk failure.
 */
public final class DescriptorShortage {
    private static final Logger LOG = LoggerFactory.getLogger(DescriptorShortage.class);
    private static final LogRateLimit WARNINGS = LogRateLimit.every(60_000, System::nanoTime);

    private DescriptorShortage() {}

    /** Whether the system reported EMFILE or ENFILE. Java tells these errors only by the text of the message, which the start script keeps in English. */
    public static boolean caused(Throwable failure) {
        for (var cause = failure; cause != null; cause = cause.getCause()) {
            var words = String.valueOf(cause.getMessage());
            // The second text is that of musl, the C library of Alpine Linux.
            if (cause instanceof IOException
                    && (words.contains("Too many open files") || words.contains("No file descriptors available"))) {
                return true;
            }
        }
        return false;
    }

    /** Logs a warning, at most once a minute. */
    static void warn(IOException failure) {
        if (WARNINGS.tryTake()) {
            LOG.warn(
                    "No file descriptor is left ({}); requests that need one fail with KAFKA_STORAGE_ERROR, which clients retry. Raise the"
                            + " limit of open files: `ulimit -n`, or LimitNOFILE of a systemd unit",
                    failure.getMessage());
        }
    }
}
