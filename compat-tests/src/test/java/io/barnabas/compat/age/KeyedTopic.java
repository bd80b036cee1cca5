package io.barnabas.compat.age;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.function.IntFunction;

import io.barnabas.storage.testing.Wait;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RebalanceInProgressException;
import org.apache.kafka.common.errors.StaleMemberEpochException;

/**
 * A topic whose keys change daily, and a group that reads it only every few days. Nothing is written while the group
 * reads, so it must get exactly the last value or the tombstone of each key that has changed.
 */
final class KeyedTopic implements Activity {
    private static final int LAG_DAYS = 6;
    private static final int DAYS_BETWEEN_NEWCOMERS = 3 * LAG_DAYS;

    private final AgingCluster cluster;
    private final TopicPartition partition;
    private final GroupKind kind;
    private final IntFunction<Map<String, String>> changes;
    private final Findings.Check check;
    private final KafkaProducer<String, String> producer;
    private final Map<String, String> unread = new HashMap<>();
    /** All keys that have a value, if the topic keeps them for ever. */
    private final Optional<Map<String, String>> table;

    private long unreadSinceMs;
    private long endOffset;

    /** @param changes the keys and values of a day; null is a tombstone */
    KeyedTopic(
            AgingCluster cluster,
            Findings findings,
            String name,
            String policy,
            Map<String, String> configs,
            GroupKind kind,
            IntFunction<Map<String, String>> changes) {
        this.cluster = cluster;
        this.kind = kind;
        this.changes = changes;
        partition = new TopicPartition(name, 0);
        check = findings.check("the last values of " + name + " (" + policy + ")");
        table = policy.equals("compact") ? Optional.of(new HashMap<>()) : Optional.empty();
        var all = new HashMap<>(configs);
        all.put("delete.retention.ms", Long.toString(cluster.time().retention().toMillis()));
        cluster.createTopic(name, policy, all);
        producer = cluster.producer(Map.of());
    }

    @Override
    public void live(int day) throws Exception {
        write(changes.apply(day));
        if (day % LAG_DAYS == 0) {
            readAsGroup(day);
        }
        if (table.isPresent() && day % DAYS_BETWEEN_NEWCOMERS == 0) {
            readAsNewcomer(day, table.get());
        }
    }

    private void write(Map<String, String> values) throws Exception {
        if (unread.isEmpty()) {
            unreadSinceMs = System.currentTimeMillis();
        }
        var sent = new ArrayList<Future<RecordMetadata>>();
        values.forEach((key, value) -> sent.add(producer.send(new ProducerRecord<>(partition.topic(), key, value))));
        for (var answer : sent) {
            endOffset = Math.max(endOffset, answer.get().offset() + 1);
        }
        unread.putAll(values);
        table.ifPresent(all -> values.forEach((key, value) -> all.compute(key, (same, old) -> value)));
    }

    private void readAsGroup(int day) {
        var settings = kind.settings(GroupKind.id(partition.topic() + "-reader"), cluster.time());
        settings.put("enable.auto.commit", false);
        settings.put("fetch.max.wait.ms", 50);
        // With the default, a consumer that loses its position skips records.
        settings.put("auto.offset.reset", day == 0 ? "earliest" : "latest");
        try (var consumer = cluster.consumer(settings)) {
            consumer.subscribe(List.of(partition.topic()));
            var read = new HashMap<String, String>();
            Wait.until("the group of " + partition + " commits", AgingCluster.PATIENCE, () -> {
                read.putAll(readToEnd(consumer));
                return commits(consumer);
            });
            compare("on day " + day + ", a group that lags", unread, read, unreadSinceMs);
        }
        unread.clear();
    }

    private static boolean commits(KafkaConsumer<String, String> consumer) {
        try {
            consumer.commitSync();
            return true;
        } catch (CommitFailedException | RebalanceInProgressException | StaleMemberEpochException mustJoinAgain) {
            return false;
        }
    }

    private void readAsNewcomer(int day, Map<String, String> expected) {
        long beganMs = System.currentTimeMillis();
        try (var consumer = cluster.consumer(Map.of("fetch.max.wait.ms", 50))) {
            consumer.assign(List.of(partition));
            var read = readToEnd(consumer);
            read.values().removeIf(Objects::isNull);
            compare("on day " + day + ", a new consumer", expected, read, beganMs);
        }
    }

    private Map<String, String> readToEnd(KafkaConsumer<String, String> consumer) {
        var read = new HashMap<String, String>();
        Wait.until(partition + " is read to its end", AgingCluster.PATIENCE, () -> {
            consumer.poll(Duration.ofMillis(50)).forEach(record -> read.put(record.key(), record.value()));
            try {
                return consumer.position(partition) >= endOffset;
            } catch (IllegalStateException notAssigned) {
                return false;
            }
        });
        return read;
    }

    private void compare(String reader, Map<String, String> expected, Map<String, String> read, long sinceMs) {
        if (cluster.time().retains(sinceMs)) {
            long right = expected.entrySet().stream()
                    .filter(read.entrySet()::contains)
                    .count();
            check.expect(
                    read.equals(expected),
                    reader + " got " + read.size() + " keys, with the last value of " + right + " of "
                            + expected.size());
        } else {
            check.cameTooLate();
        }
    }

    @Override
    public void end() {
        producer.close();
    }
}
