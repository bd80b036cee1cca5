package io.barnabas.compat.bench;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** A consumer at the end of a partition. The key of each record is the time at which it was to be written. */
final class TailConsumer {
    private static final long GIVE_UP_S = 120;

    private TailConsumer() {}

    static byte[] key(long dueNanos) {
        return ByteBuffer.allocate(Long.BYTES).putLong(dueNanos).array();
    }

    /** Returns when the consumer has found the end. The result has the latencies of the next records. */
    static CompletableFuture<long[]> start(Contender contender, String topic, int records) {
        var consumer = Clients.consumer(contender);
        var partitions = Clients.partitions(topic, 1);
        consumer.assign(partitions);
        consumer.seekToEnd(partitions);
        consumer.position(partitions.get(0));
        return CompletableFuture.supplyAsync(
                () -> {
                    try (consumer) {
                        var nanos = new long[records];
                        long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(GIVE_UP_S);
                        for (int read = 0; read < records; ) {
                            if (System.nanoTime() - endNanos > 0) {
                                throw new IllegalStateException("only " + read + " records have arrived");
                            }
                            for (var record : consumer.poll(Duration.ofSeconds(1))) {
                                nanos[read++] = System.nanoTime()
                                        - ByteBuffer.wrap(record.key()).getLong();
                            }
                        }
                        return nanos;
                    }
                },
                task -> new Thread(task, "tail-consumer").start());
    }
}
