package io.barnabas.compat.faults;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/** The figures of a soak: a line for each minute, and the table at the end. Thread-safe. */
final class SoakReport {
    /** The first quarter of a shorter run ends before the nodes have begun to expire what they keep for minutes. */
    private static final Duration SHORTEST_JUDGED = Duration.ofMinutes(30);

    private static final String LINE = "%6s %6s %8s %8s %9s %6s %10s %13s %11s %11s %7s %5s  %s%n";
    private static final String ROW = "%-14s %12s %12s %12s %12s  %s%n";
    private static final double TICKS_PER_SECOND = 100;

    private final long beganNanos = System.nanoTime();
    private final Map<Resource, List<Growth.Sample>> samples = new EnumMap<>(Resource.class);
    private final Map<NodeFault, Integer> faults = new EnumMap<>(NodeFault.class);
    private final List<String> ofThisMinute = new ArrayList<>();
    private Totals totals = new Totals(0, 0, 0, 0, 0);
    private long ticks = cpuTicks();

    /** What has happened since the start. The records are those of {@link Residents}. */
    record Totals(int rounds, long records, long expired, long compacted, long moved) {}

    SoakReport() {
        for (var resource : Resource.values()) {
            samples.put(resource, new ArrayList<>());
        }
        System.out.printf(
                LINE,
                "minute",
                "rounds",
                "records",
                "expired",
                "compacted",
                "moved",
                Resource.HEAP,
                Resource.NATIVE,
                Resource.DESCRIPTORS,
                Resource.NOT_OF_LOGS,
                Resource.THREADS,
                "cores",
                "faults");
    }

    Duration elapsed() {
        return Duration.ofNanos(System.nanoTime() - beganNanos);
    }

    synchronized void add(Strike strike) {
        faults.merge(strike.fault(), 1, Integer::sum);
        ofThisMinute.add(strike.toString());
    }

    synchronized void add(Totals now, Usage usage) {
        totals = now;
        usage.values().forEach((resource, value) -> samples.get(resource).add(new Growth.Sample(elapsed(), value)));
    }

    /** Must be called once a minute. */
    synchronized void printMinute() {
        long before = ticks;
        ticks = cpuTicks();
        System.out.printf(
                LINE,
                elapsed().plusSeconds(30).toMinutes(),
                totals.rounds(),
                totals.records(),
                totals.expired(),
                totals.compacted(),
                totals.moved(),
                latest(Resource.HEAP),
                latest(Resource.NATIVE),
                latest(Resource.DESCRIPTORS),
                latest(Resource.NOT_OF_LOGS),
                latest(Resource.THREADS),
                String.format(Locale.ROOT, "%.2f", (ticks - before) / TICKS_PER_SECOND / 60),
                String.join(", ", ofThisMinute));
        ofThisMinute.clear();
    }

    private String latest(Resource resource) {
        var all = samples.get(resource);
        return all.isEmpty() ? "-" : resource.show(all.get(all.size() - 1).value());
    }

    /** Prints the table, and reports each resource that grows. */
    synchronized void conclude(Anomalies anomalies) {
        var run = elapsed();
        System.out.printf(
                "%n%d rounds in %d min %d s, with the faults %s.%n",
                totals.rounds(), run.toMinutes(), run.toSeconds() % 60, faults);
        System.out.printf(
                "Retention deleted %d records, compaction %d. Balancing moved %d replicas.%n%n",
                totals.expired(), totals.compacted(), totals.moved());
        System.out.printf(ROW, "node " + Strike.SURVIVOR, "2nd quarter", "3rd quarter", "4th quarter", "may add", "");
        samples.forEach((resource, all) -> {
            var growth = Growth.of(all, run, resource.allowance()).orElse(null);
            if (run.compareTo(SHORTEST_JUDGED) < 0) {
                var why = "not judged in less than " + SHORTEST_JUDGED.toMinutes() + " minutes";
                System.out.printf(ROW, resource, "-", "-", latest(resource), "-", why);
            } else if (growth == null) {
                anomalies.add(resource + ": a quarter has fewer than " + Growth.FEWEST_SAMPLES + " samples");
            } else {
                System.out.printf(
                        ROW,
                        resource,
                        resource.show(growth.second()),
                        resource.show(growth.third()),
                        resource.show(growth.last()),
                        resource.show(growth.allowance()),
                        growth.grows() ? "GROWS" : "does not grow");
                if (growth.grows()) {
                    anomalies.add(resource + " grew by " + resource.show(growth.last() - growth.second()));
                }
            }
        });
    }

    /** The CPU time of this process and of all that it has started, also of those that have ended. */
    private static long cpuTicks() {
        return Stream.concat(
                        Stream.of(ProcessHandle.current()),
                        ProcessHandle.current().descendants())
                .mapToLong(SoakReport::cpuTicks)
                .sum();
    }

    private static long cpuTicks(ProcessHandle process) {
        try {
            var stat = Files.readString(Path.of("/proc", Long.toString(process.pid()), "stat"));
            // After the name come eleven other fields, and then utime, stime, cutime and cstime.
            return Stream.of(stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1))
                    .skip(11)
                    .limit(4)
                    .mapToLong(Long::parseLong)
                    .sum();
        } catch (IOException ended) {
            return 0;
        }
    }
}
