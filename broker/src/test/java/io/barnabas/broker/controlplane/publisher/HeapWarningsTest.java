package io.barnabas.broker.controlplane.publisher;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

import io.barnabas.metadata.controller.limits.PartitionHeap;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.metadata.PartitionRecord;
import io.barnabas.protocol.metadata.TopicRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class HeapWarningsTest {
    private static final int PARTITIONS = 120;
    private static final PartitionHeap SMALL = new PartitionHeap(17 << 20);
    private static final String WARNING = "This broker has 120 replicas, .*17 MiB.* KAFKA_HEAP_OPTS=-Xmx64m or more.";

    @Test
    void foldersAreCountedBeforeTheLogsAreOpened(@TempDir Path logDir) throws Exception {
        for (int i = 0; i < PARTITIONS; i++) {
            Files.createDirectory(logDir.resolve("t-" + i));
        }
        Files.createDirectory(logDir.resolve("old-0.0123abc-delete"));
        var logDirs = List.of(logDir, logDir.resolve("missing"));
        var warning = HeapWarnings.ofLogDirs(SMALL, logDirs).orElseThrow();
        assertTrue(warning.matches(WARNING), warning);
        assertEquals(Optional.empty(), HeapWarnings.ofLogDirs(new PartitionHeap(64 << 20), logDirs));
    }

    @Test
    void replicasThatHaveNoFolderYetCountToo() {
        var id = new Uuid(1, 1);
        var image = MetadataImage.EMPTY.apply(new TopicRecord().name("t").topicId(id));
        for (int i = 0; i < PARTITIONS; i++) {
            image = image.apply(new PartitionRecord()
                    .topicId(id)
                    .partitionId(i)
                    .replicas(List.of(1))
                    .isr(List.of(1))
                    .directories(List.of(id)));
        }
        var warning = HeapWarnings.ofMetadata(SMALL, image, 1).orElseThrow();
        assertTrue(warning.matches(WARNING), warning);
        assertEquals(Optional.empty(), HeapWarnings.ofMetadata(SMALL, image, 2));
    }
}
