package io.barnabas.compat.mirror;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

import io.barnabas.harness.migration.ClusterRole;
import io.barnabas.harness.migration.MigrationPromises;
import io.barnabas.harness.migration.ObservedGroup;
import io.barnabas.harness.migration.ObservedRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.streams.CloseOptions;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Consumed;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Kafka's clients of one user at one cluster, which tell {@link MigrationPromises} what they see. */
final class ObservedClients implements AutoCloseable {
    static final String TOPIC = "shop-orders";
    static final List<TopicPartition> PARTITIONS = IntStream.range(0, 3)
            .mapToObj(index -> new TopicPartition(TOPIC, index))
            .toList();
    static final ObservedGroup CLASSIC = new ObservedGroup("shop-classic", TOPIC, false);
    static final ObservedGroup CONSUMER = new ObservedGroup("shop-consumer", TOPIC, false);
    static final ObservedGroup ASSIGNED = new ObservedGroup("shop-assigned", TOPIC, false);
    static final ObservedGroup STREAMS = new ObservedGroup("shop-streams", TOPIC, false);
    static final ObservedGroup SHARE = new ObservedGroup("shop-share", TOPIC, true);
    static final List<ObservedGroup> GROUPS = List.of(CLASSIC, CONSUMER, ASSIGNED, STREAMS, SHARE);
    private static final Duration POLL = Duration.ofMillis(100);

    private final MigrationPromises promises;
    private final ClusterRole role;
    private final Properties login;
    private final Map<ObservedGroup, RunningReader> readers = new LinkedHashMap<>();

    private record RunningReader(Runnable poll, Runnable close) {}

    ObservedClients(MigrationPromises promises, ClusterRole role, Properties login) {
        this.promises = promises;
        this.role = role;
        this.login = login;
    }

    private Properties settings(Map<String, ?> more) {
        var all = new Properties();
        all.putAll(login);
        all.putAll(more);
        return all;
    }

    KafkaProducer<String, String> producer(Map<String, ?> more) {
        return new KafkaProducer<>(settings(more), new StringSerializer(), new StringSerializer());
    }

    /** Sends a few records to each partition, and waits for the answers. The key is the partition. */
    List<ObservedRecord> send(KafkaProducer<String, String> producer) throws ExecutionException, InterruptedException {
        var records = new ArrayList<ObservedRecord>();
        for (int i = 0; i < 4 * PARTITIONS.size(); i++) {
            var key = Integer.toString(i % PARTITIONS.size());
            var record = observed(key, UUID.randomUUID().toString());
            promises.sending(record);
            producer.send(new ProducerRecord<>(TOPIC, record.partition(), key, record.value()))
                    .get();
            records.add(record);
        }
        return records;
    }

    void write() throws ExecutionException, InterruptedException {
        try (var producer = producer(Map.of())) {
            send(producer).forEach(record -> promises.acknowledged(role, record));
        }
    }

    private static ObservedRecord observed(String key, String value) {
        return new ObservedRecord(TOPIC, Integer.parseInt(key), value);
    }

    private static List<ObservedRecord> observed(ConsumerRecords<String, String> polled) {
        var records = new ArrayList<ObservedRecord>();
        polled.forEach(record -> records.add(observed(record.key(), record.value())));
        return records;
    }

    private KafkaConsumer<String, String> consumer(Map<String, ?> more) {
        var settings = settings(more);
        settings.putAll(Map.of(
                "isolation.level", "read_committed", "auto.offset.reset", "earliest", "enable.auto.commit", false));
        return new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    }

    /** The committed records between these offsets. */
    List<ObservedRecord> log(Map<TopicPartition, Long> starts, Map<Integer, Long> ends) {
        var log = new ArrayList<ObservedRecord>();
        try (var consumer = consumer(Map.of())) {
            consumer.assign(PARTITIONS);
            starts.forEach(consumer::seek);
            Side.await("the topic is read", () -> {
                log.addAll(observed(consumer.poll(POLL)));
                return PARTITIONS.stream().allMatch(place -> consumer.position(place) >= ends.get(place.partition()));
            });
        }
        return log;
    }

    void startReaders(Path stateDir) {
        GROUPS.forEach(promises::expect);
        startMember(CLASSIC, "classic");
        startMember(CONSUMER, "consumer");
        startShareWorker();
        startStreams(stateDir);
    }

    private void startMember(ObservedGroup group, String protocol) {
        var member = consumer(Map.of("group.id", group.name(), "group.protocol", protocol));
        member.subscribe(List.of(TOPIC));
        readers.put(
                group, new RunningReader(() -> process(group, member.poll(POLL), member::commitSync), member::close));
    }

    /** Runs a consumer with {@code assign()}, until it has committed this many records, or all. */
    void runAssigned(int count) {
        try (var consumer = consumer(Map.of("group.id", ASSIGNED.name(), "max.poll.records", 1))) {
            consumer.assign(PARTITIONS);
            var ends = consumer.endOffsets(PARTITIONS);
            var read = new AtomicInteger();
            Side.await(
                    "the assigned consumer is done",
                    () -> read.addAndGet(process(ASSIGNED, consumer.poll(POLL), consumer::commitSync)) >= count
                            || PARTITIONS.stream().allMatch(place -> consumer.position(place) >= ends.get(place)));
        }
    }

    private void startShareWorker() {
        var worker = new KafkaShareConsumer<>(
                settings(Map.of("group.id", SHARE.name())), new StringDeserializer(), new StringDeserializer());
        worker.subscribe(List.of(TOPIC));
        Runnable commit =
                () -> worker.commitSync().values().forEach(failure -> assertEquals(Optional.empty(), failure));
        readers.put(SHARE, new RunningReader(() -> process(SHARE, worker.poll(POLL), commit), worker::close));
    }

    private int process(ObservedGroup group, ConsumerRecords<String, String> polled, Runnable commit) {
        var records = observed(polled);
        if (!records.isEmpty()) {
            records.forEach(record -> promises.processed(role, group, record));
            commit.run();
            records.forEach(record -> promises.committed(role, group, record));
        }
        return records.size();
    }

    /** Streams commits all that it has processed when it closes. */
    private void startStreams(Path stateDir) {
        var processed = new ConcurrentLinkedQueue<ObservedRecord>();
        var builder = new StreamsBuilder();
        builder.stream(TOPIC, Consumed.with(Serdes.String(), Serdes.String())).foreach((key, value) -> {
            processed.add(observed(key, value));
            promises.processed(role, STREAMS, observed(key, value));
        });
        var streams = new KafkaStreams(
                builder.build(),
                settings(Map.of(
                        "application.id",
                        STREAMS.name(),
                        "group.protocol",
                        "streams",
                        "isolation.level",
                        "read_committed",
                        "state.dir",
                        stateDir.toString())));
        streams.start();
        readers.put(
                STREAMS,
                new RunningReader(
                        () -> assertTrue(streams.state().isRunningOrRebalancing(), "Streams has failed"), () -> {
                            assertTrue(streams.close(CloseOptions.groupMembershipOperation(
                                            CloseOptions.GroupMembershipOperation.LEAVE_GROUP)
                                    .withTimeout(Side.PATIENCE)));
                            processed.forEach(record -> promises.committed(role, STREAMS, record));
                        }));
    }

    void poll() {
        readers.values().forEach(reader -> reader.poll.run());
    }

    void stop(ObservedGroup group) {
        readers.remove(group).close.run();
    }

    @Override
    public void close() {
        List.copyOf(readers.keySet()).forEach(this::stop);
    }
}
