package io.barnabas.storage.store;

import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import io.barnabas.protocol.TopicPartition;
import io.barnabas.storage.dir.LogDirectory;
import io.barnabas.storage.runtime.Clock;

/**
 * Lets one thread at a time create a log for a partition, and one in a log directory. So each choice of a directory
 * counts the logs before it, and a stalled disk keeps only one thread while others can be chosen. Thread-safe.
 */
final class CreationTurns {
    private static final long STALLED_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** How often a waiting thread checks whether its directory has stalled. */
    private static final long LOOK_MS = 100;

    private final Clock clock;

    // Guarded by this object.
    private final Set<TopicPartition> partitions = new HashSet<>();
    private final Map<LogDirectory, Long> takenNanos = new HashMap<>();

    CreationTurns(Clock clock) {
        this.clock = clock;
    }

    /** Waits until no other thread has this partition. The caller must {@link #release(TopicPartition)} it. */
    synchronized void take(TopicPartition partition) {
        await(() -> partitions.add(partition) ? partition : null);
    }

    synchronized void release(TopicPartition partition) {
        partitions.remove(partition);
        notifyAll();
    }

    /**
     * Waits until no other thread has the best of these directories, and returns it. One that another thread has had
     * for a second comes last. The caller must {@link #release(LogDirectory)} it.
     *
     * @param candidates at least one; of equal ones, the first is the best
     */
    synchronized LogDirectory takeBest(List<LogDirectory> candidates, Comparator<LogDirectory> order) {
        var stalledLast = Comparator.comparing(this::isStalled).thenComparing(order);
        return await(() -> {
            var best = Collections.min(candidates, stalledLast);
            return takenNanos.putIfAbsent(best, clock.nanoTime()) == null ? best : null;
        });
    }

    synchronized void release(LogDirectory directory) {
        takenNanos.remove(directory);
        notifyAll();
    }

    private boolean isStalled(LogDirectory directory) {
        var sinceNanos = takenNanos.get(directory);
        return sinceNanos != null && clock.nanoTime() - sinceNanos >= STALLED_NANOS;
    }

    /** Repeats an attempt until its result is not null. */
    private synchronized <T> T await(Supplier<T> attempt) {
        boolean interrupted = false;
        T taken = attempt.get();
        while (taken == null) {
            try {
                wait(LOOK_MS);
            } catch (InterruptedException e) {
                interrupted = true;
            }
            taken = attempt.get();
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
        return taken;
    }
}
