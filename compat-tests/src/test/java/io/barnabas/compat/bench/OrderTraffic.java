package io.barnabas.compat.bench;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.LongStream;
import java.util.stream.Stream;

import io.barnabas.compat.bench.OrderClients.OrderClient;
import io.barnabas.compat.bench.OrderClients.OrderReader;
import io.barnabas.compat.bench.OrderClients.OrderSchedule;
import io.barnabas.compat.bench.OrderClients.OrderWriter;

/** Two producers at a fixed rate, and two consumer groups that must read all their records. */
final class OrderTraffic implements AutoCloseable {
    static final int USED_PARTITIONS = 60;

    private static final int PRODUCERS = 2;
    private static final int GROUPS = 2;
    private static final int FIRST_RECORDS = 1_000;

    private final SecuredShop shop;
    private final OrderClients library;
    private final List<OrderWriter> writers = new ArrayList<>();
    private final List<OrderReader> readers = new ArrayList<>();
    private final ExecutorService threads = Executors.newFixedThreadPool(PRODUCERS + GROUPS);

    OrderTraffic(SecuredShop shop, OrderClients library) {
        this.shop = shop;
        this.library = library;
    }

    SecuredShop shop() {
        return shop;
    }

    /** Replaces the producers, and sends a few records, so that no login and no rebalance is measured. */
    void connect(int lingerMs) throws Exception {
        while (readers.size() < GROUPS) {
            readers.add(library.reader(
                    shop,
                    Map.of(
                            "group.id", SecuredShop.PREFIX + readers.size(),
                            "auto.offset.reset", "earliest",
                            // Nobody polls while it is the turn of the other cluster.
                            "max.poll.interval.ms", "3600000")));
        }
        closeAll(writers);
        while (writers.size() < PRODUCERS) {
            writers.add(library.writer(
                    shop,
                    Map.of(
                            "enable.idempotence",
                            "true",
                            "compression.type",
                            "zstd",
                            "linger.ms",
                            Integer.toString(lingerMs),
                            "delivery.timeout.ms",
                            Integer.toString(OrderClients.PATIENCE_MS))));
        }
        run(FIRST_RECORDS, 1);
    }

    /** Returns the sorted latencies in nanoseconds, once every record is acknowledged and read. */
    long[] run(int perSecond, int seconds) throws InterruptedException, ExecutionException {
        int count = perSecond * seconds;
        var sums = readers.stream()
                .map(reader -> threads.submit(() -> reader.read(count)))
                .toList();
        var writes = new ArrayList<Future<long[]>>();
        for (var writer : writers) {
            var schedule = new OrderSchedule(writes.size(), PRODUCERS, count, perSecond, USED_PARTITIONS);
            writes.add(threads.submit(() -> writer.write(schedule)));
        }
        var nanos = LongStream.empty();
        for (var write : writes) {
            nanos = LongStream.concat(nanos, LongStream.of(write.get()));
        }
        for (var sum : sums) {
            if (sum.get() != LongStream.range(0, count).sum()) {
                throw new IllegalStateException("A group did not read each of " + count + " records once.");
            }
        }
        return nanos.sorted().toArray();
    }

    Cpu clientsCpu() {
        return new Cpu(Stream.<OrderClient>concat(writers.stream(), readers.stream())
                .map(OrderClient::pid)
                .distinct()
                .toList());
    }

    private static void closeAll(List<? extends OrderClient> clients) throws IOException {
        for (var client : clients) {
            client.close();
        }
        clients.clear();
    }

    @Override
    public void close() throws IOException {
        threads.shutdownNow();
        closeAll(writers);
        closeAll(readers);
    }
}
