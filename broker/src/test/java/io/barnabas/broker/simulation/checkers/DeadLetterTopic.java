package io.barnabas.broker.simulation.checkers;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

import io.barnabas.broker.simulation.machines.SimulatedCluster;
import io.barnabas.protocol.record.Record;
import io.barnabas.protocol.record.RecordBatches;
import io.barnabas.storage.log.PartitionLog;
import io.barnabas.storage.log.ReadIsolation;

/** The topic for the dead letters of a share group. It has one partition. */
public record DeadLetterTopic(SimulatedCluster cluster) {
    public static final String NAME = "dlq.shared";
    public static final String KEY_OF_GROUP = "errors.deadletterqueue.topic.name";
    public static final Map<String, String> CONFIGS = Map.of("errors.deadletterqueue.group.enable", "true");

    /** The offsets of a partition that have a letter. Precondition: this topic has a leader. */
    public Set<Long> offsetsOf(int partition) {
        var log = logOfLeader();
        var offsets = new HashSet<Long>();
        for (long next = 0; next < log.view().logEndOffset(); ) {
            for (var batch : read(log, next)) {
                for (var letter : batch.records()) {
                    if (header(letter, "partition") == partition) {
                        offsets.add(header(letter, "offset"));
                    }
                }
                next = batch.nextOffset();
            }
        }
        return offsets;
    }

    private PartitionLog logOfLeader() {
        int leader = cluster.newestImage().topics().byName(NAME).partition(0).leader();
        return cluster.machine(leader).node().partitions().stream()
                .filter(partition -> partition.id().topic().equals(NAME))
                .findFirst()
                .orElseThrow()
                .log();
    }

    private static RecordBatches read(PartitionLog log, long offset) {
        try {
            var found = log.read(offset, 1 << 20, ReadIsolation.LOG_END, true);
            var buffer = ByteBuffer.allocate(found.records().sizeBytes());
            found.copyTo(buffer);
            return new RecordBatches(buffer.flip());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static long header(Record letter, String name) {
        return letter.headers().stream()
                .filter(header -> header.name().equals("__dlq.errors." + name))
                .mapToLong(header -> Long.parseLong(
                        StandardCharsets.UTF_8.decode(header.value()).toString()))
                .findFirst()
                .orElseThrow();
    }
}
