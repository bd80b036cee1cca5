package io.barnabas.harness.bugs;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;

import io.barnabas.harness.bugs.BugHunt.Simulated;
import io.barnabas.harness.bugs.BugHunt.Verdict;

/** The program behind {@code bin/bugs}, which passes its options as system properties. */
public final class BugsCommand {
    private static final double LEAST_SHARE_OF_SIMULATION = 0.8;

    private final int jobs = Integer.getInteger("jobs", Runtime.getRuntime().availableProcessors());
    private final int firstSlot = Integer.getInteger("test.fork", 1);
    private final boolean runsTests = !Boolean.getBoolean("no.tests");
    private final Duration simulationLimit = Duration.ofSeconds(Integer.getInteger("seconds", 0));
    private final Queue<Verdict> verdicts = new ConcurrentLinkedQueue<>();
    private final BugHunt hunt;

    private BugsCommand(BugHunt hunt) {
        this.hunt = hunt;
    }

    /** Takes an empty folder, and parts of the names of bugs. It runs in the root of the project. */
    public static void main(String[] args) throws IOException, InterruptedException, ExecutionException {
        Runtime.getRuntime()
                .addShutdownHook(new Thread(
                        () -> ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly)));
        var root = Path.of("").toAbsolutePath();
        var all = DeliberateBug.all(root);
        var parts = List.of(args).subList(1, args.length);
        for (var part : parts) {
            if (all.stream().noneMatch(bug -> bug.name().contains(part))) {
                System.err.println("bugs: No bug has \"" + part + "\" in its name.");
                System.exit(2);
            }
        }
        var chosen = all.stream()
                .filter(bug -> parts.isEmpty() || parts.stream().anyMatch(bug.name()::contains))
                .toList();
        var command = new BugsCommand(new BugHunt(root, root.resolve(args[0])));
        command.tryAll(new ConcurrentLinkedQueue<>(chosen));
        var faults = command.conclude();
        faults.forEach(fault -> System.out.println("FAILED: " + fault));
        System.out.println("The logs are in " + args[0] + ".");
        System.exit(faults.isEmpty() ? 0 : 1);
    }

    private void tryAll(Queue<DeliberateBug> waiting) throws InterruptedException, ExecutionException {
        var pool = Executors.newFixedThreadPool(jobs);
        var workers = IntStream.range(firstSlot, firstSlot + jobs)
                .<Callable<Void>>mapToObj(slot -> () -> {
                    for (var bug = waiting.poll(); bug != null; bug = waiting.poll()) {
                        var verdict = tryOut(bug, slot);
                        verdicts.add(verdict);
                        System.out.println(bug.name() + "\n  " + String.join("\n  ", verdict.lines()));
                    }
                    return null;
                })
                .toList();
        try {
            for (var worker : pool.invokeAll(workers)) {
                worker.get();
            }
        } finally {
            pool.shutdown();
        }
    }

    private Verdict tryOut(DeliberateBug bug, int slot) throws InterruptedException {
        try {
            return hunt.tryOut(bug, slot, runsTests, simulationLimit);
        } catch (IOException e) {
            return new Verdict(false, Simulated.NOT_TRIED, List.of("FAILED: " + e));
        }
    }

    private List<String> conclude() throws IOException, InterruptedException {
        var faults = new ArrayList<String>();
        long escaped =
                verdicts.stream().filter(verdict -> !verdict.failsItsTests()).count();
        if (escaped > 0) {
            faults.add(escaped + " of " + verdicts.size() + " bugs could not be tried, or do not fail their tests.");
        } else if (runsTests) {
            System.out.println("All " + verdicts.size() + " bugs fail their tests.");
        }
        if (!simulationLimit.isZero()) {
            long found = count(Simulated.FOUND);
            long ran = found + count(Simulated.MISSED);
            System.out.println("The simulation finds " + found + " of the " + ran + " bugs in methods that it runs. It "
                    + "never runs those of " + count(Simulated.NEVER_RAN) + " more.");
            if (Boolean.getBoolean("score") && (double) found < LEAST_SHARE_OF_SIMULATION * (double) ran) {
                faults.add("The simulation finds fewer than four of five.");
            }
        }
        if (!Boolean.getBoolean("no.control")) {
            hunt.failingWithoutBugs(firstSlot).forEach(test -> faults.add(test + " also fails without a bug."));
        }
        return faults;
    }

    private long count(Simulated result) {
        return verdicts.stream()
                .filter(verdict -> verdict.simulated() == result)
                .count();
    }
}
