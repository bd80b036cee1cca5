package io.barnabas.compat.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/** What Linux's scheduler has counted for each thread of some processes. */
record ThreadSchedules(Map<Path, ScheduleCounts> threads) {
    /**
     * @param waitingNanos the time in which a thread could have run, but had no core
     * @param switches how often it was given a core
     */
    record ScheduleCounts(long runningNanos, long waitingNanos, long switches) {
        private static final ScheduleCounts NONE = new ScheduleCounts(0, 0, 0);

        private ScheduleCounts plus(ScheduleCounts other) {
            return new ScheduleCounts(
                    runningNanos + other.runningNanos, waitingNanos + other.waitingNanos, switches + other.switches);
        }

        private ScheduleCounts minus(ScheduleCounts other) {
            return new ScheduleCounts(
                    runningNanos - other.runningNanos, waitingNanos - other.waitingNanos, switches - other.switches);
        }

        double waitingPerRunning() {
            return (double) waitingNanos / runningNanos;
        }
    }

    static ThreadSchedules of(Cpu processes) throws IOException {
        var threads = new HashMap<Path, ScheduleCounts>();
        for (var thread : processes.threads(name -> true)) {
            try {
                var fields =
                        Files.readString(thread.resolve("schedstat")).strip().split(" ", -1);
                threads.put(
                        thread,
                        new ScheduleCounts(
                                Long.parseLong(fields[0]), Long.parseLong(fields[1]), Long.parseLong(fields[2])));
            } catch (IOException e) {
                if (Files.exists(thread)) {
                    throw e;
                }
            }
        }
        return new ThreadSchedules(threads);
    }

    /** The sum of all threads, except those that have ended meanwhile. */
    ScheduleCounts since(ThreadSchedules before) {
        return threads.entrySet().stream()
                .map(thread ->
                        thread.getValue().minus(before.threads.getOrDefault(thread.getKey(), ScheduleCounts.NONE)))
                .reduce(ScheduleCounts.NONE, ScheduleCounts::plus);
    }
}
