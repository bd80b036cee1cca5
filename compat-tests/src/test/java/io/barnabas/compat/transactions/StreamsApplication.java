package io.barnabas.compat.transactions;

import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.barnabas.compat.programs.Waiting;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import org.apache.kafka.streams.kstream.JoinWindows;
import org.apache.kafka.streams.kstream.TimeWindows;
import org.apache.kafka.streams.state.BuiltInDslStoreSuppliers.InMemoryDslStoreSuppliers;

import static org.junit.jupiter.api.Assertions.assertEquals;

/**
 * A Kafka Streams application that counts words, sums up numbers in time windows and joins two streams, with
 * exactly_once_v2. This class also writes the input, and compares the output with that of a sequential computation.
 * Topics have the broker's default number of replicas. One thread writes and compares; any thread may wait for
 * progress.
 */
final class StreamsApplication implements AutoCloseable {
    static final String ID = "words";

    private static final int PARTITIONS = 2;
    private static final int WORDS = 40;
    private static final Duration WINDOW = Duration.ofSeconds(10);
    /** Long enough that no record is too late for its window. */
    private static final Duration GRACE = Duration.ofDays(1);

    private final String bootstrapServers;
    private final SplittableRandom random;
    private final KafkaStreams streams;
    private final KafkaProducer<String, String> producer;

    /** If set, the next stream thread that processes a line throws an exception. */
    private final AtomicBoolean deadly = new AtomicBoolean();

    /** Number of lines that the stream threads have processed, including repeated ones. */
    private final AtomicLong lines = new AtomicLong();

    private final AtomicLong deaths = new AtomicLong();

    private final Map<String, Long> counts = new TreeMap<>();
    private final Map<String, Long> sums = new TreeMap<>();
    private final Map<String, Long> paid = new TreeMap<>();
    private int orders;

    /** @param folder for the application's state */
    StreamsApplication(String bootstrapServers, Path folder, SplittableRandom random) {
        this(bootstrapServers, folder, random, Map.of());
    }

    /** @param overrides settings of the application itself, but not of the clients that write and check its topics */
    StreamsApplication(String bootstrapServers, Path folder, SplittableRandom random, Map<String, String> overrides) {
        this.bootstrapServers = bootstrapServers;
        this.random = random;
        streams = streams(folder, overrides);
        producer = new KafkaProducer<>(
                Map.of(
                        "bootstrap.servers", bootstrapServers,
                        "delivery.timeout.ms", 600_000,
                        "request.timeout.ms", 10_000,
                        "reconnect.backoff.max.ms", 100),
                new StringSerializer(),
                new StringSerializer());
    }

    void start() throws Exception {
        try (var admin = Admin.create(Map.of("bootstrap.servers", bootstrapServers))) {
            admin.createTopics(Stream.of("lines", "orders", "payments", "counts", "sums", "paid")
                            .map(topic -> new NewTopic(topic, Optional.of(PARTITIONS), Optional.empty()))
                            .toList())
                    .all()
                    .get();
        }
        join();
    }

    /** Starts this instance of an application whose topics exist. */
    void join() {
        streams.start();
    }

    private KafkaStreams streams(Path folder, Map<String, String> overrides) {
        var builder = new StreamsBuilder();
        var words = builder.<String, String>stream("lines")
                .peek((key, line) -> {
                    lines.incrementAndGet();
                    if (deadly.compareAndSet(true, false)) {
                        throw new IllegalStateException("killed on purpose");
                    }
                })
                .flatMapValues(line -> List.of(line.split(" ")))
                .groupBy((key, word) -> word);
        words.count().toStream().mapValues(String::valueOf).to("counts");
        words.windowedBy(TimeWindows.ofSizeAndGrace(WINDOW, GRACE))
                .aggregate(() -> "0", (word, value, sum) -> String.valueOf(Long.parseLong(sum) + word.length()))
                .toStream((word, sum) -> word.key() + "@" + word.window().start())
                .to("sums");
        builder.<String, String>stream("orders")
                .join(
                        builder.<String, String>stream("payments"),
                        (order, payment) -> order + " " + payment,
                        JoinWindows.ofTimeDifferenceAndGrace(WINDOW, GRACE))
                .to("paid");
        var settings = new Properties();
        settings.put(StreamsConfig.APPLICATION_ID_CONFIG, ID);
        settings.put(StreamsConfig.BOOTSTRAP_SERVERS_CONFIG, bootstrapServers);
        settings.put(StreamsConfig.PROCESSING_GUARANTEE_CONFIG, StreamsConfig.EXACTLY_ONCE_V2);
        settings.put(StreamsConfig.STATE_DIR_CONFIG, folder.toString());
        settings.put(StreamsConfig.DEFAULT_KEY_SERDE_CLASS_CONFIG, Serdes.StringSerde.class);
        settings.put(StreamsConfig.DEFAULT_VALUE_SERDE_CLASS_CONFIG, Serdes.StringSerde.class);
        settings.put(StreamsConfig.DSL_STORE_SUPPLIERS_CLASS_CONFIG, InMemoryDslStoreSuppliers.class);
        settings.put(StreamsConfig.NUM_STREAM_THREADS_CONFIG, 2);
        // Write every change, without a cache.
        settings.put(StreamsConfig.STATESTORE_CACHE_MAX_BYTES_CONFIG, 0);
        settings.put("reconnect.backoff.max.ms", 100);
        // A stream thread that has failed does not leave the group, so its session must expire soon. With the streams
        // protocol, the broker decides that.
        if (!"streams".equals(overrides.get(StreamsConfig.GROUP_PROTOCOL_CONFIG))) {
            settings.put(StreamsConfig.consumerPrefix("session.timeout.ms"), 6_000);
            settings.put(StreamsConfig.consumerPrefix("heartbeat.interval.ms"), 1_000);
        }
        settings.putAll(overrides);
        var application = new KafkaStreams(builder.build(), settings);
        application.setUncaughtExceptionHandler(failure -> {
            deaths.incrementAndGet();
            return StreamThreadExceptionResponse.REPLACE_THREAD;
        });
        return application;
    }

    void writeFor(int durationMs) throws InterruptedException {
        long until = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(durationMs);
        while (System.nanoTime() < until) {
            writeLine();
            writeOrder();
            TimeUnit.MILLISECONDS.sleep(5);
        }
    }

    /** A test may wait for progress on one thread while another one writes. */
    private synchronized void writeLine() {
        long nowMs = System.currentTimeMillis();
        var words = IntStream.range(0, 4)
                .mapToObj(i -> "word" + random.nextInt(WORDS))
                .toList();
        for (var word : words) {
            counts.merge(word, 1L, Long::sum);
            sums.merge(word + "@" + nowMs / WINDOW.toMillis() * WINDOW.toMillis(), (long) word.length(), Long::sum);
        }
        producer.send(new ProducerRecord<>("lines", random.nextInt(PARTITIONS), nowMs, null, String.join(" ", words)));
    }

    /** Writes an order. The payment for every third order comes too late. */
    private void writeOrder() {
        var order = "order" + orders++;
        long nowMs = System.currentTimeMillis();
        boolean isLate = orders % 3 == 0;
        producer.send(new ProducerRecord<>("orders", null, nowMs, order, order));
        producer.send(new ProducerRecord<>(
                "payments", null, isLate ? nowMs - 2 * WINDOW.toMillis() : nowMs, order, "payment"));
        if (!isLate) {
            paid.put(order + " payment", 1L);
        }
    }

    /** Makes one of the two stream threads fail, and waits until the application continues. */
    void killThread() throws InterruptedException {
        deadly.set(true);
        awaitProgress();
        awaitProgress();
    }

    /**
     * Waits until a stream thread has processed a line, and has failed if it was meant to. Writes lines meanwhile,
     * because the threads may have processed all others already.
     */
    void awaitProgress() throws InterruptedException {
        long before = lines.get();
        Waiting.until("Streams makes progress", Duration.ofSeconds(120), () -> {
            writeLine();
            return lines.get() > before && !deadly.get();
        });
    }

    /** The number of stream threads that have failed for any reason. */
    long deaths() {
        return deaths.get();
    }

    /** Checks that all input was processed exactly once. */
    void assertOutput() {
        producer.flush();
        assertOutput(
                "counts",
                counts,
                (gathered, record) -> assertEquals(
                        gathered.merge(record.key(), 1L, Long::sum), Long.valueOf(record.value()), "next count"));
        assertOutput("sums", sums, (gathered, record) -> gathered.put(record.key(), Long.valueOf(record.value())));
        assertOutput("paid", paid, (gathered, record) -> gathered.merge(record.value(), 1L, Long::sum));
    }

    /**
     * Reads a topic until its records add up to the expected result, and checks that there are no more.
     *
     * @param gather adds a record to the result
     */
    private void assertOutput(
            String topic,
            Map<String, Long> expected,
            BiConsumer<Map<String, Long>, ConsumerRecord<String, String>> gather) {
        var gathered = new TreeMap<String, Long>();
        long records = 0;
        var settings = new HashMap<String, Object>(Map.of(
                "bootstrap.servers", bootstrapServers,
                "isolation.level", "read_committed",
                "auto.offset.reset", "earliest"));
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(IntStream.range(0, PARTITIONS)
                    .mapToObj(partition -> new TopicPartition(topic, partition))
                    .toList());
            long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(180);
            boolean isLast = false;
            while (!isLast) {
                isLast = gathered.equals(expected) || System.nanoTime() > deadline;
                for (var record : consumer.poll(Duration.ofMillis(500))) {
                    gather.accept(gathered, record);
                    records++;
                }
            }
        }
        assertEquals(expected, gathered, topic);
        System.out.println(topic + ": " + records + " records, " + gathered.size() + " keys");
    }

    @Override
    public void close() {
        producer.close();
        streams.close();
    }
}
