package io.barnabas.compat.bench;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** CPU time (user and system) and memory of some processes together, as Linux reports them. */
final class Cpu {
    private static final double TICKS_PER_S = 100;
    private static final int UTIME_FIELD = 11;
    private static final int CUTIME_FIELD = 13;

    private final List<Path> processes;

    Cpu(List<Long> pids) {
        this(pids.stream().map(pid -> Path.of("/proc", pid.toString())));
    }

    private Cpu(Stream<Path> processes) {
        this.processes = processes.toList();
    }

    /** These processes and the others together. */
    Cpu and(Cpu others) {
        return new Cpu(Stream.concat(processes.stream(), others.processes.stream()));
    }

    /** CPU time of all threads, including those that have ended. */
    double totalS() {
        return processes.stream()
                        .mapToLong(process -> ticks(process.resolve("stat")))
                        .sum()
                / TICKS_PER_S;
    }

    /**
     * CPU time without the threads of the JIT compiler. Needs {@code -XX:-UseDynamicNumberOfCompilerThreads}, because
     * the threads must not end.
     */
    double withoutJitS() {
        return totalS() - jitS();
    }

    double jitS() {
        long jit = 0;
        for (var thread : threads(name -> name.startsWith("C1 Compiler") || name.startsWith("C2 Compiler"))) {
            jit += ticks(thread.resolve("stat"));
        }
        return jit / TICKS_PER_S;
    }

    /** CPU time of the processes that this one has started and that have ended. */
    static double ofEndedChildrenS() {
        return ticks(Path.of("/proc/self/stat"), CUTIME_FIELD) / TICKS_PER_S;
    }

    /** What these processes would add to {@link #ofEndedChildrenS} if they ended now. */
    double withEndedChildrenS() {
        long ofChildren = processes.stream()
                .mapToLong(process -> ticks(process.resolve("stat"), CUTIME_FIELD))
                .sum();
        return totalS() + ofChildren / TICKS_PER_S;
    }

    double residentMib() {
        return sum("status", "VmRSS:");
    }

    /** The most that each process has had since its start. */
    double peakResidentMib() {
        return sum("status", "VmHWM:");
    }

    /** Memory of the processes. Pages that are shared with other processes count in proportion. */
    double proportionalMib() {
        return sum("smaps_rollup", "Pss:");
    }

    int threadCount() {
        return threads(name -> true).size();
    }

    private double sum(String file, String key) {
        return processes.stream()
                .mapToDouble(process -> mib(process.resolve(file), key))
                .sum();
    }

    private static double mib(Path file, String key) {
        for (var line : lines(file)) {
            if (line.startsWith(key)) {
                return Long.parseLong(line.replaceAll("[^0-9]", "")) / 1024.0;
            }
        }
        throw new IllegalStateException("no " + key + " in " + file);
    }

    List<Path> threads(Predicate<String> named) {
        var found = new ArrayList<Path>();
        for (var process : processes) {
            addThreads(process, named, found);
        }
        return found;
    }

    private static void addThreads(Path process, Predicate<String> named, List<Path> found) {
        try (var tasks = Files.list(process.resolve("task"))) {
            for (var task : tasks.toList()) {
                try {
                    if (named.test(Files.readString(task.resolve("comm")).strip())) {
                        found.add(task);
                    }
                } catch (NoSuchFileException ended) {
                    // A thread that has ended uses no more CPU time.
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static long ticks(Path stat) {
        return ticks(stat, UTIME_FIELD);
    }

    private static long ticks(Path stat, int userField) {
        var line = lines(stat).get(0);
        // The name of the thread, in parentheses, may contain any characters.
        var fields = line.substring(line.lastIndexOf(')') + 2).split(" ");
        return Long.parseLong(fields[userField]) + Long.parseLong(fields[userField + 1]);
    }

    private static List<String> lines(Path file) {
        try {
            return Files.readAllLines(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
