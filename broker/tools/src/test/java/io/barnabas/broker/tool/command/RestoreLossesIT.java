package io.barnabas.broker.tool.command;

import java.nio.file.Files;
import java.util.List;
import java.util.Map;

import io.barnabas.broker.client.ClientPlatform;
import io.barnabas.broker.client.admin.BackupAdmin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.barnabas.broker.tier.TieredTopics.with;
import static io.barnabas.broker.tool.command.BackedUpCluster.TIERED;
import static io.barnabas.broker.tool.command.BackedUpCluster.assertHas;
import static io.barnabas.broker.tool.command.BackedUpCluster.numbers;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** A restore that reports success has lost nothing that it has not named. */
@Tag("long")
@Tag("suite-tiering")
class RestoreLossesIT extends OnOneStore {
    /** A source connector writes its position to a topic, once the records before it are acknowledged. */
    @Test
    void thePositionOfASourceConnectorIsNotAheadOfItsRecords() throws Exception {
        var old = start("old");
        old.topics().create("slow", TIERED);
        old.topics().create("orders", TIERED);
        old.topics().create("connect-offsets", with(TIERED, "cleanup.policy", "compact", "segment.ms", "1"));
        old.topics().write("orders", 0, 10, 10);
        try (var slow = old.topics().producer("transactional.id", "slow");
                var worker = old.topics().producer()) {
            // The backup waits for this transaction after it has uploaded the orders.
            slow.initTransactions();
            slow.beginTransaction();
            slow.send(new ProducerRecord<>("slow", "open", "")).get();
            var backup = new Running(old.node().servers(), "", "backup");
            old.awaitUploaded("orders", 10);

            old.topics().write("orders", 10, 30, 10);
            // The second record rolls the segment, which is then uploaded.
            for (long timeMs : List.of(1_000L, 2_000L)) {
                worker.send(new ProducerRecord<>("connect-offsets", 0, timeMs, "source", "30"))
                        .get();
            }
            old.awaitUploaded("connect-offsets", 1);
            slow.commitTransaction();
            assertEquals(0, backup.answer().code(), backup.answer()::toString);
        }

        var fresh = start("new");
        fresh.node().done("restore --yes");
        int records = fresh.topics().keys("orders").size();
        for (var position : fresh.topics().read("connect-offsets")) {
            assertTrue(Integer.parseInt(position.value()) <= records, position.value() + " is after " + records);
        }
    }

    /** The producer begins the copy with sequence number 0, which its restored batches have too. */
    @ParameterizedTest
    @ValueSource(strings = {"delete", "compact"})
    void aRunningProducerLosesNothingInACopyOfItsTopic(String policy) throws Exception {
        var cluster = start("one");
        cluster.topics().create("orders", with(TIERED, "cleanup.policy", policy));
        try (var producer = cluster.topics().producer()) {
            for (var key : numbers(0, 3)) {
                producer.send(new ProducerRecord<>("orders", key, "")).get();
            }
            cluster.backUp();
            assertHas(
                    cluster.node().done("restore --topics orders --as copy --yes"),
                    "The ACLs of orders are not copied");
            for (var key : numbers(3, 6)) {
                producer.send(new ProducerRecord<>("copy", key, "")).get();
            }
        }
        assertEquals(numbers(0, 6), cluster.topics().keys("copy"));
    }

    @Test
    void aTopicThatAClientHasCreatedAgainDoesNotHideTheDeletedOne() throws Exception {
        var cluster = start("one");
        cluster.topics().create("orders", TIERED);
        cluster.topics().write("orders", 0, 10, 10);
        var name = cluster.backUp();
        cluster.node().done("topic delete orders");
        // As auto.create.topics.enable does.
        cluster.topics().create("orders", Map.of());
        cluster.backUp();
        cluster.node().done("topic delete orders");

        cluster.node().refuses("restore --topics orders --yes", "orders in " + name);
        cluster.node().done("restore --topics orders --yes --backup " + name);
        assertEquals(numbers(0, 10), cluster.topics().keys("orders"));
    }

    @Test
    void anOlderBackupGetsNoOffsetsOfARestoreThatWasGivenUp() throws Exception {
        var old = start("old");
        old.topics().create("shop.orders", TIERED);
        old.topics().write("shop.orders", 0, 10, 10);
        var older = old.backUp();
        old.topics().write("shop.orders", 10, 20, 10);
        old.node().commit("shop", "shop.orders", new OffsetAndMetadata(20));
        old.backUp();

        var fresh = start("new");
        try (var client = fresh.node().client()) {
            var admin = new BackupAdmin(client);
            var job = admin.restore(BackupAdmin.RestoreSelection.WHOLE_CLUSTER, ClientPlatform.SYSTEM);
            assertEquals(List.of(), admin.plan(job, progress -> {}).problems());
            // Its name collides, so the restore ends between the offsets and the topics.
            fresh.topics().create("shop_orders", Map.of());
            assertFalse(admin.run(job, progress -> {}).problems().isEmpty());
        }
        fresh.node().done("topic delete shop_orders");
        fresh.node().done("restore --yes --backup " + older);
        assertEquals(numbers(0, 10), fresh.topics().keys("shop.orders"));
        var offset = fresh.node().committed("shop", "shop.orders");
        assertTrue(offset == null || offset.offset() <= 10, () -> offset + " is after the end");
    }

    @Test
    void aRestoredClusterGoesOnBackingUpItsUsers() throws Exception {
        var old = start("old");
        old.topics().create("orders", TIERED);
        old.node().done("user add shop --generate");
        old.node().done("backup --with-users");
        stop(old);

        var second = start("second");
        second.node().done("restore --yes");
        stop(second);
        second = start("second", "remote.backup.interval.ms", "200");
        second.node().shows("backup --list", "second\\.");
        stop(second);

        var third = start("third");
        third.node().done("restore --from second --yes");
        assertHas(third.node().done("user list"), "shop");
    }

    @Test
    void aRestoreThatHasEndedDoesNotChooseTheBackupOfTheNextOne() throws Exception {
        var old = start("old");
        old.topics().create("orders", TIERED);
        old.topics().create("other", TIERED);
        old.topics().write("orders", 0, 10, 10);
        old.node().done("user add dismissed --generate");
        old.node().done("backup --with-users");
        stop(old);

        var fresh = start("new");
        fresh.node().done("restore --yes");
        fresh.node().done("kafka-configs --alter --user dismissed --delete-config SCRAM-SHA-256");
        fresh.node().done("kafka-configs --alter --user dismissed --delete-config SCRAM-SHA-512");
        fresh.topics().write("orders", 10, 20, 10);
        fresh.backUp();
        fresh.node().done("topic delete orders");

        fresh.node().refuses("restore --yes", "Several clusters");
        assertHas(fresh.node().done("restore --from old --yes"), "are not added again");
        assertFalse(fresh.node().done("user list").contains("dismissed"), "the user is back");
    }

    @Test
    void aClusterWithBackupsOfItsOwnTopicsIsNotGivenThoseOfAnother() throws Exception {
        var staging = start("staging");
        staging.topics().create("orders", TIERED);
        staging.topics().write("orders", 100, 101, 10);
        staging.backUp();
        var production = start("production");
        production.topics().create("orders", TIERED);
        production.topics().write("orders", 0, 10, 10);
        production.backUp();
        production.node().done("topic delete orders");

        production.node().refuses("restore --yes", "Several clusters");
        production.node().done("restore --from production --yes");
        assertEquals(numbers(0, 10), production.topics().keys("orders"));
    }

    @Test
    void retentionDoesNotExplainWhatATopicWithoutRetentionHasLost() throws Exception {
        var old = start("old");
        old.topics().create("orders", TIERED);
        for (int from = 0; from < 20; from += 10) {
            old.topics().write("orders", from, from + 10, 10);
            old.backUp();
        }
        stop(old);
        // As a lifecycle rule of the bucket does.
        try (var files = Files.list(parts("old").get(0).getParent())) {
            for (var file : files.toList()) {
                Files.delete(file);
            }
        }
        start("new").node().refuses("restore --yes", "lacks objects of orders");
    }
}
