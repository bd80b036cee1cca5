package io.barnabas.compat.programs;

import java.time.Duration;
import java.util.concurrent.Callable;

import io.barnabas.storage.testing.Wait;

/** Waits for a condition with a deadline. */
public final class Waiting {
    private Waiting() {}

    public static void until(String what, Duration deadline, Callable<Boolean> condition) throws InterruptedException {
        Wait.until(what, deadline, condition);
    }
}
