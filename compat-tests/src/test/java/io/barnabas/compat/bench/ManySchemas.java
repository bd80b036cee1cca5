package io.barnabas.compat.bench;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.Executors;
import java.util.function.Predicate;
import java.util.stream.IntStream;

import io.barnabas.compat.cluster.Product;
import io.barnabas.harness.FreePorts;

/** Measures the schema registry with many schemas, against a broker of this build with few, and with many clients. */
record ManySchemas(Path home, int rounds, double scale) {
    private static final String LOOKUP = "schemas-lookup";
    private static final String CROWD = "schemas-crowd";
    private static final int FEW = 50;
    private static final int MANY = 50_000;
    private static final int REGISTERING_CLIENTS = 10;
    /** If a registration costs more in a full registry, the later parts are slower. */
    private static final int PARTS = 5;

    private static final int LOOKUPS = 20_000;
    private static final int WARM_UP_LIMIT_S = 30;
    private static final int CROWD_CLIENTS = 1_000;

    /** Returns figures whose baseline is the broker with few schemas. */
    Figures run(Predicate<String> isWanted) throws Exception {
        var figures = new Figures(Product.OTHER_BUILD, FEW + " schemas");
        if (isWanted.test(LOOKUP)) {
            try (var few = new RegistryBroker(home.resolve("schemas-few"), Product.OTHER_BUILD, FEW);
                    var many =
                            new RegistryBroker(home.resolve("schemas-many"), Product.BARNABAS, (int) (MANY * scale))) {
                few.register(0, FEW);
                fill(many, figures);
                compare(List.of(few, many), figures);
            }
        }
        if (isWanted.test(CROWD)) {
            crowd(figures);
        }
        return figures;
    }

    private static void fill(RegistryBroker registry, Figures figures) throws Exception {
        int count = registry.ids.length / PARTS;
        for (int from = 0; from < registry.ids.length; from += count) {
            double seconds = registry.register(from, from + count);
            figures.add(LOOKUP + ", registrations/s up to " + (from + count), registry.column, count / seconds);
        }
    }

    private void compare(List<RegistryBroker> registries, Figures figures) throws Exception {
        int lookups = (int) (LOOKUPS * scale);
        var warmUp = new WarmUp(Duration.ofSeconds((long) (WARM_UP_LIMIT_S * scale)));
        for (var registry : registries) {
            figures.add(LOOKUP + ", live heap, MiB", registry.column, registry.broker.liveHeapMib());
            // After the restart, both compilers see the same requests.
            figures.add(LOOKUP + ", from SIGKILL until all are loaded, s", registry.column, registry.restart());
            warmUp.repeat(LOOKUP, registry.broker, () -> registry.lookUp(lookups));
        }
        for (int round = 0; round < rounds; round++) {
            for (var registry : Bench.inTurn(registries, round)) {
                double before = registry.broker.cpu().withoutJitS();
                double seconds = registry.lookUp(lookups);
                double cpuS = registry.broker.cpu().withoutJitS() - before;
                figures.add(LOOKUP + ", µs per lookup", registry.column, seconds * 1e6 / lookups);
                figures.add(LOOKUP + ", broker CPU, µs per lookup", registry.column, cpuS * 1e6 / lookups);
            }
        }
    }

    /** The first crowd finds a cold broker without the topic. Each schema is registered by two clients. */
    private void crowd(Figures figures) throws Exception {
        try (var registry = new RegistryBroker(home.resolve(CROWD), Product.BARNABAS, 0)) {
            for (int round = 0; round <= rounds; round++) {
                int first = round * CROWD_CLIENTS;
                double seconds = registry.together(CROWD_CLIENTS, (connection, client) -> {
                    int number = first + client / 2;
                    connection.lookUp(connection.register(number), number);
                });
                figures.add(
                        CROWD + (round == 0 ? ", new broker" : "") + ", until all are served, s",
                        registry.column,
                        seconds);
            }
        }
    }

    @FunctionalInterface
    private interface ClientWork {
        void run(RegistryConnection connection, int client) throws IOException;
    }

    /** Its methods return the seconds that they took. */
    private static final class RegistryBroker implements AutoCloseable {
        private final int port = FreePorts.take(1).get(0);
        private final Random random = new Random(1);
        private final Contender broker;
        private final Product column;
        /** By the number of the schema. */
        private final int[] ids;

        RegistryBroker(Path folder, Product column, int schemas) throws IOException {
            this.column = column;
            ids = new int[schemas];
            broker = Contender.started(Product.BARNABAS, folder, RegistryConnection.brokerSettings(port));
        }

        double register(int from, int to) throws Exception {
            return together(REGISTERING_CLIENTS, (connection, client) -> {
                for (int number = from + client; number < to; number += REGISTERING_CLIENTS) {
                    ids[number] = connection.register(number);
                }
            });
        }

        double lookUp(int count) throws Exception {
            return together(1, (connection, client) -> {
                for (int i = 0; i < count; i++) {
                    int number = random.nextInt(ids.length);
                    connection.lookUp(ids[number], number);
                }
            });
        }

        double restart() throws Exception {
            broker.kill();
            long beganNanos = System.nanoTime();
            broker.start();
            try (var connection = new RegistryConnection(port)) {
                Failover.await("the schemas are loaded", connection::isUpToDate);
                connection.lookUp(ids[ids.length - 1], ids.length - 1);
            }
            return (System.nanoTime() - beganNanos) / 1e9;
        }

        /** No client tries twice, and each keeps its connection until all are done. */
        double together(int clients, ClientWork work) throws Exception {
            var start = new CyclicBarrier(clients);
            var connections = new ConcurrentLinkedQueue<RegistryConnection>();
            var threads = Executors.newFixedThreadPool(clients);
            try {
                var tasks = IntStream.range(0, clients)
                        .<Callable<Void>>mapToObj(client -> () -> {
                            start.await();
                            var connection = new RegistryConnection(port);
                            connections.add(connection);
                            work.run(connection, client);
                            return null;
                        })
                        .toList();
                long beganNanos = System.nanoTime();
                for (var done : threads.invokeAll(tasks)) {
                    done.get();
                }
                return (System.nanoTime() - beganNanos) / 1e9;
            } finally {
                threads.shutdownNow();
                for (var connection : connections) {
                    connection.close();
                }
            }
        }

        @Override
        public void close() {
            broker.close();
        }
    }
}
