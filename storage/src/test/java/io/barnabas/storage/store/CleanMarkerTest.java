package io.barnabas.storage.store;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import io.barnabas.protocol.TopicIdPartition;
import io.barnabas.protocol.Uuid;
import io.barnabas.storage.checkpoint.CleanShutdown;
import io.barnabas.storage.checkpoint.MetaProperties;
import io.barnabas.storage.file.RealDisk;
import io.barnabas.storage.log.AppendOrigin;
import io.barnabas.storage.log.Batches;
import io.barnabas.storage.log.LogConfig;
import io.barnabas.storage.runtime.Clock;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

/** A start that fails before it writes leaves the mark of a clean shutdown, with the broker's epoch. */
class CleanMarkerTest {
    private static final long EPOCH = 42;

    @TempDir
    Path home;

    private List<Path> directories;

    @BeforeEach
    void stopCleanly() throws Exception {
        directories = List.of(home.resolve("a"), home.resolve("b"));
        for (var directory : directories) {
            Files.createDirectory(directory);
            MetaProperties.of("cluster", 1, Uuid.random()).write(new RealDisk(), directory);
        }
        try (var store = load()) {
            store.beginWriting();
            store.create(new TopicIdPartition(Uuid.random(), "t", 0), LogConfig.DEFAULTS)
                    .append(Batches.of(Batches.record(0, "key", "value")), 0, AppendOrigin.CLIENT, 0);
            store.brokerEpoch(EPOCH);
        }
    }

    private LogStore load() {
        return LogStore.load(LogStoreConfig.builder(directories, 1, "cluster").build(), new RealDisk(), Clock.SYSTEM);
    }

    private long epochAtNextStart() {
        try (var store = load()) {
            return store.lastBrokerEpoch();
        }
    }

    @Test
    void aKillBeforeTheFirstWriteKeepsIt() {
        load().abandon();
        assertEquals(EPOCH, epochAtNextStart());
    }

    @Test
    void aStopWithoutARegistrationKeepsIt() {
        try (var store = load()) {
            store.beginWriting();
            store.brokerEpoch(-1);
        }
        assertEquals(EPOCH, epochAtNextStart());
    }

    @Test
    void aKillAfterTheFirstWriteLosesIt() {
        var store = load();
        store.beginWriting();
        store.abandon();
        assertEquals(CleanShutdown.UNKNOWN_EPOCH, epochAtNextStart());
    }

    @Test
    void aKillDuringTheRepairOfAnIndexLosesIt() throws Exception {
        Files.write(directories.get(0).resolve("t-0/00000000000000000000.index"), new byte[3]);
        load().abandon();
        assertEquals(CleanShutdown.UNKNOWN_EPOCH, epochAtNextStart());
    }

    @Test
    void theRecoveryOfOneDirectoryRemovesItFromAll() throws Exception {
        Files.delete(directories.get(1).resolve(CleanShutdown.FILE));
        load().abandon();
        assertFalse(Files.exists(directories.get(0).resolve(CleanShutdown.FILE)));
    }
}
