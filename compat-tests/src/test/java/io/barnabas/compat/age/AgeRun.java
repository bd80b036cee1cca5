package io.barnabas.compat.age;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.logging.Level;
import java.util.logging.Logger;

import io.barnabas.compat.cluster.Product;
import io.barnabas.compat.faults.LoggedErrors;

/** Lets one cluster grow old. Its samples, and the lists that show what has grown, go to a folder in {@code target/age}. */
record AgeRun(Product product, Timescale time, boolean hasStore, Path folder) {
    /** How long the load may go on after the last day, until each reader has shown that it still works. */
    private static final int MOST_EXTRA_DAYS = 120;

    /** Each of the many clients would log its configuration. */
    private static final Logger CLIENTS = Logger.getLogger("org.apache.kafka");

    static AgeRun of(String name, Product product, Timescale time, boolean hasStore) {
        return new AgeRun(
                product, time, hasStore, Path.of("target", "age", name).toAbsolutePath());
    }

    Path samples() {
        return folder.resolve("samples.tsv");
    }

    /** Returns what the clients and the nodes' logs have shown to be wrong. */
    List<String> live(Path home) throws Exception {
        Files.createDirectories(folder);
        Files.deleteIfExists(samples());
        var level = CLIENTS.getLevel();
        CLIENTS.setLevel(Level.WARNING);
        try {
            return liveQuietly(home);
        } finally {
            CLIENTS.setLevel(level);
        }
    }

    private List<String> liveQuietly(Path home) throws Exception {
        var findings = new Findings();
        var store = hasStore ? Optional.of(Files.createDirectories(home.resolve("store"))) : Optional.<Path>empty();
        try (var cluster = AgingCluster.start(product, time, home, store)) {
            try (var load = new DailyLoad(time, findings)) {
                Company.found(cluster, load, findings, home.resolve("streams"), hasStore);
                load.add("the meter of the pace", new PaceMeter(time, samples()));
                load.add("the meter of disks", new DiskMeter(cluster, store, samples()));
                load.add("the meter of node 1", new ProcessMeter(cluster, samples()));
                passDays(load);
                awaitEachCheck(load, findings);
            } catch (AssertionError e) {
                findings.add("the run", e.getMessage());
            }
            for (var node : cluster.nodes().nodes()) {
                new LoggedErrors(node.output())
                        .next()
                        .forEach(error -> findings.add(node.output().toString(), error));
            }
        }
        findings.checks().forEach(System.out::println);
        return findings.all().stream().map(finding -> product + ", " + finding).toList();
    }

    private void passDays(DailyLoad load) throws InterruptedException {
        long beganNanos = System.nanoTime();
        for (int day = 0; day < time.days(); day++) {
            load.beginDay(day);
            if (time.quarterOf(day + 1) != time.quarterOf(day)) {
                System.out.println(product + " is " + (day + 1) + " days old after "
                        + Duration.ofNanos(System.nanoTime() - beganNanos).toSeconds() + " s.");
            }
        }
    }

    /** A reader that is stuck finds nothing wrong, so each must make one more check. */
    private void awaitEachCheck(DailyLoad load, Findings findings) throws InterruptedException {
        var waiting = new HashMap<Findings.Check, Long>();
        findings.checks().forEach(check -> waiting.put(check, check.made()));
        for (int extra = 0; extra < MOST_EXTRA_DAYS && !waiting.isEmpty(); extra++) {
            load.beginDay(time.days() + extra);
            waiting.entrySet().removeIf(before -> before.getKey().made() > before.getValue());
        }
        waiting.keySet().forEach(check -> findings.add(check.subject(), "nothing was read after the last day"));
    }
}
