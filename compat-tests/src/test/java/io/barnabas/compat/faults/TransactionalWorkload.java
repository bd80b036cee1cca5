package io.barnabas.compat.faults;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.locks.LockSupport;

import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/**
 * Each transaction writes its number several times to all partitions, and commits it as the offset of a group. Every
 * fifth transaction is aborted.
 */
final class TransactionalWorkload extends Workload {
    private static final int COPIES = 2;
    private static final int ABORTED = 5;

    private final String transactionalId;
    private final String group;
    private final Set<Long> committed = new TreeSet<>();
    private final Set<Long> inDoubt = new TreeSet<>();

    TransactionalWorkload(Entrance entrance, String topic, String transactionalId, String group) {
        super(entrance, topic, "read_committed");
        this.transactionalId = transactionalId;
        this.group = group;
    }

    @Override
    void write() {
        long number = 0;
        while (!isStopped()) {
            try (var producer = producer(Security.User.TRANSACTOR, Map.of("transactional.id", transactionalId))) {
                producer.initTransactions();
                while (!isStopped()) {
                    number++;
                    write(producer, number);
                    LockSupport.parkNanos(pauseNanos());
                }
            } catch (KafkaException e) {
                // Continue with a new producer and the same transactional id, as applications do.
                history.note("transaction " + number + ": " + e);
            }
        }
    }

    @SuppressWarnings("removal") // No consumer can supply the metadata of this group.
    private void write(KafkaProducer<Void, Long> producer, long number) {
        producer.beginTransaction();
        for (int i = 0; i < COPIES * PARTITIONS; i++) {
            producer.send(new ProducerRecord<>(topic, i % PARTITIONS, null, number));
        }
        producer.sendOffsetsToTransaction(
                Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(number)), new ConsumerGroupMetadata(group));
        if (number % ABORTED == 0) {
            producer.abortTransaction();
        } else {
            inDoubt.add(number);
            producer.commitTransaction();
            inDoubt.remove(number);
            committed.add(number);
            history.progress();
        }
    }

    @Override
    List<String> judge(Map<Integer, TreeMap<Long, Long>> log) {
        var copies = new HashMap<Long, Integer>();
        log.values().forEach(values -> values.values().forEach(value -> copies.merge(value, 1, Integer::sum)));
        var torn = new ArrayList<String>();
        copies.forEach((number, count) -> {
            boolean mayBeThere = committed.contains(number) || inDoubt.contains(number);
            if (!mayBeThere || count != COPIES * PARTITIONS) {
                torn.add("transaction " + number + " with " + count + " records");
            }
        });
        var lost =
                committed.stream().filter(number -> !copies.containsKey(number)).toList();
        var found = new ArrayList<>(History.shortened("incomplete, or aborted and visible", torn));
        found.addAll(History.shortened("committed transactions lost", lost));
        found.addAll(judgeOffset(copies.keySet()));
        return found;
    }

    private List<String> judgeOffset(Set<Long> visible) {
        long last = visible.stream().mapToLong(number -> number).max().orElse(0);
        try (var consumer = consumer(Map.of("group.id", group))) {
            var partition = new TopicPartition(topic, 0);
            var offset = consumer.committed(Set.of(partition)).get(partition);
            long found = offset == null ? 0 : offset.offset();
            return found == last
                    ? List.of()
                    : List.of("the last transaction committed offset " + last + ", but the group has " + found);
        }
    }
}
