package io.barnabas.storage.recovery;

import java.nio.file.Path;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;

import io.barnabas.protocol.TopicPartition;
import io.barnabas.storage.dir.LogDirectory;
import io.barnabas.storage.file.Disk;
import io.barnabas.storage.segment.SegmentNames;

/**
 * The log that is being loaded.
 *
 * @param isCopy whether it is the unfinished copy of another log, which still has what this one loses
 * @param compacted whether offsets may be missing between its batches. This may wait for the cluster metadata
 * @param scannedBytes called now and then with the number of bytes read since the last call
 */
public record LogToLoad(
        TopicPartition partition,
        LogDirectory directory,
        Path path,
        boolean isCopy,
        int indexIntervalBytes,
        BooleanSupplier compacted,
        long nowMs,
        LongConsumer scannedBytes) {
    Disk disk() {
        return directory.disk();
    }

    Path file(long baseOffset, String suffix) {
        return path.resolve(SegmentNames.name(baseOffset, suffix));
    }
}
