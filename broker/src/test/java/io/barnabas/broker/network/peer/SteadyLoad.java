package io.barnabas.broker.network.peer;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

import io.barnabas.storage.testing.Wait;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.LongSerializer;

/** Writes one transaction after the other to all partitions of a topic, so that every kind of link has work. */
final class SteadyLoad implements AutoCloseable {
    static final String NAME = "load";
    static final int PARTITIONS = 3;
    static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final int STEPS = 3;
    /** Keeps the load from using up the processor. */
    private static final int LINGER_MS = 20;

    private final AtomicLong committed = new AtomicLong();
    private final CompletableFuture<Void> done;
    private volatile boolean isStopped;

    SteadyLoad(Map<String, Object> client) {
        var settings = new HashMap<>(client);
        settings.put("transactional.id", NAME);
        settings.put("linger.ms", LINGER_MS);
        done = CompletableFuture.runAsync(() -> write(settings), task -> new Thread(task, NAME).start());
    }

    private void write(Map<String, Object> settings) {
        try (var producer = new KafkaProducer<>(settings, new LongSerializer(), new LongSerializer())) {
            producer.initTransactions();
            while (!isStopped) {
                producer.beginTransaction();
                var sent = List.of(0, 1, 2).stream()
                        .map(partition -> producer.send(new ProducerRecord<>(NAME, partition, 0L, committed.get())))
                        .toList();
                for (var record : sent) {
                    record.get();
                }
                producer.commitTransaction();
                committed.incrementAndGet();
            }
        } catch (Exception e) {
            throw new IllegalStateException("A request of the load has failed", e);
        }
    }

    /** Throws if a request has failed. */
    void awaitProgress() {
        long goal = committed.get() + STEPS;
        Wait.until("more transactions", PATIENCE, () -> committed.get() >= goal || done.isDone());
        done.getNow(null);
    }

    /** Throws if a request has failed. */
    @Override
    public void close() {
        isStopped = true;
        done.join();
    }
}
