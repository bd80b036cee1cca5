package io.barnabas.storage.store;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import io.barnabas.protocol.TopicIdPartition;
import io.barnabas.protocol.Uuid;
import io.barnabas.storage.file.SimulatedDisk;
import io.barnabas.storage.file.StorageException;
import io.barnabas.storage.log.AppendOrigin;
import io.barnabas.storage.log.Batches;
import io.barnabas.storage.log.LogConfig;
import io.barnabas.storage.log.PartitionLog;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

import static io.barnabas.storage.log.Batches.record;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** A name that the disk cannot hold fails only its own partition. The disk ignores case, as on macOS and Windows. */
class UnusableNamesTest {
    private static final long NOW = 1_000_000;
    private static final LogConfig CONFIG = LogConfig.builder().build();
    private static final Path FIRST = Path.of("/first");
    private static final Path SECOND = Path.of("/second");
    private static final TopicIdPartition ORDERS = new TopicIdPartition(new Uuid(1, 1), "orders", 0);
    private static final TopicIdPartition TYPO = new TopicIdPartition(new Uuid(2, 2), "Orders", 0);

    private final SimulatedDisk disk = SimulatedDisk.ignoringCase();
    private LogStore store;

    @AfterEach
    void close() {
        store.abandon();
    }

    private PartitionLog withRecord(TopicIdPartition partition) throws IOException {
        var log = store.create(partition, CONFIG);
        StoredLogs.append(log, Batches.of(record(NOW, "k", partition.topic())), 0, AppendOrigin.CLIENT, NOW);
        return log;
    }

    private void assertRefused(String reason, Executable action) {
        var refusal = assertThrows(StorageException.class, action);
        assertTrue(refusal.getMessage().contains(reason), refusal::getMessage);
        assertEquals(List.of(), store.offline());
    }

    private void assertKeptThroughRestart(TopicIdPartition... partitions) {
        var directories = store.directories().stream().map(each -> each.path()).toArray(Path[]::new);
        store.close();
        store = StoredLogs.open(disk, CONFIG, directories);
        for (var partition : partitions) {
            var log = store.log(partition.topicPartition()).orElseThrow();
            assertEquals(partition.topicId(), log.topicId());
            assertEquals(1, log.view().logEndOffset());
        }
    }

    @Test
    void aNameThatDiffersOnlyInCaseIsRefusedUntilTheOtherTopicIsDeleted() throws IOException {
        store = StoredLogs.open(disk, CONFIG, FIRST);
        withRecord(ORDERS);
        assertRefused("orders-0", () -> store.create(TYPO, CONFIG));
        store.delete(TYPO.topicPartition());
        assertKeptThroughRestart(ORDERS);
        store.delete(ORDERS.topicPartition());
        withRecord(TYPO);
        assertKeptThroughRestart(TYPO);
    }

    @Test
    void twoLogsWithoutRecordsDoNotShareADirectory() throws IOException {
        store = StoredLogs.open(disk, CONFIG, FIRST);
        store.create(ORDERS, CONFIG);
        assertRefused("orders-0", () -> store.create(TYPO, CONFIG));
    }

    @Test
    void anotherLogDirectoryTakesTheNameButNoMoveJoinsThem() throws IOException {
        store = StoredLogs.open(disk, CONFIG, FIRST, SECOND);
        var orders = withRecord(ORDERS);
        var typo = withRecord(TYPO);
        assertRefused("orders-0", () -> store.move(typo, orders.directory()));
        assertKeptThroughRestart(ORDERS, TYPO);
    }

    @Test
    void aMoveDoesNotEndOnALogThatWasCreatedMeanwhile() throws Exception {
        store = StoredLogs.open(disk, CONFIG, FIRST, SECOND);
        var typo = withRecord(TYPO);
        var target = StoredLogs.otherDirectory(store, typo);
        var move = store.move(typo, target);
        store.prefer(ORDERS.topicPartition(), target);
        withRecord(ORDERS);
        while (move.copy(1_000, NOW) > 0) {}
        move.prepare(NOW);
        assertRefused("orders-0", () -> move.swap(NOW));
        store.dropFuture(TYPO.topicPartition());
        assertKeptThroughRestart(ORDERS, TYPO);
    }

    @Test
    void aStrayLogDoesNotComeBackOverAnotherTopic() throws IOException {
        store = StoredLogs.open(disk, CONFIG, FIRST);
        store.putAsideStray(withRecord(TYPO).partition());
        withRecord(ORDERS);
        store.strays().claim(Map.of(store.strays().list().get(0).path().toString(), TYPO.topicId()));
        assertRefused("orders-0", () -> store.create(TYPO, CONFIG));
        assertKeptThroughRestart(ORDERS);
    }

    /** Windows takes this name for a device. */
    @Test
    void aNameThatTheDiskRefusesLeavesTheDirectoryOnline() throws IOException {
        store = StoredLogs.open(disk, CONFIG, FIRST);
        disk.failWhen((operation, path) -> path.endsWith("aux.events-0"));
        assertRefused(
                "another name", () -> store.create(new TopicIdPartition(new Uuid(3, 3), "aux.events", 0), CONFIG));
        withRecord(ORDERS);
        assertKeptThroughRestart(ORDERS);
    }
}
