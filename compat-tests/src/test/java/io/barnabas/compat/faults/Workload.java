package io.barnabas.compat.faults;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.LongSerializer;

/** A producer that writes to its own topic until it is stopped, and checks the content of the topic. */
abstract class Workload {
    static final int PARTITIONS = 2;
    /** Longer than every fault. A record that is not acknowledged within this time would never be. */
    private static final int DELIVERY_MS = 60_000;

    private static final Duration PATIENCE = Duration.ofSeconds(60);

    final History history = new History();
    final String topic;
    private final Entrance entrance;
    private final String isolationLevel;
    private final Thread thread;
    private volatile boolean stopped;
    private volatile long pauseNanos;

    Workload(Entrance entrance, String topic, String isolationLevel) {
        this.entrance = entrance;
        this.topic = topic;
        this.isolationLevel = isolationLevel;
        this.thread = new Thread(this::runToTheEnd, topic);
    }

    /** Writes until {@link #isStopped}. Returns when every record is acknowledged or refused. */
    abstract void write() throws Exception;

    /** Returns further errors in the records of the topic. */
    abstract List<String> judge(Map<Integer, TreeMap<Long, Long>> log) throws Exception;

    private void runToTheEnd() {
        try {
            write();
        } catch (Exception | Error e) {
            history.complain("the producer failed: " + e);
        }
    }

    void start() {
        thread.start();
    }

    /** Makes the producer wait this long after each step. */
    void slowDown(Duration pause) {
        pauseNanos = pause.toNanos();
    }

    long pauseNanos() {
        return pauseNanos;
    }

    boolean isStopped() {
        return stopped;
    }

    void stop() {
        stopped = true;
    }

    void awaitEnd() throws InterruptedException {
        thread.join(DELIVERY_MS + 30_000);
        if (thread.isAlive()) {
            var stack = new StringBuilder("the producer hangs");
            for (var frame : thread.getStackTrace()) {
                stack.append(" < ").append(frame);
            }
            history.complain(stack.toString());
            thread.interrupt();
        }
    }

    KafkaProducer<Void, Long> producer(Security.User user, Map<String, ?> settings) {
        var all = entrance.of(user);
        all.put("acks", "all");
        all.put("linger.ms", 2);
        all.put("delivery.timeout.ms", DELIVERY_MS);
        all.put("max.block.ms", DELIVERY_MS);
        all.putAll(settings);
        return new KafkaProducer<>(all, (topic, nothing) -> null, new LongSerializer());
    }

    KafkaConsumer<byte[], Long> consumer(Map<String, ?> settings) {
        var all = entrance.of(Security.User.READER);
        all.put("isolation.level", isolationLevel);
        all.put("auto.offset.reset", "earliest");
        all.put("enable.auto.commit", false);
        all.put("default.api.timeout.ms", 60_000);
        all.putAll(settings);
        return new KafkaConsumer<>(all, new ByteArrayDeserializer(), new LongDeserializer());
    }

    /** Reads the whole topic with a new consumer. */
    Map<Integer, TreeMap<Long, Long>> read() {
        var log = new HashMap<Integer, TreeMap<Long, Long>>();
        var partitions = new ArrayList<TopicPartition>();
        for (int i = 0; i < PARTITIONS; i++) {
            partitions.add(new TopicPartition(topic, i));
            log.put(i, new TreeMap<>());
        }
        try (var consumer = consumer(Map.of())) {
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            var ends = consumer.endOffsets(partitions);
            long deadline = System.nanoTime() + PATIENCE.toNanos();
            while (ends.entrySet().stream().anyMatch(end -> consumer.position(end.getKey()) < end.getValue())) {
                consumer.poll(Duration.ofMillis(100))
                        .forEach(record -> log.get(record.partition()).put(record.offset(), record.value()));
                if (System.nanoTime() > deadline) {
                    history.complain("cannot be read to the end " + ends);
                    break;
                }
            }
        }
        return log;
    }
}
