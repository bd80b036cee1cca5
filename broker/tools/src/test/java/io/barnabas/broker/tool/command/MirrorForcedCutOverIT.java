package io.barnabas.broker.tool.command;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import io.barnabas.broker.tool.command.MirrorPair.End;
import io.barnabas.broker.tool.mirror.ImportedEntries;
import io.barnabas.broker.tool.mirror.MirrorClusters;
import io.barnabas.broker.tool.mirror.TopicChoice;
import io.barnabas.broker.tool.mirror.check.NoOutput;
import io.barnabas.broker.tool.mirror.copy.MirrorSync;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** What a sync holds back for a forced cut-over, and what that command mends or names. Each test needs a whole mirror. */
@Tag("long")
@Tag("suite-migration")
class MirrorForcedCutOverIT {
    private static final TopicPartition IN = new TopicPartition("in", 0);
    private static final String OLD_CONNECTOR = "[\"old\",{\"file\":\"a\"}]";
    private static final String NEW_CONNECTOR = "[\"new\",{\"file\":\"b\"}]";
    private static final String OLDER_RELEASE = "An older release has copied the group offsets";

    private MirrorPair pair;
    private End source;
    private End target;

    @BeforeEach
    void startClusters(@TempDir Path folder) throws Exception {
        startWith(folder, Map.of());
    }

    private void startWith(Path folder, Map<String, String> ofSource) throws Exception {
        pair = new MirrorPair(folder, ofSource, Map.of());
        source = pair.source;
        target = pair.target;
        source.done("topic create in out --partitions 1");
        source.write("in", 5);
    }

    @AfterEach
    void stopClusters() {
        pair.close();
    }

    private KafkaProducer<String, String> producer(Map<String, Object> own) {
        var settings = new HashMap<>(source.broker().clientSettings());
        settings.putAll(own);
        return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    }

    private void awaitCopy(String topic, int records) {
        target.shows("mirror status --json --topics " + topic, "\"records\":" + records + ",");
    }

    private void syncUntilAt(String group, long offset) {
        await().atMost(Running.PATIENCE).until(() -> {
            target.run("mirror sync");
            var here = target.committed(group, "in");
            return here != null && here.offset() == offset;
        });
    }

    private static void assertSays(String said, String... sentences) {
        Stream.of(sentences).forEach(sentence -> assertTrue(said.contains(sentence), () -> sentence + " in " + said));
    }

    @Test
    void offsetsWaitForTheMarkerOfAnotherTopicAndANewGroupBeginsAtTheStart() throws Exception {
        target.done(pair.start("--yes"));
        try (var producer = producer(Map.of("transactional.id", "billing"))) {
            beginInvoice(producer);
            awaitCopy("in", 5);
            awaitCopy("out", 1);
            source.commit("billing", "in", new OffsetAndMetadata(3));
            assertSays(target.done("mirror sync"), "billing wait for the copy. out-0 has a transaction that is open");
            assertEquals(0, target.committed("billing", "in").offset());
            assertSays(
                    target.done("mirror cut-over --force --json"),
                    "open in out-0 from offset 0, where it will be aborted",
                    "\"ahead\":[],\"open\":[\"out-0\"],\"missing\":[]");
            producer.commitTransaction();
        }
        syncUntilAt("billing", 3);
    }

    @Test
    void aStoppedTopicHoldsAllOffsetsBackUntilItIsCopiedAnew() throws Exception {
        source.write("out", 1);
        source.commit("billing", "in", new OffsetAndMetadata(1));
        target.done(pair.start("--yes"));
        syncUntilAt("billing", 1);
        source.done("topic delete out");
        target.shows("mirror status", "out +stopped");
        source.commit("billing", "in", new OffsetAndMetadata(2));
        syncUntilAt("billing", 2);

        source.done("topic create out --partitions 1");
        source.write("out", 2);
        source.commit("billing", "in", new OffsetAndMetadata(4));
        assertSays(target.run("mirror sync").err(), "skips no input. The copy of out has stopped.");
        assertEquals(2, target.committed("billing", "in").offset());
        target.done("mirror recopy out --yes");
        syncUntilAt("billing", 4);
    }

    @Test
    void aTopicThatTheSourceHidesHoldsAllOffsetsBack(@TempDir Path folder) throws Exception {
        pair.close();
        startWith(
                folder,
                Map.of(
                        "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                        "allow.everyone.if.no.acl.found", "true"));
        source.commit("billing", "in", new OffsetAndMetadata(1));
        target.done(pair.start("--yes --without-acls --allow-everyone true"));
        syncUntilAt("billing", 1);
        var denial = new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, "out", PatternType.LITERAL),
                new AccessControlEntry("User:*", "*", AclOperation.ALL, AclPermissionType.DENY));
        source.admin().createAcls(List.of(denial)).all().get();
        target.shows("mirror sync", "their originals are gone: out");
        source.commit("billing", "in", new OffsetAndMetadata(4));
        var said = target.run("mirror sync").err();
        assertEquals(1, target.committed("billing", "in").offset(), said);
        assertSays(said, "may not describe these topics any more: out.");
        source.admin().deleteAcls(List.of(denial.toFilter())).all().get();
        syncUntilAt("billing", 4);
    }

    @Test
    void aResetAtTheSourceAlsoLowersTheOffsetsThatWait() throws Exception {
        source.commit("billing", "in", new OffsetAndMetadata(1));
        target.done(pair.start("--yes"));
        syncUntilAt("billing", 1);
        try (var before = producer(Map.of("transactional.id", "before"));
                var after = producer(Map.of("transactional.id", "after"));
                var here = target.client();
                var there = source.client()) {
            var watch = new MirrorSync(new MirrorClusters(here, servers -> there, new NoOutput()));
            beginInvoice(before);
            source.commit("billing", "in", new OffsetAndMetadata(5));
            watch.all(TopicChoice.ALL);
            source.commit("billing", "in", new OffsetAndMetadata(2));
            beginInvoice(after);
            watch.all(TopicChoice.ALL);
            source.commit("billing", "in", new OffsetAndMetadata(4));
            before.commitTransaction();
            await().atMost(Running.PATIENCE).pollInSameThread().until(() -> {
                watch.all(TopicChoice.ALL);
                return target.committed("billing", "in").offset() > 1;
            });
            assertEquals(2, target.committed("billing", "in").offset());
        }
    }

    private static void beginInvoice(KafkaProducer<String, String> producer) throws Exception {
        producer.initTransactions();
        producer.beginTransaction();
        producer.send(new ProducerRecord<>("out", "invoice")).get();
    }

    @Test
    void emptiedShortLivedAndGrownTopicsHoldNothingBack() throws Exception {
        source.write("out", 3);
        source.done("topic trim out --before end --yes");
        target.done(pair.start("--yes"));
        for (int job = 1; job <= 2; job++) {
            source.done("topic create scratch --partitions 1");
            source.write("scratch", job);
            source.admin()
                    .createPartitions(Map.of("out", NewPartitions.increaseTo(job + 1)))
                    .all()
                    .get();
            source.commit("billing", "in", new OffsetAndMetadata(job));
            syncUntilAt("billing", job);
            awaitCopy("scratch", job);
            source.done("topic delete scratch");
            target.shows("mirror status", "scratch +stopped");
            target.done("topic delete scratch");
        }
    }

    @Test
    void topicsThatHaveLeftTheCopyAreNamed() throws Exception {
        source.done("topic create tried dropped --partitions 1");
        source.commit("billing", "in", new OffsetAndMetadata(1));
        target.done(pair.start("--yes"));
        syncUntilAt("billing", 1);
        target.done("mirror cut-over --force --topics out --yes");
        target.done("mirror detach --topics tried,dropped --yes");
        target.done("topic delete dropped");
        assertSays(target.done("mirror cut-over --force --topics in"), "have not waited for: dropped, out, tried.");
    }

    @Test
    void aConnectorThatRanBeforeItWasSetBackIsNamed() throws Exception {
        source.done("topic create connect-offsets --partitions 1 --config cleanup.policy=compact");
        try (var producer = producer(Map.of())) {
            producer.send(new ProducerRecord<>("connect-offsets", OLD_CONNECTOR, "safe"))
                    .get();
            source.commit("witness", "in", new OffsetAndMetadata(1));
            target.done(pair.start("--yes"));
            syncUntilAt("witness", 1);
            producer.send(new ProducerRecord<>("connect-offsets", OLD_CONNECTOR, "ahead"))
                    .get();
        }
        awaitCopy("connect-offsets", 2);
        try (var client = target.client();
                var worker = producer(target.broker().clientSettings())) {
            // What a command leaves behind if it is killed just after the move.
            var migration = new MirrorClusters(client, servers -> client, new NoOutput());
            var key = "connector-ends.connect-offsets";
            var note = Map.of(key, migration.stateWithNotes().notes().get(key));
            target.done("mirror cut-over --force --keep-offsets connect-offsets --yes");
            migration.note(note);
            worker.send(new ProducerRecord<>("connect-offsets", OLD_CONNECTOR, "further"))
                    .get();
        }
        assertSays(target.done("mirror cut-over --force --yes"), "before they were set back: old.");
        assertEquals("safe\nahead\nfurther\n", target.read("connect-offsets"));
    }

    @Test
    void aShareGroupWaitsLikeAllOthers() throws Exception {
        target.done(pair.start("--yes"));
        try (var producer = producer(Map.of("transactional.id", "billing"))) {
            beginInvoice(producer);
            awaitCopy("in", 5);
            source.admin()
                    .alterShareGroupOffsets("workers", Map.of(IN, 3L))
                    .all()
                    .get();
            assertSays(target.done("mirror sync"), "workers wait for the copy.");
            assertEquals(0, startOfWorkers());
            producer.commitTransaction();
        }
        await().atMost(Running.PATIENCE).until(() -> {
            target.done("mirror sync");
            return startOfWorkers() == 3;
        });
    }

    private long startOfWorkers() throws Exception {
        return target.admin()
                .listShareGroupOffsets(Map.of("workers", new ListShareGroupOffsetsSpec()))
                .partitionsToOffsetInfo("workers")
                .get()
                .get(IN)
                .startOffset();
    }

    @Test
    void connectorsAreSetBackOnceUnlessTheirTopicIsKept() throws Exception {
        var topics = List.of("connect-offsets", "kept-offsets");
        try (var producer = producer(Map.of())) {
            for (var topic : topics) {
                source.done("topic create " + topic + " --partitions 1 --config cleanup.policy=compact");
                producer.send(new ProducerRecord<>(topic, OLD_CONNECTOR, "safe"))
                        .get();
            }
            source.commit("witness", "in", new OffsetAndMetadata(1));
            target.done(pair.start("--yes"));
            syncUntilAt("witness", 1);
            for (var topic : topics) {
                producer.send(new ProducerRecord<>(topic, OLD_CONNECTOR, "ahead"))
                        .get();
                producer.send(new ProducerRecord<>(topic, NEW_CONNECTOR, "first"))
                        .get();
                awaitCopy(topic, 3);
            }
        }
        var force = "mirror cut-over --force --keep-offsets kept-offsets";
        assertSays(
                target.done(force),
                "ahead of their records in connect-offsets: new, old.",
                "The positions in kept-offsets stay as they are.");
        assertSays(
                target.done(force + " --yes"),
                "Set back the positions of these connectors: old.",
                "no earlier ones are left: new.");
        target.done("mirror cut-over --force --yes");
        assertEquals(
                List.of("safe", "ahead", "first", "safe"),
                target.read("connect-offsets").lines().limit(4).toList());
        assertEquals(5, target.read("connect-offsets").lines().count());
        assertEquals("safe\nahead\nfirst\n", target.read("kept-offsets"));
    }

    @Test
    void noRewindUndoesTheResetOfAConnector() throws Exception {
        source.done("topic create connect-offsets --partitions 1 --config cleanup.policy=compact");
        try (var producer = producer(Map.of())) {
            producer.send(new ProducerRecord<>("connect-offsets", OLD_CONNECTOR, "end"))
                    .get();
            source.commit("witness", "in", new OffsetAndMetadata(1));
            target.done(pair.start("--yes"));
            syncUntilAt("witness", 1);
            for (var position : Arrays.asList(null, "end")) {
                producer.send(new ProducerRecord<>("connect-offsets", OLD_CONNECTOR, position))
                        .get();
            }
            awaitCopy("connect-offsets", 3);
        }

        assertSays(
                target.done("mirror cut-over --force --yes"),
                "no earlier ones are left: old.",
                "Debezium for PostgreSQL");
    }

    @Test
    void whatCannotBeMadeSafeIsNamedBeforeAnyChange() throws Exception {
        source.done("topic create app-counts-changelog _schemas --partitions 1 --config cleanup.policy=compact");
        source.commit("app", "in", new OffsetAndMetadata(1));
        target.done(pair.start("--yes --topics in,app-.*,_schemas"));
        syncUntilAt("app", 1);
        source.commit("app", "in", new OffsetAndMetadata(4));
        source.admin()
                .deleteRecords(Map.of(IN, RecordsToDelete.beforeOffset(4)))
                .all()
                .get();
        var said = target.shows("mirror cut-over --force", "app in in-0 \\(offsets 1 to 3\\)")
                .err();
        assertSays(
                said,
                "may be ahead of the offsets: app-counts-changelog.",
                "_schemas may lack the newest schemas",
                "copies only the topics \"in,app-.*,_schemas\"");
        assertFalse(said.contains(OLDER_RELEASE), said);
    }

    @Test
    void theOffsetsOfAnOlderReleaseAreDoubtedUntilTheNextSync() throws Exception {
        source.commit("billing", "in", new OffsetAndMetadata(3));
        target.done(pair.start("--yes"));
        syncUntilAt("billing", 3);
        try (var client = target.client()) {
            // What each sync of release 0.5.0 does with these notes.
            var migration = new MirrorClusters(client, servers -> client, new NoOutput());
            var groups =
                    new ImportedEntries("groups", migration.stateWithNotes().notes());
            groups.retain(Stream.of(List.of("billing")));
            groups.save(migration);
        }
        target.shows("mirror cut-over --force", OLDER_RELEASE);
        await().atMost(Running.PATIENCE).until(() -> {
            target.done("mirror sync");
            return !target.done("mirror cut-over --force").contains(OLDER_RELEASE);
        });
    }
}
