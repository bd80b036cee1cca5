package io.barnabas.compat.bench;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.stream.Stream;

import io.barnabas.compat.cluster.Product;
import io.barnabas.compat.mirror.TwoClusters;

/** The measurements of a move from one Apache Kafka, which is the source for all of them. */
record Migration(Path home, int rounds, double scale, WarmUp warmUp, Product baseline) {
    private static final String MEMORY = "mirror-memory";
    private static final String PAUSE = "mirror-pause-";
    private static final String GROUPS = "mirror-groups-";
    private static final int GIB_IN_KIB = 1 << 20;

    /** Adds to the given figures, and returns those whose baseline is the smaller backlog. */
    Figures run(Predicate<String> isWanted, Figures figures) throws Exception {
        var backlogs = Stream.of(
                        backlog("mirror-copy-short", 3_000_000, 100, "none"),
                        backlog("mirror-copy-none", GIB_IN_KIB, 1024, "none"),
                        backlog("mirror-copy-lz4", GIB_IN_KIB, 1024, "lz4"))
                .filter(backlog -> isWanted.test(backlog.topic()))
                .toList();
        var pauses = Stream.of(100, 1_000)
                .filter(count -> isWanted.test(PAUSE + count))
                .toList();
        var groups = Stream.of(10, 10_000)
                .filter(count -> isWanted.test(GROUPS + count))
                .toList();
        var ofBacklogs = new Figures(Product.OTHER_BUILD, "a quarter");
        if (backlogs.isEmpty() && pauses.isEmpty() && groups.isEmpty() && !isWanted.test(MEMORY)) {
            return ofBacklogs;
        }
        try (var source = Contender.started(Product.APACHE_KAFKA, home.resolve("mirror-source"))) {
            if (!backlogs.isEmpty()) {
                copies(source, backlogs, figures);
            }
            if (isWanted.test(MEMORY)) {
                memory(source, ofBacklogs);
            }
            for (int partitions : pauses) {
                pauses(
                        source,
                        PAUSE + partitions,
                        (clusters, topic) -> new CutOverPause(clusters, home, topic, partitions).seconds(),
                        figures);
            }
            for (int count : groups) {
                pauses(
                        source,
                        GROUPS + count,
                        (clusters, topic) -> new ManyGroupsPause(clusters, home, topic, count).seconds(),
                        figures);
            }
        }
        return ofBacklogs;
    }

    private SourceBacklog backlog(String topic, int records, int recordBytes, String compression) {
        return new SourceBacklog(topic, (int) (records * scale / SourceBacklog.PARTITIONS), recordBytes, compression);
    }

    private void copies(Contender source, List<SourceBacklog> backlogs, Figures figures) throws Exception {
        try (var otherTarget = Contender.started(baseline, home.resolve("mirror-other"));
                var other = copier(source, otherTarget);
                var ourTarget = Contender.started(Product.BARNABAS, home.resolve("mirror-barnabas"));
                var ours = copier(source, ourTarget)) {
            var copiers = List.of(other, ours);
            for (var backlog : backlogs) {
                backlog.write(source);
                for (var copier : copiers) {
                    warmUp.repeat(backlog.topic(), copier.target().product(), copier.cpu(), () -> {
                        new TimedCopy(backlog, copier, source).run();
                        copier.discard(backlog.topic());
                    });
                }
                for (int round = 0; round < rounds; round++) {
                    for (var copier : Bench.inTurn(copiers, round)) {
                        measure(backlog, copier, source, figures);
                    }
                }
                Growth.deleteTopic(backlog.topic(), source);
            }
        }
    }

    private Copier copier(Contender source, Contender target) throws IOException {
        return target.product() == Product.APACHE_KAFKA
                ? new MirrorMaker(source, target, home.resolve("mirror-maker"))
                : new OwnMirror(source, target);
    }

    private static void measure(SourceBacklog backlog, Copier copier, Contender source, Figures figures)
            throws Exception {
        BackedMemory.touch();
        var copy = new TimedCopy(backlog, copier, source).run();
        var name = backlog.topic();
        var product = copier.target().product();
        double mibPerS = 1024 * copy.gib() / copy.seconds();
        double cpuPerGib = copy.cpuS() / copy.gib();
        figures.add(name + ", MiB/s", product, mibPerS);
        figures.add(name + ", CPU of target and copier, s per GiB", product, cpuPerGib);
        figures.add(name + ", CPU of the source, s per GiB", product, copy.sourceCpuS() / copy.gib());
        figures.add(
                name + ", RSS of target and copier, MiB", product, copier.cpu().residentMib());
        System.out.printf(
                Locale.ROOT,
                "%s %s: %.3f s of CPU per GiB, %.0f MiB/s, timed for %.2f GiB%n",
                name,
                product,
                cpuPerGib,
                mibPerS,
                copy.gib());
        copier.discard(name);
    }

    /** Each copy gets a new broker, because a JVM keeps the memory that an earlier one has needed. */
    private void memory(Contender source, Figures figures) throws Exception {
        var small = backlog(MEMORY + "-small", GIB_IN_KIB, 1024, "none");
        var large = backlog(MEMORY + "-large", 4 * GIB_IN_KIB, 1024, "none");
        small.write(source);
        large.write(source);
        for (int round = 0; round < rounds; round++) {
            for (var backlog : Bench.inTurn(List.of(small, large), round)) {
                try (var target = Contender.started(Product.BARNABAS, home.resolve(backlog.topic() + "-" + round));
                        var mirror = new OwnMirror(source, target)) {
                    new TimedCopy(backlog, mirror, source).run();
                    var column = backlog.equals(small) ? Product.OTHER_BUILD : Product.BARNABAS;
                    figures.add(
                            MEMORY + ", highest RSS, MiB", column, target.cpu().peakResidentMib());
                    figures.add(MEMORY + ", live heap afterwards, MiB", column, target.liveHeapMib());
                    mirror.discard(backlog.topic());
                }
            }
        }
        Growth.deleteTopic(small.topic(), source);
        Growth.deleteTopic(large.topic(), source);
    }

    private interface TimedCutOver {
        double seconds(TwoClusters clusters, String topic) throws Exception;
    }

    /** Each cut-over gets a new broker, because a real one has never done that before. The source needs a warm-up. */
    private void pauses(Contender source, String name, TimedCutOver cutOver, Figures figures) throws Exception {
        for (int round = -1; round < rounds; round++) {
            var topic = name + "-" + (round + 1);
            try (var target = Contender.started(Product.BARNABAS, home.resolve(topic));
                    var clusters = new TwoClusters(source.clients(), target.clients())) {
                double seconds = cutOver.seconds(clusters, topic);
                System.out.printf(Locale.ROOT, "%s: %.2f s%n", topic, seconds);
                if (round >= 0) {
                    figures.add(name + ", s", Product.BARNABAS, seconds);
                }
            }
            Growth.deleteTopic(topic, source);
        }
    }
}
