package io.barnabas.broker.registry.store;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;

import io.barnabas.broker.time.Timer;

/** Makes sure that each call of the store ends: at its deadline, or when the broker stops. Any thread. */
final class OpenCalls {
    static final long TIMEOUT_MS = 10_000;

    private final Timer timer;

    /** What ends each call early. Guarded by this object, like {@link #closed}. */
    private final Set<Runnable> aborts = new LinkedHashSet<>();

    private boolean closed;

    OpenCalls(Timer timer) {
        this.timer = timer;
    }

    /** Runs {@code abort}, which must complete the call or add it again, if that takes too long. */
    void add(CompletionStage<?> call, Runnable abort) {
        if (!admit(abort)) {
            abort.run();
            return;
        }
        var deadline = timer.schedule(TIMEOUT_MS, abort);
        call.whenComplete((result, failure) -> {
            deadline.cancel();
            forget(abort);
        });
    }

    private synchronized boolean admit(Runnable abort) {
        return !closed && aborts.add(abort);
    }

    private synchronized void forget(Runnable abort) {
        aborts.remove(abort);
    }

    void close() {
        List<Runnable> open;
        synchronized (this) {
            closed = true;
            open = List.copyOf(aborts);
        }
        open.forEach(Runnable::run);
    }
}
