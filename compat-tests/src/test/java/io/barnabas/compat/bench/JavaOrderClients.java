package io.barnabas.compat.bench;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.LongStream;

import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;

import static java.nio.charset.StandardCharsets.UTF_8;

/** Kafka's Java clients, in this process. */
record JavaOrderClients(List<String> values) implements OrderClients {
    @Override
    public OrderWriter writer(SecuredShop shop, Map<String, String> settings) {
        return new JavaOrderWriter(
                Clients.producer(shop.contender(), shop.forJava(settings)),
                values.stream().map(value -> value.getBytes(UTF_8)).toList());
    }

    @Override
    public OrderReader reader(SecuredShop shop, Map<String, String> settings) {
        var consumer = Clients.consumer(shop.contender(), shop.forJava(settings));
        consumer.subscribe(List.of(SecuredShop.TOPIC));
        return new JavaOrderReader(consumer);
    }

    private record JavaOrderWriter(KafkaProducer<byte[], byte[]> producer, List<byte[]> values) implements OrderWriter {
        @Override
        public long[] write(OrderSchedule schedule) throws InterruptedException, ExecutionException {
            var nanos = LongStream.builder();
            var sent = new ArrayList<Future<?>>();
            long beganNanos = System.nanoTime();
            for (int number = schedule.first(); number < schedule.end(); number += schedule.step()) {
                long dueNanos = beganNanos + schedule.dueNanos(number);
                Latency.parkUntil(dueNanos);
                var order = new ProducerRecord<>(
                        SecuredShop.TOPIC,
                        ThreadLocalRandom.current().nextInt(schedule.partitions()),
                        Integer.toString(number).getBytes(UTF_8),
                        values.get(number % values.size()));
                sent.add(producer.send(order, (metadata, failure) -> nanos.add(System.nanoTime() - dueNanos)));
            }
            // A flush would cut linger.ms short. The producer's one thread runs a callback before it completes the
            // future.
            for (var order : sent) {
                order.get();
            }
            return nanos.build().toArray();
        }

        @Override
        public long pid() {
            return ProcessHandle.current().pid();
        }

        @Override
        public void close() {
            producer.close(Duration.ZERO);
        }
    }

    private record JavaOrderReader(KafkaConsumer<byte[], byte[]> consumer) implements OrderReader {
        @Override
        public synchronized long read(int count) throws IOException {
            long sum = 0;
            int read = 0;
            while (read < count) {
                var orders = consumer.poll(Duration.ofMillis(PATIENCE_MS));
                if (orders.isEmpty()) {
                    throw new IOException("A group has read only " + read + " of " + count + " records.");
                }
                read += orders.count();
                for (var order : orders) {
                    sum += Long.parseLong(new String(order.key(), UTF_8));
                }
            }
            return sum;
        }

        @Override
        public long pid() {
            return ProcessHandle.current().pid();
        }

        /** Waits for a read that was interrupted, because a consumer allows only one thread at a time. */
        @Override
        public synchronized void close() {
            consumer.close();
        }
    }
}
