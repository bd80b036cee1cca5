package io.barnabas.broker.tool.balance;

import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

import io.barnabas.broker.client.Deadline;
import io.barnabas.broker.client.Reassignments;
import io.barnabas.protocol.ApiException;

/** Waits, and repeats steps while brokers or controllers are away, until the user interrupts the command. */
final class Retries {
    private static final int SLICE_MS = 20;
    /** The JVM ends ten seconds after Ctrl-C. */
    private static final int TIDY_MS = 8_000;

    private final BooleanSupplier interrupted;
    private final Report report;
    private final Pace pace;
    private Deadline tidyEnd;

    Retries(BooleanSupplier interrupted, Report report, Pace pace) {
        this.interrupted = interrupted;
        this.report = report;
        this.pace = pace;
    }

    /** Whether the user has interrupted the command, and any time for tidying up is over. */
    boolean givesUp() {
        return interrupted.getAsBoolean() && (tidyEnd == null || tidyEnd.hasPassed());
    }

    /** Lets the next steps run for a few seconds in spite of an interruption. */
    void allowTidying() {
        tidyEnd = Deadline.in(TIDY_MS);
    }

    /** Runs a step, which must be safe to repeat, until it gets no temporary error. */
    <T> T get(Supplier<T> step) {
        var quiet = Deadline.in(pace.stuckMs());
        boolean hasTold = false;
        while (true) {
            try {
                return step.get();
            } catch (ApiException e) {
                if (!Reassignments.isTemporary(e)) {
                    throw e;
                }
                if (!hasTold && quiet.hasPassed() && !givesUp()) {
                    hasTold = true;
                    report.notice(e.getMessage() + " Trying again until the cluster answers ...");
                }
                pause(pace.pollMs());
            }
        }
    }

    void run(Runnable step) {
        get(() -> {
            step.run();
            return null;
        });
    }

    void pause(int ms) {
        var end = Deadline.in(ms);
        try {
            while (!givesUp()) {
                if (end.hasPassed()) {
                    return;
                }
                Thread.sleep(end.leftMs(SLICE_MS));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        throw new Stop(Stop.Why.INTERRUPTED, "Interrupted.");
    }
}
