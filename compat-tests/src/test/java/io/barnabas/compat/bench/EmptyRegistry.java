package io.barnabas.compat.bench;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

import io.barnabas.compat.cluster.Product;
import io.barnabas.harness.FreePorts;

/** Measures what a schema registry adds to a new broker, once it has answered that it has no subjects. */
record EmptyRegistry(Path home, int rounds) {
    private static final String NAME = "schemas-memory";

    /** Returns figures whose baseline is a broker of this build without a registry. */
    Figures run(Predicate<String> isWanted) throws Exception {
        var figures = new Figures(Product.OTHER_BUILD, "no registry");
        if (isWanted.test(NAME)) {
            for (int round = 0; round < rounds; round++) {
                for (boolean hasRegistry : Bench.inTurn(List.of(false, true), round)) {
                    measure(hasRegistry, home.resolve(NAME + "-" + hasRegistry + "-" + round), figures);
                }
            }
        }
        return figures;
    }

    private static void measure(boolean hasRegistry, Path folder, Figures figures) throws Exception {
        int port = FreePorts.take(1).get(0);
        try (var broker = Contender.started(
                Product.BARNABAS, folder, hasRegistry ? RegistryConnection.brokerSettings(port) : Map.of())) {
            Topics.create(broker, NAME, 1);
            if (hasRegistry) {
                try (var connection = new RegistryConnection(port)) {
                    connection.get("/subjects");
                }
            }
            var column = hasRegistry ? Product.BARNABAS : Product.OTHER_BUILD;
            figures.add(NAME + ", RSS, MiB", column, broker.cpu().residentMib());
            figures.add(NAME + ", threads", column, broker.cpu().threadCount());
            figures.add(NAME + ", live heap, MiB", column, broker.liveHeapMib());
            // The first collection touches more of the heap, and a new broker may or may not have had it.
            figures.add(
                    NAME + ", RSS after a collection, MiB", column, broker.cpu().residentMib());
        }
    }
}
