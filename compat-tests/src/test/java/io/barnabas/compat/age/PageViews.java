package io.barnabas.compat.age;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.function.Consumer;

import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;

/** The input of {@link PageCounter}. Each view says which count the application must reach with it. */
final class PageViews implements Activity {
    static final String TOPIC = "views";

    private static final int PAGES = 3;
    private static final int VIEWS_A_DAY = 9;

    private final Timescale time;
    private final KafkaProducer<String, String> producer;
    private final Map<String, Integer> counts = new HashMap<>();
    private long windowStartMs;
    private long number;

    PageViews(AgingCluster cluster) {
        time = cluster.time();
        cluster.createTopic(TOPIC, "delete", Map.of());
        cluster.createTopic(PageCounter.TOPIC, "delete", Map.of());
        producer = cluster.producer(Map.of());
    }

    static Duration window(Timescale time) {
        return time.of(7);
    }

    private static long windowStartMs(long timestampMs, Timescale time) {
        return timestampMs - timestampMs % window(time).toMillis();
    }

    /** The check of the application's output, which has a view's number, the right count, and the application's. */
    static Consumer<ConsumerRecord<String, String>> countedExactly(Findings.Check check, Timescale time) {
        var numbers = new NumberedRecords(check, time);
        return record -> {
            var fields = record.value().split(" ", -1);
            numbers.expectNext(Long.parseLong(fields[0]), record.timestamp());
            if (time.retains(windowStartMs(record.timestamp(), time))) {
                check.expect(
                        fields[1].equals(fields[2]),
                        "view " + fields[0] + " has the count " + fields[2] + " instead of " + fields[1]);
            } else {
                check.cameTooLate();
            }
        };
    }

    @Override
    public void live(int day) throws Exception {
        long nowMs = System.currentTimeMillis();
        if (windowStartMs(nowMs, time) != windowStartMs) {
            windowStartMs = windowStartMs(nowMs, time);
            counts.clear();
        }
        var sent = new ArrayList<Future<RecordMetadata>>();
        for (int i = 0; i < VIEWS_A_DAY; i++, number++) {
            var page = "page-" + number % PAGES;
            var value = number + " " + counts.merge(page, 1, Integer::sum);
            sent.add(producer.send(new ProducerRecord<>(TOPIC, 0, nowMs, page, value)));
        }
        for (var answer : sent) {
            answer.get();
        }
    }

    @Override
    public void end() {
        producer.close();
    }
}
