package io.barnabas.broker.partition;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

import io.barnabas.broker.time.Timer;

/** Counts the changes that workers have been given, and tells when those up to some moment are done. Any thread. */
final class Settling {
    /** A worker that is stuck must not keep the broker from showing new metadata of other partitions. */
    private static final long PATIENCE_MS = 1_000;

    private final Timer timer;

    // Guarded by this object.
    private final ArrayDeque<Round> awaited = new ArrayDeque<>();
    private Round current = new Round();
    private long done;
    private Timer.Deadline patience;

    Settling(Timer timer) {
        this.timer = timer;
    }

    /** Returns a task that counts as a change until it has run. */
    synchronized Runnable counting(Runnable change) {
        var round = current;
        round.open++;
        return () -> {
            try {
                change.run();
            } finally {
                update(() -> {
                    round.open--;
                    done++;
                });
            }
        };
    }

    /**
     * Completes when all changes so far have run, or when no change has ended for a second. A later stage does not
     * complete before these conditions hold for the earlier ones.
     */
    CompletionStage<Void> settled() {
        var settled = new CompletableFuture<Void>();
        update(() -> {
            current.settled = settled;
            awaited.add(current);
            current = new Round();
        });
        return settled;
    }

    private void update(Runnable step) {
        var reached = new ArrayList<Round>(0);
        synchronized (this) {
            step.run();
            while (!awaited.isEmpty() && awaited.peek().open <= 0) {
                reached.add(awaited.poll());
            }
            if (!awaited.isEmpty() && patience == null) {
                long doneBefore = done;
                patience = timer.schedule(PATIENCE_MS, () -> update(() -> giveUpUnlessBeyond(doneBefore)));
            } else if (awaited.isEmpty() && patience != null) {
                patience.cancel();
                patience = null;
            }
        }
        reached.forEach(round -> round.settled.complete(null));
    }

    private void giveUpUnlessBeyond(long doneBefore) {
        patience = null;
        if (done == doneBefore) {
            awaited.forEach(round -> round.open = 0);
        }
    }

    /** The changes between two calls of {@link #settled}. */
    private static final class Round {
        private int open;
        private CompletableFuture<Void> settled;
    }
}
