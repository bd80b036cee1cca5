package io.barnabas.compat.faults;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

import io.barnabas.compat.faults.ShareHistory.Delivery;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.LongDeserializer;

/** A share group whose members accept the records of a topic. They release some of them once. */
final class ShareReaders {
    /** A broker that does not notice that a connection has ended keeps its locks for this long. */
    static final Duration LOCK = Duration.ofSeconds(5);
    /** More than partitions, so that members compete for records. */
    private static final int MEMBERS = Workload.PARTITIONS + 1;

    private static final int RELEASE_EVERY = 25;
    private static final Duration POLL = Duration.ofMillis(100);
    private static final Duration COMMIT = Duration.ofSeconds(10);

    private final History history = new History();
    private final ShareHistory deliveries = new ShareHistory(LOCK);
    private final Nodes nodes;
    private final Workload workload;
    private final String group;
    private final List<Thread> threads;
    private volatile boolean stopped;

    /** Configures the group. Precondition: the topic does not exist yet, so each of its leaders will know the config. */
    ShareReaders(Nodes nodes, Workload workload, String group) throws Exception {
        this.nodes = nodes;
        this.workload = workload;
        this.group = group;
        this.threads = IntStream.range(0, MEMBERS)
                .mapToObj(member -> new Thread(this::run, group + "-" + member))
                .toList();
        nodes.configureGroup(group, "share.auto.offset.reset", "earliest");
    }

    void start() {
        threads.forEach(Thread::start);
    }

    void stop() {
        stopped = true;
    }

    /** Waits until the group works, and the topic that it has created for its state is in sync. */
    void awaitStart() throws Exception {
        Nodes.await(
                "the first acceptance of the share group",
                Scene.RECOVERY,
                () -> history.steps() > 0
                        ? Optional.empty()
                        : Optional.of(history.contradictions(Map.of()).stream().findFirst() + " " + history.notes()));
        nodes.awaitInSync(Scene.RECOVERY);
    }

    void faultBegins() {
        history.forgetPauses();
        deliveries.faultBegins(System.nanoTime());
    }

    private void run() {
        var settings = nodes.entrance().of(Security.User.READER);
        settings.put("group.id", group);
        settings.put("share.acknowledgement.mode", "explicit");
        try (var consumer = new KafkaShareConsumer<>(settings, new ByteArrayDeserializer(), new LongDeserializer())) {
            consumer.subscribe(List.of(workload.topic));
            while (!stopped) {
                var records = consumer.poll(POLL);
                if (!records.isEmpty()) {
                    acknowledge(consumer, records);
                }
            }
        } catch (RuntimeException | Error e) {
            history.complain("the share consumer failed: " + e);
        }
    }

    private void acknowledge(KafkaShareConsumer<byte[], Long> consumer, ConsumerRecords<byte[], Long> records) {
        long receivedNanos = System.nanoTime();
        long receivedMs = System.currentTimeMillis();
        for (var record : records) {
            consumer.acknowledge(record, isAccepted(record) ? AcknowledgeType.ACCEPT : AcknowledgeType.RELEASE);
        }
        var confirmed = commit(consumer);
        long answeredNanos = System.nanoTime();
        for (var record : records) {
            history.seen(record.partition(), record.offset(), record.value());
            deliveries.add(new Delivery(
                    new History.Fact(record.partition(), record.offset(), record.value()),
                    record.leaderEpoch().orElseThrow(),
                    record.deliveryCount().orElseThrow(),
                    receivedMs - record.timestamp(),
                    receivedNanos,
                    isAccepted(record) && confirmed.contains(record.partition()) ? answeredNanos : Delivery.NEVER));
        }
        if (!confirmed.isEmpty()) {
            history.progress();
        }
    }

    private static boolean isAccepted(ConsumerRecord<byte[], Long> record) {
        return record.value() % RELEASE_EVERY != 0 || record.deliveryCount().orElseThrow() > 1;
    }

    /** Returns the partitions whose acknowledgements are confirmed. */
    private Set<Integer> commit(KafkaShareConsumer<byte[], Long> consumer) {
        var confirmed = new HashSet<Integer>();
        try {
            consumer.commitSync(COMMIT)
                    .forEach((partition, failure) -> failure.ifPresentOrElse(
                            e -> history.note("acknowledgement: " + e), () -> confirmed.add(partition.partition())));
        } catch (TimeoutException e) {
            history.note("acknowledgement: " + e);
        }
        return confirmed;
    }

    /** Lets the group finish the topic, stops it and judges what it was told. Precondition: nobody writes. */
    Combination.Verdict judge() throws Exception {
        var log = workload.read();
        var longestPause = Duration.ofNanos(history.longestPauseNanos());
        var found = new ArrayList<String>();
        try {
            Nodes.await("the share group", Scene.RECOVERY, () -> {
                var lags = nodes.shareLags(group);
                return lags.size() == log.size() && lags.stream().allMatch(lag -> lag == 0)
                        ? Optional.empty()
                        : Optional.of("its lags are " + lags);
            });
        } catch (IOException late) {
            found.add(late.getMessage());
        }
        stop();
        for (var thread : threads) {
            thread.join(Scene.RECOVERY.toMillis());
            if (thread.isAlive()) {
                found.add("a share consumer hangs");
                thread.interrupt();
            }
        }
        found.addAll(history.contradictions(log));
        found.addAll(deliveries.contradictions(log));
        return new Combination.Verdict(found, history.notes(), longestPause);
    }
}
