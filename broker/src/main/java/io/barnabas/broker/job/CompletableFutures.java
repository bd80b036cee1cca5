package io.barnabas.broker.job;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** What {@link CompletableFuture} lacks. */
public final class CompletableFutures {
    private CompletableFutures() {}

    public static CompletableFuture<Void> allOf(Collection<? extends CompletableFuture<?>> futures) {
        return CompletableFuture.allOf(futures.toArray(new CompletableFuture<?>[0]));
    }

    /** Completes with the results of all futures, in the same order. */
    public static <R> CompletableFuture<List<R>> inOrder(Collection<CompletableFuture<R>> futures) {
        return allOf(futures).thenApply(done -> {
            var results = new ArrayList<R>(futures.size());
            futures.forEach(future -> results.add(future.join()));
            return results;
        });
    }

    /** The failure without the wrapper that a dependent stage adds; null for null. */
    public static Throwable unwrap(Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
    }
}
