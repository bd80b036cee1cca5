package io.barnabas.compat.faults;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/** The directory of a partition on one node, read with Kafka's classes. */
record ReplicaFiles(Path folder) {
    /** A segment that is followed by another, which begins at {@code endOffset}. */
    record Closed(Path log, long baseOffset, long endOffset) {
        Path file(String ending) {
            return log.resolveSibling(log.getFileName().toString().replace(".log", ending));
        }
    }

    static ReplicaFiles of(Node node, TopicPartition partition) throws IOException {
        return node.logDirs().stream()
                .map(dir -> dir.resolve(partition.toString()))
                .filter(Files::isDirectory)
                .findFirst()
                .map(ReplicaFiles::new)
                .orElseThrow(() -> new IOException("Node " + node.id() + " has no folder of " + partition));
    }

    /** In the order of their offsets. */
    List<Path> files(String ending) throws IOException {
        try (var files = Files.list(folder)) {
            return files.filter(file -> file.toString().endsWith(ending))
                    .sorted()
                    .toList();
        }
    }

    /** Those that are not empty. */
    List<Closed> closedSegments() throws IOException {
        var logs = files(".log");
        var closed = new ArrayList<Closed>();
        for (int i = 0; i + 1 < logs.size(); i++) {
            if (logs.get(i).toFile().length() > 0) {
                closed.add(new Closed(logs.get(i), baseOffset(logs.get(i)), baseOffset(logs.get(i + 1))));
            }
        }
        return closed;
    }

    private static long baseOffset(Path log) {
        return Long.parseLong(log.getFileName().toString().replace(".log", ""));
    }

    /** Throws an exception if a segment lacks an index, or has anything but whole batches with the right checksums. */
    List<RecordBatch> batches() throws IOException {
        for (var segment : closedSegments()) {
            for (var index : List.of(segment.file(".index"), segment.file(".timeindex"))) {
                if (!Files.exists(index)) {
                    throw new IOException(index + " is missing");
                }
            }
        }
        var batches = new ArrayList<RecordBatch>();
        for (var log : files(".log")) {
            var records = MemoryRecords.readableRecords(ByteBuffer.wrap(Files.readAllBytes(log)));
            try {
                records.batches().forEach(RecordBatch::ensureValid);
            } catch (RuntimeException e) {
                throw new IOException(log + ": " + e, e);
            }
            if (records.validBytes() != records.sizeInBytes()) {
                throw new IOException(log + " ends within a batch");
            }
            records.batches().forEach(batches::add);
        }
        return batches;
    }

    /**
     * The offsets before {@code endOffset} that every replica must have, however far it is compacted: those of records
     * without a key, and of the newest value of each key. A transaction's values are left out, as they may be aborted.
     */
    SortedSet<Long> lastingOffsets(long endOffset) throws IOException {
        var offsets = new TreeSet<Long>();
        var newest = new HashMap<ByteBuffer, Long>();
        for (var batch : batches()) {
            for (var record : batch) {
                if (!record.hasKey()) {
                    offsets.add(record.offset());
                } else if (record.hasValue() && !batch.isTransactional()) {
                    newest.put(record.key(), record.offset());
                } else {
                    newest.remove(record.key());
                }
            }
        }
        offsets.addAll(newest.values());
        return offsets.headSet(endOffset);
    }
}
