package io.barnabas.broker.partition;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

import io.barnabas.broker.time.Timer;

/** Counts the changes that workers have been given, and tells when those up to some moment are done. Any thread. */
final class MetadataBarrier {
    /** A worker that is stuck must not keep the broker from showing new metadata of other partitions. */
    private static final long PATIENCE_MS = 1_000;

    private final Timer timer;

    // Guarded by this object.
    private final ArrayDeque<Round> awaited = new ArrayDeque<>();
    private Round current = new Round(0);
    /** Null while nothing is awaited. */
    private Patience patience;

    MetadataBarrier(Timer timer) {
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
                update(() -> ended(round));
            }
        };
    }

    private void ended(Round round) {
        if (round.open == 0) {
            // Nobody waits for it any more.
            return;
        }
        round.open--;
        if (patience != null) {
            patience.firstSpared = Math.min(patience.firstSpared, round.number);
        }
    }

    /**
     * Completes when all changes so far have run, or when none of them has ended for a second. A later stage does not
     * complete before these conditions hold for the earlier ones.
     */
    CompletionStage<Void> settled() {
        var settled = new CompletableFuture<Void>();
        update(() -> {
            current.settled = settled;
            awaited.add(current);
            current = new Round(current.number + 1);
        });
        return settled;
    }

    private void update(Runnable step) {
        var reached = new ArrayList<Round>(0);
        synchronized (this) {
            step.run();
            while (!awaited.isEmpty() && awaited.peek().open == 0) {
                reached.add(awaited.poll());
            }
            if (!awaited.isEmpty() && patience == null) {
                var next = new Patience(current.number);
                next.deadline = timer.schedule(PATIENCE_MS, () -> update(() -> giveUp(next)));
                patience = next;
            } else if (awaited.isEmpty() && patience != null) {
                patience.deadline.cancel();
                patience = null;
            }
        }
        reached.forEach(round -> round.settled.complete(null));
    }

    private void giveUp(Patience ended) {
        if (ended != patience) {
            // It was cancelled too late.
            return;
        }
        patience = null;
        for (var round : awaited) {
            if (round.number < ended.firstSpared) {
                round.open = 0;
            }
        }
    }

    /** The changes between two calls of {@link #settled}. */
    private static final class Round {
        private final long number;
        private int open;
        private CompletableFuture<Void> settled;

        private Round(long number) {
            this.number = number;
        }
    }

    /** One second of waiting. */
    private static final class Patience {
        /** The oldest round that has advanced or begun in this second. Later ones may only be queued behind it. */
        private long firstSpared;

        private Timer.Deadline deadline;

        private Patience(long firstSpared) {
            this.firstSpared = firstSpared;
        }
    }
}
