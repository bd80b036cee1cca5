package io.barnabas.broker.tier;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;

/**
 * Those who wait for downloads. A callback cannot be taken off a stage, so requests that time out would pile up there
 * while the store hangs. Thread-safe.
 */
final class DownloadWaiters<T> {
    private final BiConsumer<T, Throwable> wake;
    private final Map<CompletionStage<Void>, Set<T>> byDownload = new HashMap<>();

    /** @param wake gets a waiter and the failure of its download, or null */
    DownloadWaiters(BiConsumer<T, Throwable> wake) {
        this.wake = wake;
    }

    /** @param answered the waiter is forgotten when this completes */
    void add(CompletionStage<Void> download, T waiter, CompletionStage<?> answered) {
        boolean isFirst;
        synchronized (this) {
            isFirst = !byDownload.containsKey(download);
            byDownload.computeIfAbsent(download, first -> new LinkedHashSet<>()).add(waiter);
        }
        answered.whenComplete((result, failure) -> remove(download, waiter));
        if (isFirst) {
            download.whenComplete(
                    (nothing, failure) -> removeAll(download).forEach(each -> wake.accept(each, failure)));
        }
    }

    private synchronized void remove(CompletionStage<Void> download, T waiter) {
        var waiters = byDownload.get(download);
        if (waiters != null) {
            waiters.remove(waiter);
        }
    }

    private synchronized Set<T> removeAll(CompletionStage<Void> download) {
        return byDownload.remove(download);
    }
}
