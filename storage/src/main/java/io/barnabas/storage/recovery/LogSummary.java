package io.barnabas.storage.recovery;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

import io.barnabas.protocol.Uuid;
import io.barnabas.storage.checkpoint.PartitionMetadataFile;
import io.barnabas.storage.epoch.EpochStart;
import io.barnabas.storage.epoch.LeaderEpochs;
import io.barnabas.storage.file.Disk;
import io.barnabas.storage.file.FileStamp;
import io.barnabas.storage.index.OffsetIndex;
import io.barnabas.storage.index.TimeIndex;
import io.barnabas.storage.segment.SegmentNames;

/**
 * What a start would read from the files of a log that was closed cleanly (decisions/0017).
 *
 * @param baseOffset of the active segment, to which the next four components belong too
 * @param records the stamp of its {@code .log} file
 * @param epochs the content of the file of leader epochs
 */
public record LogSummary(
        long baseOffset,
        FileStamp records,
        int offsetEntries,
        int timeEntries,
        TimeIndex.Entry maxTimestamp,
        long nextOffset,
        Uuid topicId,
        boolean hasProducers,
        List<EpochStart> epochs) {

    /** Whether the files that this summary stands for are as they were when the marker of the shutdown was written. */
    boolean fits(Disk disk, Path directory, FileStamp marker) {
        var files = new UnchangedFiles(disk, directory, marker);
        return files.stamp(name(SegmentNames.LOG)).filter(records::equals).isPresent()
                && files.has(name(SegmentNames.INDEX), (long) offsetEntries * OffsetIndex.ENTRY_SIZE_BYTES)
                && files.has(name(SegmentNames.TIME_INDEX), (long) timeEntries * TimeIndex.ENTRY_SIZE_BYTES)
                && files.stamp(LeaderEpochs.FILE).isPresent()
                && files.stamp(PartitionMetadataFile.FILE).isPresent();
    }

    private String name(String suffix) {
        return SegmentNames.name(baseOffset, suffix);
    }

    private record UnchangedFiles(Disk disk, Path directory, FileStamp marker) {
        Optional<FileStamp> stamp(String name) {
            return disk.stamp(directory.resolve(name)).filter(stamp -> stamp.isOlderThan(marker));
        }

        boolean has(String name, long sizeBytes) {
            return stamp(name).filter(stamp -> stamp.sizeBytes() == sizeBytes).isPresent();
        }
    }
}
