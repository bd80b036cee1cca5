package io.barnabas.compat.bench;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.Stream;

import io.barnabas.compat.cluster.Product;

/**
 * What a usual production cluster has all at once: three replicas, TLS, logins and ACLs, 60 partitions, small batches of keyed
 * JSON with zstd, and two consumer groups. Each client library and each number of partitions gets new clusters.
 */
record ProductionMix(Path home, int rounds, double scale, WarmUp warmUp, Product baseline, Figures figures) {
    private static final int COLD_S = 120;
    private static final int WARM_UP_STEP_S = 5;
    private static final int TIMED_S = 15;
    private static final int COUNTED_S = 5;
    private static final int SPARSE_PARTITIONS = 600;
    private static final int DIFFERENT_VALUES = 5_000;

    private static final OrderPace BUSY = new OrderPace("-busy", 10_000, 10_000, 100);
    /** At its own rate, a broker would need many minutes to get warm. */
    private static final OrderPace QUIET = new OrderPace("-quiet", 300, 1_000, 0);

    private record OrderPace(String suffix, int perSecond, int warmUpPerSecond, int lingerMs) {}

    void run(Predicate<String> isWanted) throws Exception {
        for (int partitions : List.of(OrderTraffic.USED_PARTITIONS, SPARSE_PARTITIONS)) {
            for (var library : List.of("librdkafka", "java")) {
                var name = (partitions == SPARSE_PARTITIONS ? "production-sparse-" : "production-") + library;
                var paces = Stream.of(BUSY, QUIET)
                        .filter(pace -> isWanted.test(name + pace.suffix()))
                        .toList();
                if (!paces.isEmpty()) {
                    compare(name, clients(library), partitions, paces);
                }
            }
        }
    }

    private OrderClients clients(String library) throws IOException {
        var random = new Random(1);
        var values =
                Stream.generate(() -> order(random)).limit(DIFFERENT_VALUES).toList();
        return library.equals("java") ? new JavaOrderClients(values) : NativeOrderClients.compiled(home, values);
    }

    /** About 440 bytes. */
    private static String order(Random random) {
        var items = Stream.generate(() -> String.format(
                        Locale.ROOT,
                        "{\"article\": %d, \"count\": %d, \"price\": %d}",
                        random.nextInt(1 << 20),
                        random.nextInt(9),
                        random.nextInt(9_999)))
                .limit(8)
                .toList();
        var state = List.of("new", "paid", "sent").get(random.nextInt(3));
        return "{\"order\": " + random.nextLong(1L << 60) + ", \"state\": \"" + state + "\", \"items\": " + items + "}";
    }

    private void compare(String name, OrderClients clients, int partitions, List<OrderPace> paces) throws Exception {
        try (var other = SecuredShop.prepared(baseline, home.resolve(name + "-other"));
                var ours = SecuredShop.prepared(Product.BARNABAS, home.resolve(name + "-barnabas"));
                var ofOther = new OrderTraffic(other, clients);
                var ofOurs = new OrderTraffic(ours, clients)) {
            var both = List.of(ofOther, ofOurs);
            for (var traffic : both) {
                traffic.shop().open(partitions);
                runCold(name + BUSY.suffix(), traffic);
            }
            for (var pace : paces) {
                runWarm(name + pace.suffix(), pace, both);
            }
        }
    }

    /** A cluster is cold only once, so these figures have one round. */
    private void runCold(String name, OrderTraffic traffic) throws Exception {
        var cpu = traffic.shop().contender().cpu();
        var product = traffic.shop().contender().product();
        traffic.connect(BUSY.lingerMs());
        double jitBefore = cpu.jitS();
        double before = cpu.withoutJitS();
        traffic.run(BUSY.perSecond(), scaled(COLD_S));
        var figure = name + ", first " + scaled(COLD_S) + " s, ";
        figures.add(figure + "CPU of the compilers, s", product, cpu.jitS() - jitBefore);
        figures.add(figure + "other CPU, s", product, cpu.withoutJitS() - before);
    }

    private void runWarm(String name, OrderPace pace, List<OrderTraffic> both) throws Exception {
        boolean countsSystemCalls = SystemCalls.canBeCounted();
        for (var traffic : both) {
            traffic.connect(pace.lingerMs());
            warmUp.repeat(name, traffic.shop().contender(), () -> traffic.run(pace.warmUpPerSecond(), WARM_UP_STEP_S));
        }
        for (int round = 0; round < rounds; round++) {
            for (var traffic : Bench.inTurn(both, round)) {
                BackedMemory.touch();
                var turn = new ProductionRound(name, traffic, pace.perSecond(), figures);
                turn.time(scaled(TIMED_S));
                turn.count(scaled(COUNTED_S), countsSystemCalls);
            }
        }
    }

    private int scaled(int seconds) {
        return (int) Math.ceil(seconds * scale);
    }
}
