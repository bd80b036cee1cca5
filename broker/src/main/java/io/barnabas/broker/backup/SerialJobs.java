package io.barnabas.broker.backup;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** Runs one piece of work at a time, because each may hold a whole backup in the heap. Thread-safe. */
final class SerialJobs {
    private final Executor threads;
    private CompletableFuture<?> last = CompletableFuture.completedFuture(null);

    SerialJobs(Executor threads) {
        this.threads = threads;
    }

    synchronized <T> CompletableFuture<T> take(Supplier<CompletableFuture<T>> work) {
        var done = last.thenComposeAsync(ended -> work.get(), threads);
        last = done.handle((result, failure) -> null);
        return done;
    }
}
