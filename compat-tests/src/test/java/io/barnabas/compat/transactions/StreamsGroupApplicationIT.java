package io.barnabas.compat.transactions;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.stream.Stream;

import io.barnabas.compat.cluster.ChildBroker;
import io.barnabas.compat.cluster.Product;
import io.barnabas.compat.programs.InThisJvm;
import io.barnabas.compat.programs.Waiting;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeStreamsGroupsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.StreamsGroupDescription;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StoreQueryParameters;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.errors.InvalidStateStoreException;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.state.QueryableStoreTypes;
import org.apache.kafka.streams.state.Stores;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Two instances of a Kafka Streams application with {@code group.protocol=streams} count words exactly once, with standby
 * tasks and interactive queries. {@code -Dproduct=APACHE_KAFKA} runs the test with Kafka.
 */
@Tag("slow")
class StreamsGroupApplicationIT {
    private static final String GROUP = "words";
    private static final String STORE = "counts";
    private static final int PARTITIONS = 2;
    private static final List<String> WORDS = List.of("a", "b", "c", "d", "e", "f");
    private static final Duration PATIENCE = Duration.ofSeconds(90);
    private static final Map<String, String> SETTINGS = Map.of(
            "transaction.state.log.num.partitions", "1",
            "offsets.topic.num.partitions", "1",
            "group.streams.num.standby.replicas", "1",
            "group.streams.initial.rebalance.delay.ms", "200",
            "group.streams.topology.description.plugin.class",
                    "org.apache.kafka.server.streams.InMemoryTopologyDescriptionPlugin");

    @TempDir
    Path folder;

    @Test
    void instancesShareTheTasksAndOneTakesOverFromTheOther() throws Exception {
        InThisJvm.quiet();
        var product = Product.valueOf(System.getProperty("product", "BARNABAS"));
        try (var broker = ChildBroker.startedForLittleWork(product, folder.resolve("broker"), SETTINGS);
                var admin = Admin.create(Map.of("bootstrap.servers", broker.bootstrapServers()));
                var producer = new KafkaProducer<>(
                        Map.<String, Object>of("bootstrap.servers", broker.bootstrapServers()),
                        new StringSerializer(),
                        new StringSerializer());
                var first = instance(broker, "first")) {
            admin.createTopics(List.of(new NewTopic("lines", PARTITIONS, (short) 1)))
                    .all()
                    .get();
            write(producer);
            first.start();
            awaitCounts(2, first);

            try (var second = instance(broker, "second")) {
                second.start();
                Waiting.until("each instance knows where both run", PATIENCE, () -> Stream.of(first, second)
                        .allMatch(StreamsGroupApplicationIT::seesActiveAndStandbyOnBoth));
                Waiting.until(
                        "the group is stable", PATIENCE, () -> describe(admin).groupState() == GroupState.STABLE);
                for (var member : describe(admin).members()) {
                    assertEquals(2, member.assignment().activeTasks().size(), "a task of each subtopology");
                    assertEquals(1, member.assignment().standbyTasks().size());
                }
                write(producer);
                awaitCounts(4, first, second);
            }
            write(producer);
            awaitCounts(6, first);

            var group = describe(admin);
            assertEquals(1, group.members().size());
            assertEquals(
                    2, group.topologyDescription().orElseThrow().subtopologies().size());
            var topics = admin.listTopics().names().get();
            assertTrue(topics.containsAll(List.of("words-counts-changelog", "words-counts-repartition")), "" + topics);
        }
    }

    private KafkaStreams instance(ChildBroker broker, String name) {
        var builder = new StreamsBuilder();
        builder.<String, String>stream("lines")
                .flatMapValues(line -> List.of(line.split(" ", -1)))
                .groupBy((key, word) -> word)
                .count(Materialized.as(Stores.inMemoryKeyValueStore(STORE)));
        var settings = new Properties();
        settings.put(StreamsConfig.APPLICATION_ID_CONFIG, GROUP);
        settings.put(StreamsConfig.GROUP_PROTOCOL_CONFIG, "streams");
        settings.put(StreamsConfig.BOOTSTRAP_SERVERS_CONFIG, broker.bootstrapServers());
        settings.put(StreamsConfig.PROCESSING_GUARANTEE_CONFIG, StreamsConfig.EXACTLY_ONCE_V2);
        settings.put(StreamsConfig.STATE_DIR_CONFIG, folder.resolve(name).toString());
        // Only a name that the instances tell each other: nothing listens there.
        settings.put(StreamsConfig.APPLICATION_SERVER_CONFIG, "localhost:" + name.length());
        settings.put(StreamsConfig.DEFAULT_KEY_SERDE_CLASS_CONFIG, Serdes.StringSerde.class);
        settings.put(StreamsConfig.DEFAULT_VALUE_SERDE_CLASS_CONFIG, Serdes.StringSerde.class);
        return new KafkaStreams(builder.build(), settings);
    }

    /** Writes each word once to each partition. */
    private static void write(KafkaProducer<String, String> producer) throws Exception {
        for (int partition = 0; partition < PARTITIONS; partition++) {
            producer.send(new ProducerRecord<>("lines", partition, null, String.join(" ", WORDS)))
                    .get();
        }
    }

    private static boolean seesActiveAndStandbyOnBoth(KafkaStreams instance) {
        var all = instance.metadataForAllStreamsClients();
        return all.size() == 2
                && all.stream()
                        .allMatch(one -> one.topicPartitions().size() == 2
                                && one.standbyTopicPartitions().size() == 1);
    }

    private static void awaitCounts(long expected, KafkaStreams... instances) throws InterruptedException {
        Waiting.until("each word is counted " + expected + " times", PATIENCE, () -> WORDS.stream()
                .allMatch(word -> Stream.of(instances).anyMatch(instance -> count(instance, word) == expected)));
    }

    private static long count(KafkaStreams instance, String word) {
        try {
            var store = instance.store(
                    StoreQueryParameters.fromNameAndType(STORE, QueryableStoreTypes.<String, Long>keyValueStore()));
            return Objects.requireNonNullElse(store.get(word), 0L);
        } catch (InvalidStateStoreException rebalancing) {
            return -1;
        }
    }

    private static StreamsGroupDescription describe(Admin admin) {
        var options = new DescribeStreamsGroupsOptions().includeTopologyDescription(true);
        return admin.describeStreamsGroups(List.of(GROUP), options)
                .all()
                .toCompletionStage()
                .toCompletableFuture()
                .join()
                .get(GROUP);
    }
}
