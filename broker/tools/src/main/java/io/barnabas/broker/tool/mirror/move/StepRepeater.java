package io.barnabas.broker.tool.mirror.move;

import java.util.function.Supplier;

import io.barnabas.broker.client.ErrorCategories;
import io.barnabas.broker.client.connection.ClientClock;
import io.barnabas.broker.tool.mirror.CommandOutput;
import io.barnabas.broker.tool.mirror.MirrorClusters;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.pacing.ExponentialBackoff;

/**
 * Repeats a step until it succeeds. A step looks at both clusters anew each time, so the same code serves a lost
 * response, a change of leaders, and a command that is run again after a kill.
 */
final class StepRepeater {
    private static final ExponentialBackoff BACKOFF = new ExponentialBackoff(10, 200);
    private static final long PROGRESS_AFTER_MS = 1_000;
    private static final long UNDO_MS = 60_000;
    private static final long UNDO_AFTER_INTERRUPT_MS = 3_000;

    private final ClientClock clock;
    private final CommandOutput output;
    private final long timeoutMs;
    private final long afterInterruptMs;

    StepRepeater(MirrorClusters migration, long timeoutMs) {
        this(migration, timeoutMs, 0);
    }

    /** For taking back a change. Until that is done, producers are locked out, so it outlasts Ctrl-C for a while. */
    static StepRepeater toUndo(MirrorClusters migration) {
        return new StepRepeater(migration, UNDO_MS, UNDO_AFTER_INTERRUPT_MS);
    }

    private StepRepeater(MirrorClusters migration, long timeoutMs, long afterInterruptMs) {
        this.afterInterruptMs = afterInterruptMs;
        this.clock = migration.clock();
        this.output = migration.output();
        this.timeoutMs = timeoutMs;
    }

    /** A step throws this to be tried again. The sentence says what is missing. */
    static ApiException notYet(String sentence) {
        return new ApiException(ErrorCode.OPERATION_NOT_ATTEMPTED, sentence);
    }

    void until(Runnable step) {
        get(() -> {
            step.run();
            return true;
        });
    }

    /** @throws ApiException if the time is over, the user interrupts, or the step has an error that will not pass */
    <T> T get(Supplier<T> step) {
        long startMs = 0;
        long toldMs = 0;
        for (int failures = 0; ; failures++) {
            try {
                return step.get();
            } catch (ApiException e) {
                if (!passes(e.error())) {
                    throw e;
                }
                long nowMs = clock.nowMs();
                if (failures == 0) {
                    // The work before the first failure, such as a long comparison, is no waiting.
                    startMs = nowMs;
                    toldMs = nowMs;
                }
                if (clock.isInterrupted() && nowMs - startMs >= afterInterruptMs) {
                    throw CutOverPhrases.refusal("Interrupted. " + e.getMessage());
                }
                if (nowMs - startMs >= timeoutMs) {
                    throw new ApiException(
                            ErrorCode.REQUEST_TIMED_OUT,
                            "Gave up after " + (nowMs - startMs) / 1_000 + " s. " + e.getMessage());
                }
                if (nowMs - toldMs >= PROGRESS_AFTER_MS) {
                    toldMs = nowMs;
                    output.progress("Waiting: " + e.getMessage());
                }
            }
            clock.pause(BACKOFF.pauseMs(failures));
        }
    }

    /** Whether another attempt may go better. */
    static boolean passes(ErrorCode error) {
        return switch (error) {
            case OPERATION_NOT_ATTEMPTED, THROTTLING_QUOTA_EXCEEDED, ILLEGAL_GENERATION -> true;
            // The topic has been replaced by another one.
            case INCONSISTENT_TOPIC_ID -> false;
            default -> ErrorCategories.isTemporary(error);
        };
    }
}
