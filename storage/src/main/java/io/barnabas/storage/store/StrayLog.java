package io.barnabas.storage.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;

import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.Uuid;
import io.barnabas.storage.checkpoint.DamagedFileException;
import io.barnabas.storage.checkpoint.PartitionMetadataFile;
import io.barnabas.storage.file.Disk;
import io.barnabas.storage.index.OffsetIndex;
import io.barnabas.storage.producer.TieredFile;
import io.barnabas.storage.segment.BatchScan;
import io.barnabas.storage.segment.SegmentNames;

/**
 * What a directory whose name ends with {@code -stray} holds.
 *
 * @param partition as in the directory's name, which lacks the end of a very long topic name
 * @param topicId {@link Uuid#ZERO} if the log has none
 * @param leaderEpoch that of the last batch; -1 if there is none
 * @param wasTiered whether earlier records were in the object store
 */
public record StrayLog(
        Path path,
        TopicPartition partition,
        Uuid topicId,
        long startOffset,
        long endOffset,
        int leaderEpoch,
        long sizeBytes,
        boolean wasTiered) {
    private record LastBatch(long endOffset, int leaderEpoch) {}

    /** Reads only the end of the log, and changes no file. */
    static StrayLog read(Disk disk, Path path, TopicPartition partition) throws IOException {
        var bases = baseOffsets(disk, path);
        long sizeBytes = 0;
        LastBatch last = null;
        for (int i = bases.size() - 1; i >= 0; i--) {
            long base = bases.get(i);
            sizeBytes += disk.sizeBytes(file(path, base, SegmentNames.LOG));
            if (last == null) {
                last = lastBatch(disk, path, base, lastIndexedPosition(disk, path, base));
            }
            if (last == null) {
                // The index may be ahead of a segment that a power loss has cut.
                last = lastBatch(disk, path, base, 0);
            }
        }
        long lastBase = bases.isEmpty() ? 0 : bases.get(bases.size() - 1);
        return new StrayLog(
                path,
                partition,
                topicId(disk, path),
                bases.isEmpty() ? 0 : bases.get(0),
                last == null ? lastBase : Math.max(lastBase, last.endOffset),
                last == null ? -1 : last.leaderEpoch,
                sizeBytes,
                disk.exists(path.resolve(TieredFile.NAME)));
    }

    /** The base offsets of the segments in a directory, ascending. */
    static List<Long> baseOffsets(Disk disk, Path path) throws IOException {
        return disk.list(path).stream()
                .flatMapToLong(name -> SegmentNames.baseOffset(name, SegmentNames.LOG).stream())
                .sorted()
                .boxed()
                .toList();
    }

    static Path file(Path path, long baseOffset, String suffix) {
        return path.resolve(SegmentNames.name(baseOffset, suffix));
    }

    private static Uuid topicId(Disk disk, Path path) throws IOException {
        try {
            return PartitionMetadataFile.read(disk, path).orElse(Uuid.ZERO);
        } catch (DamagedFileException e) {
            return Uuid.ZERO;
        }
    }

    private static int lastIndexedPosition(Disk disk, Path path, long base) throws IOException {
        var index = file(path, base, SegmentNames.INDEX);
        long entries = disk.exists(index) ? disk.sizeBytes(index) / OffsetIndex.ENTRY_SIZE_BYTES : 0;
        if (entries == 0) {
            return 0;
        }
        try (var channel = disk.open(index)) {
            var position = ByteBuffer.allocate(Integer.BYTES);
            channel.read(position, entries * OffsetIndex.ENTRY_SIZE_BYTES - Integer.BYTES);
            return position.hasRemaining() ? 0 : Math.max(0, position.getInt(0));
        }
    }

    /** Returns null if no batch begins at the position. */
    private static LastBatch lastBatch(Disk disk, Path path, long base, int position) throws IOException {
        try (var channel = disk.open(file(path, base, SegmentNames.LOG))) {
            var scan = new BatchScan(channel, position, channel.size());
            LastBatch last = null;
            while (scan.next()) {
                // The offsets of batches that were set aside may go back.
                if (last == null || scan.batch().nextOffset() > last.endOffset) {
                    last = new LastBatch(scan.batch().nextOffset(), scan.batch().partitionLeaderEpoch());
                }
            }
            return last;
        }
    }
}
