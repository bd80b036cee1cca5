package io.barnabas.compat.releases;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.stream.Stream;

import io.barnabas.compat.cluster.ChildBroker;
import io.barnabas.compat.cluster.ChildCluster;
import io.barnabas.compat.cluster.Role;
import io.barnabas.compat.mirror.Side;
import io.barnabas.compat.mirror.TwoClusters;
import io.barnabas.compat.programs.InThisJvm;
import io.barnabas.compat.programs.Waiting;
import io.barnabas.harness.RandomDraw;
import io.barnabas.storage.testing.RoomyFolder;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Each release writes data. Today's broker shows the same data, and goes on where the release has stopped. */
@Timeout(value = 1_800, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("suite-releases")
class ReleasedDataIT {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final List<String> CODECS = List.of("none", "gzip", "snappy", "lz4", "zstd");
    private static final int RECORDS = 200;
    private static final int KEYS = 20;
    private static final String TRANSACTIONS = "transactions";
    private static final TopicPartition COMPACTED = new TopicPartition(Contents.COMPACTED, 0);
    private static final Map<String, String> SETTINGS = Map.of(
            "offsets.topic.replication.factor", "1",
            "offsets.topic.num.partitions", "3",
            "transaction.state.log.replication.factor", "1",
            "transaction.state.log.min.isr", "1",
            "transaction.state.log.num.partitions", "2",
            "group.initial.rebalance.delay.ms", "0",
            "log.cleaner.backoff.ms", "100",
            "log.flush.start.offset.checkpoint.interval.ms", "100",
            // A producer that asks for a deleted topic would create it again.
            "auto.create.topics.enable", "false",
            // A part of the metadata is in a snapshot, and the rest in the log.
            "metadata.log.max.record.bytes.between.snapshots", "1024");

    /** Nothing in an archive expires for a century, and its preallocated indexes are small. */
    private static final Map<String, String> FOR_ARCHIVES = Map.of(
            "log.retention.ms", "-1",
            "log.cleaner.delete.retention.ms",
                    Long.toString(Duration.ofDays(36_500).toMillis()),
            "offsets.retention.minutes", Long.toString(Duration.ofDays(36_500).toMinutes()),
            "log.index.size.max.bytes", "4096",
            // The metadata would have the path of the store.
            "remote.store.url", "");

    /**
     * By the time an archive is opened, another program may have the port of its mirror's source. The node then cannot
     * resolve this name, and so connects to nothing.
     */
    private static final String ARCHIVED_SOURCE_HOST = "localhost";

    @TempDir
    private Path folder;

    private ChildBroker node;
    private Side side;
    private Admin admin;
    private ReleasedStates states;
    private MigrationUnderWay migration;
    private final List<KafkaProducer<String, String>> producers = new ArrayList<>();

    enum End {
        STOPPED,
        KILLED;

        void of(ChildBroker node) {
            if (this == STOPPED) {
                node.stop();
            } else {
                node.kill();
            }
        }
    }

    enum Sequel {
        CONTINUED,
        CANCELLED
    }

    /** A run of the suite has every release, with one end. */
    static Stream<Arguments> releasesAndEnds() {
        return Released.selected().flatMap(release -> RandomDraw.sample(List.of(End.values()), 1).stream()
                .map(end -> Arguments.of(release, end)));
    }

    @AfterEach
    void stop() {
        producers.forEach(producer -> producer.close(Duration.ZERO));
        if (side != null) {
            side.close();
        }
        if (states != null) {
            states.close();
        }
        if (migration != null) {
            migration.close();
        }
        if (node != null) {
            node.close();
        }
    }

    @Tag("long")
    @ParameterizedTest(name = "{0}, {1}")
    @MethodSource("releasesAndEnds")
    void dataOpenWhole(Released release, End end) throws Exception {
        prepare(release, Map.of());
        release.installOn(node);
        start();
        states = new ReleasedStates(release, List.of(node), folder);
        states.create(states.commands(release.build()));
        writeRecordsOfEachCodec();
        writeCompactedTopic();
        changeTopicsAndConfigs();
        commitOffsets();
        var openTransaction = release.hasTransactions() ? writeTransactions(900_000) : null;
        var idempotent = producer(Map.of());
        write(idempotent, "codec-none", 1, "before", 1);
        var written = contents();
        assertIsAllThere(written);

        end.of(node);
        node.install(Build.in(Build.SOURCES).distribution());
        node.start();
        Contents.assertSame(written, contents());

        // The producer is still known: its next sequence number is not 0, and it needs no new epoch.
        var partition = new TopicPartition("codec-none", 1);
        write(idempotent, partition.topic(), partition.partition(), "after", 1);
        var known = admin.describeProducers(List.of(partition)).all().get().get(partition);
        assertEquals(
                List.of("epoch 0, sequence 1"),
                known.activeProducers().stream()
                        .map(state -> "epoch " + state.producerEpoch() + ", sequence " + state.lastSequence())
                        .toList());
        if (openTransaction != null) {
            finishTransactions(openTransaction);
        }
        var today = states.commands(Build.in(Build.SOURCES));
        states.assertIntact(today);
        states.finish(today);
        assertSurvivesAKill();
    }

    /** This builds no release, so that each new one adds only seconds. */
    @Tag("slow")
    @ParameterizedTest
    @MethodSource("io.barnabas.compat.releases.Released#selected")
    void archivedDataOpenWhole(Released release) throws Exception {
        var archive = DataArchive.of(release);
        prepare(release, FOR_ARCHIVES);
        archive.unpack(node.dataDirs());
        if (release.hasRepairs()) {
            node.addJvmOption("-Djdk.net.hosts.file=" + Files.createFile(folder.resolve("no-hosts")));
        }
        start();
        Contents.assertSame(archive.facts(), lastingContents(release));
        if (release.hasRepairs()) {
            continueArchivedStates(archive);
        }

        for (var codec : CODECS) {
            write(producer(Map.of("compression.type", codec)), "codec-" + codec, 0, "after", 1);
        }
        assertEquals("0.." + (RECORDS + 1), contents().get("read_committed range codec-zstd-0"));
        assertSurvivesAKill();
    }

    private void continueArchivedStates(DataArchive archive) throws Exception {
        var today = new BuildCommands(Build.in(Build.SOURCES), folder, side.servers());
        prepareMigration(today.build());
        archive.unpack(migration.sourceNode().dataDirs());
        migration.sourceNode().launch();

        var damaged = new DamagedLogs(side);
        damaged.assertIntactAtAnyAge(today);
        assertEquals(List.of("muted"), MutedFinding.listsWithFinding(today));
        damaged.finish(today);

        migration.sourceNode().awaitStart();
        migration.redirect(today, "127.0.0.1");
        migration.assertIntact(today);
    }

    private void prepareMigration(Build ofSource) throws IOException {
        migration = new MigrationUnderWay(side, ofSource, folder.resolve("source"));
        migration.sourceNode().configure(FOR_ARCHIVES);
    }

    /** With {@code -Dreleases.write=true}, the new archive replaces the one in the source tree. */
    @Tag("long")
    @ParameterizedTest
    @MethodSource("io.barnabas.compat.releases.Released#newestAndOneOlder")
    void archivesAreThoseOfTheReleases(Released release) throws Exception {
        prepare(release, FOR_ARCHIVES);
        release.installOn(node);
        start();
        if (release.hasReleasedStates()) {
            var commands = new BuildCommands(release.build(), folder, side.servers());
            if (release.hasRepairs()) {
                // The migration must begin before the first idempotent producer.
                prepareMigration(release.build());
                migration.create(commands);
                migration.redirect(commands, ARCHIVED_SOURCE_HOST);
                new DamagedLogs(side).create(commands);
                new MutedFinding(side).create(commands);
            }
            new UsersAndRights(side).create(commands);
            new ShareGroupAtWork(side).create(commands);
            if (release.hasRegistry()) {
                new RegisteredSchemas(side).create(commands);
            }
        }
        writeRecordsOfEachCodec();
        writeCompactedTopic();
        changeTopicsAndConfigs();
        commitOffsets();
        if (release.hasTransactions()) {
            writeTransactions(60_000);
        }
        node.kill();
        var archive = new DataArchive(folder.resolve("data.zip"));
        archive.pack(node.dataDirs());
        if (release.hasRepairs()) {
            migration.sourceNode().stop();
            archive.pack(migration.sourceNode().dataDirs());
        }
        node.start();
        archive.addFacts(lastingContents(release));

        var kept = DataArchive.of(release);
        if (Boolean.getBoolean("releases.write")) {
            Files.copy(archive.file(), kept.file(), StandardCopyOption.REPLACE_EXISTING);
        }
        // The values have ids and times.
        assertEquals(archive.facts().keySet(), kept.facts().keySet());
    }

    /** Aborts the open transaction first, so that it does not matter whether it has timed out. */
    private Map<String, String> lastingContents(Released release) throws Exception {
        if (release.hasTransactions()) {
            producer(Map.of("transactional.id", "writer")).initTransactions();
        }
        var facts = contents();
        assertIsAllThere(facts);
        if (release.hasReleasedStates()) {
            facts.putAll(UsersAndRights.facts(admin, node));
            facts.putAll(ShareGroupAtWork.facts(admin));
        }
        if (release.hasRegistry()) {
            facts.putAll(RegisteredSchemas.facts(node));
        }
        return facts;
    }

    /** What today's broker has added to the files of the release is read again, too. */
    private void assertSurvivesAKill() throws Exception {
        var continued = contents();
        node.kill();
        node.start();
        Contents.assertSame(continued, contents());
    }

    static Stream<Arguments> releasesAndSequels() {
        return Released.selected()
                .filter(Released::hasReleasedStates)
                .flatMap(release -> RandomDraw.sample(
                        List.of(
                                Arguments.of(release, End.KILLED, Sequel.CONTINUED),
                                Arguments.of(release, End.STOPPED, Sequel.CANCELLED)),
                        1)
                        .stream());
    }

    /** A balance needs two brokers. Both are down at once, so that all they know of it comes from their files. */
    @Tag("long")
    @ParameterizedTest(name = "{0}, {1}, {2}")
    @MethodSource("releasesAndSequels")
    void interruptedBalanceEnds(
            Released release, End end, Sequel sequel, @TempDir(factory = RoomyFolder.class) Path roomy)
            throws Exception {
        var nodes = ReleasedStates.nodes(release, roomy, List.of(Role.BOTH, Role.BROKER), SETTINGS);
        try (var cluster = TwoClusters.plain(ChildCluster.started(nodes))) {
            var balance = new InterruptedBalance(cluster);
            balance.create(new BuildCommands(release.build(), folder, cluster.servers()));
            for (var each : List.of(cluster.node(2), cluster.node(1))) {
                end.of(each);
                each.install(null);
            }
            ChildCluster.started(nodes);
            var today = new BuildCommands(Build.in(Build.SOURCES), folder, cluster.servers());
            balance.assertIntact(today);
            if (sequel == Sequel.CONTINUED) {
                balance.finish(today);
            } else {
                balance.cancel(today);
            }
        }
    }

    private void prepare(Released release, Map<String, String> more) throws IOException {
        InThisJvm.quiet();
        var settings = new HashMap<>(SETTINGS);
        settings.putAll(more);
        settings.put("log.dirs", folder.resolve("first") + "," + folder.resolve("second"));
        node = ReleasedStates.unformatted(release, folder, List.of(Role.BOTH), settings)
                .get(0);
    }

    private void start() throws IOException {
        node.start();
        side = new Side(List.of(node), node.bootstrapServers(), Map.of());
        admin = side.admin();
    }

    private Map<String, String> contents() throws Exception {
        return Contents.all(admin, node.bootstrapServers());
    }

    /** Without this, two brokers that both show nothing would be the same. */
    private static void assertIsAllThere(Map<String, String> written) {
        for (var topic : Stream.concat(CODECS.stream().map(codec -> "codec-" + codec), Stream.of("synced", "trimmed"))
                .toList()) {
            assertTrue(written.containsKey("read_committed " + topic + "-0 offset " + (RECORDS - 1)), topic);
        }
        assertEquals("50.." + RECORDS, written.get("read_committed range trimmed-0"));
        assertEquals("0..1", written.get("read_committed range recreated-0"));
        assertFalse(written.containsKey("topic deleted"));
        assertTrue(written.get("read_committed compacted-0 key deleted").startsWith("deleted=null "));
        assertEquals("fsync", written.get("config durability of TOPIC synced"));
        assertEquals("2000000", written.get("config message.max.bytes of BROKER "));
        assertEquals("3000000", written.get("config message.max.bytes of BROKER 1"));
        assertEquals("50000", written.get("config consumer.session.timeout.ms of GROUP consumer"));
        assertTrue(written.get("offset of classic in codec-gzip-0").contains("offset=7"));
        assertTrue(written.get("offset of consumer in codec-gzip-0").contains("offset=7"));
    }

    private void writeRecordsOfEachCodec() throws Exception {
        for (var codec : CODECS) {
            // Records that are far apart in time begin new segments.
            create("codec-" + codec, 2, Map.of("segment.ms", "50000", "retention.ms", "-1"));
            write(
                    producer(Map.of("compression.type", codec, "batch.size", 1_000)),
                    "codec-" + codec,
                    0,
                    codec,
                    RECORDS);
        }
        create("synced", 1, Map.of("durability", "fsync", "message.timestamp.type", "LogAppendTime"));
        write(producer(Map.of()), "synced", 0, "synced", RECORDS);
    }

    private void writeCompactedTopic() throws Exception {
        create(
                COMPACTED.topic(),
                1,
                Map.of("cleanup.policy", "compact", "segment.ms", "50000", "min.cleanable.dirty.ratio", "0"));
        var producer = producer(Map.of("compression.type", "lz4", "batch.size", 500));
        long longAgo = System.currentTimeMillis() - RECORDS * 1_000L - 1;
        producer.send(new ProducerRecord<>(COMPACTED.topic(), 0, longAgo, "deleted", "for a while"))
                .get();
        producer.send(new ProducerRecord<>(COMPACTED.topic(), 0, longAgo, "deleted", (String) null))
                .get();
        producer.send(new ProducerRecord<>(COMPACTED.topic(), 0, longAgo, "old", "for ever"))
                .get();
        write(producer, COMPACTED.topic(), 0, "compacted", RECORDS);
        try (var consumer = Contents.consumer(node.bootstrapServers(), Map.of())) {
            consumer.assign(List.of(COMPACTED));
            Waiting.until("the release has compacted the topic", PATIENCE, () -> {
                consumer.seek(COMPACTED, 0);
                var records = consumer.poll(Duration.ofMillis(200)).records(COMPACTED);
                return !records.isEmpty() && records.get(0).offset() > 0;
            });
        }
    }

    private void changeTopicsAndConfigs() throws Exception {
        var producer = producer(Map.of());
        for (var topic : List.of("trimmed", "deleted", "recreated")) {
            create(topic, 1, Map.of());
            write(producer, topic, 0, topic, RECORDS);
        }
        admin.deleteRecords(Map.of(new TopicPartition("trimmed", 0), RecordsToDelete.beforeOffset(50)))
                .all()
                .get();
        // Like Kafka, the first release stores this with its next checkpoint, and a kill before it undoes the deletion.
        Waiting.until("the release has stored the deletion of records", PATIENCE, () -> isCheckpointed("trimmed 0 50"));
        admin.createPartitions(Map.of("trimmed", NewPartitions.increaseTo(3)))
                .all()
                .get();
        admin.deleteTopics(List.of("deleted", "recreated")).all().get();
        create("recreated", 1, Map.of());
        write(producer(Map.of()), "recreated", 0, "again", 1);
        set(ConfigResource.Type.TOPIC, "trimmed", "retention.bytes", "123456789");
        set(ConfigResource.Type.BROKER, "", "message.max.bytes", "2000000");
        set(ConfigResource.Type.BROKER, "1", "message.max.bytes", "3000000");
        set(ConfigResource.Type.GROUP, "consumer", "consumer.session.timeout.ms", "50000");
    }

    private boolean isCheckpointed(String line) throws IOException {
        for (var dir : node.dataDirs()) {
            var file = dir.resolve("log-start-offset-checkpoint");
            if (Files.exists(file) && Files.readAllLines(file).contains(line)) {
                return true;
            }
        }
        return false;
    }

    /** Each group is named like its protocol. */
    private void commitOffsets() throws Exception {
        for (var protocol : List.of("classic", "consumer")) {
            try (var consumer = Contents.consumer(
                    node.bootstrapServers(), Map.of("group.id", protocol, "group.protocol", protocol))) {
                consumer.subscribe(List.of("codec-gzip"));
                Waiting.until("group " + protocol + " reads", PATIENCE, () -> !consumer.poll(Duration.ofMillis(100))
                        .isEmpty());
                consumer.commitSync(Map.of(new TopicPartition("codec-gzip", 0), new OffsetAndMetadata(7, "née")));
            }
        }
    }

    /** Commits one transaction, aborts one, and returns the producer of a third that is still open. */
    private KafkaProducer<String, String> writeTransactions(int timeoutMs) throws Exception {
        create(TRANSACTIONS, 2, Map.of());
        var producer = producer(Map.of("transactional.id", "writer", "transaction.timeout.ms", timeoutMs));
        producer.initTransactions();
        writeTransaction(producer, "committed", 1);
        producer.commitTransaction();
        writeTransaction(producer, "aborted", 2);
        producer.abortTransaction();
        writeTransaction(producer, "open", 3);
        assertEquals(Set.of("committed"), committedTransactions());
        return producer;
    }

    private void writeTransaction(KafkaProducer<String, String> producer, String name, long offset) throws Exception {
        producer.beginTransaction();
        write(producer, TRANSACTIONS, 0, name, 3);
        write(producer, TRANSACTIONS, 1, name, 3);
        try (var consumer = Contents.consumer(node.bootstrapServers(), Map.of("group.id", "of-writer"))) {
            producer.sendOffsetsToTransaction(
                    Map.of(new TopicPartition(TRANSACTIONS, 0), new OffsetAndMetadata(offset)),
                    consumer.groupMetadata());
        }
    }

    private void finishTransactions(KafkaProducer<String, String> open) throws Exception {
        assertEquals(
                TransactionState.ONGOING,
                admin.describeTransactions(List.of("writer"))
                        .description("writer")
                        .get()
                        .state());
        open.commitTransaction();
        assertEquals(Set.of("committed", "open"), committedTransactions());
        assertTrue(contents().get("offset of of-writer in transactions-0").contains("offset=3"));
    }

    private Set<String> committedTransactions() throws Exception {
        return Set.copyOf(Contents.records(admin, node.bootstrapServers()).entrySet().stream()
                .filter(fact -> fact.getKey().startsWith("read_committed " + TRANSACTIONS))
                .map(fact -> fact.getValue().split("[= ]", 0)[1])
                .toList());
    }

    private void create(String topic, int partitions, Map<String, String> configs) throws Exception {
        admin.createTopics(List.of(new NewTopic(topic, partitions, (short) 1).configs(configs)))
                .all()
                .get();
    }

    private void set(ConfigResource.Type type, String name, String key, String value) throws Exception {
        var change = new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(type, name), List.of(change)))
                .all()
                .get();
    }

    private KafkaProducer<String, String> producer(Map<String, ?> settings) {
        var producer = Contents.producer(node.bootstrapServers(), settings);
        producers.add(producer);
        return producer;
    }

    /** Writes records whose times are a second apart and end now. */
    private static void write(
            KafkaProducer<String, String> producer, String topic, int partition, String text, int count)
            throws Exception {
        long first = System.currentTimeMillis() - count * 1_000L;
        var sent = new ArrayList<Future<?>>();
        for (int i = 0; i < count; i++) {
            var record = new ProducerRecord<>(
                    topic, partition, first + i * 1_000L, "key" + i % KEYS, text + " " + i + " größer".repeat(i % 9));
            record.headers().add("number", Integer.toString(i).getBytes(UTF_8));
            sent.add(producer.send(record));
        }
        for (var each : sent) {
            each.get();
        }
    }
}
