package io.barnabas.storage.testing;

import java.time.Duration;
import java.util.concurrent.Callable;

import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/** Awaitility as the tests of all modules need it. */
public final class Wait {
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final Duration PATIENCE_WITH_NODES = Duration.ofSeconds(90);

    private Wait() {}

    public static void until(Callable<Boolean> condition) {
        until("the condition holds", PATIENCE, condition);
    }

    /** Waits long enough for whole nodes on a busy machine. */
    public static void await(String what, Callable<Boolean> condition) {
        until(what, PATIENCE_WITH_NODES, condition);
    }

    /** Polls on the caller's thread, because conditions use clients that only one thread may use. */
    public static void until(String what, Duration patience, Callable<Boolean> condition) {
        try {
            Awaitility.await(what)
                    .pollInSameThread()
                    // Tests of faults end other threads with exceptions on purpose.
                    .dontCatchUncaughtExceptions()
                    .pollDelay(Duration.ZERO)
                    .pollInterval(Duration.ofMillis(20))
                    .atMost(patience)
                    .until(condition);
        } catch (ConditionTimeoutException e) {
            throw new AssertionError("Waited in vain for " + patience.toSeconds() + " s: " + what, e);
        }
    }
}
