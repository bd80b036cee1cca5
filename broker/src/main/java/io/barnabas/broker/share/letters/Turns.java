package io.barnabas.broker.share.letters;

import java.util.ArrayDeque;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** Lets a limited number of asynchronous tasks be under way at a time, in the order of their arrival. Any thread. */
final class Turns {
    private final int max;
    private final Executor threads;
    /** Guarded by this object, like {@link #underWay}. */
    private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();

    private int underWay;

    Turns(int max, Executor threads) {
        this.max = max;
        this.threads = threads;
    }

    /** @param task must not throw. Its turn ends when its stage completes */
    void add(Supplier<CompletionStage<?>> task) {
        Runnable turn = () -> task.get().whenComplete((result, failure) -> end());
        synchronized (this) {
            if (underWay == max) {
                waiting.add(turn);
                return;
            }
            underWay++;
        }
        threads.execute(turn);
    }

    private void end() {
        Runnable next;
        synchronized (this) {
            next = waiting.poll();
            if (next == null) {
                underWay--;
                return;
            }
        }
        threads.execute(next);
    }
}
