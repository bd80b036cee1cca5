package io.barnabas.storage.recovery;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Optional;

import io.barnabas.protocol.TopicPartition;
import io.barnabas.storage.dir.LogDirectory;
import io.barnabas.storage.dir.PartitionDirectory;
import io.barnabas.storage.file.Disk;
import io.barnabas.storage.file.OwnFile;
import io.barnabas.storage.segment.SegmentNames;

/** Writes a stray log with intact batches that a start or a repair cannot keep in their log. For one thread. */
public final class SetAsideLog implements AutoCloseable {
    private final LogDirectory directory;
    private final TopicPartition partition;

    // Null until there is something to keep.
    private Path path;
    private FileChannel segment;

    public SetAsideLog(LogDirectory directory, TopicPartition partition) {
        this.directory = directory;
        this.partition = partition;
    }

    /** Returns the directory of the stray log, which the first call creates. */
    private Path create() throws IOException {
        if (path == null) {
            path = directory.path().resolve(PartitionDirectory.strayName(partition, directory.newId()));
            directory.disk().createDirectory(path);
            directory.disk().write(path.resolve(OwnFile.SET_ASIDE.fileName()), new byte[0]);
        }
        return path;
    }

    /** If the offsets go back, a load of the stray log ends there, and sets the rest aside again. */
    public void append(ByteBuffer batch) throws IOException {
        if (segment == null) {
            var name = SegmentNames.name(batch.getLong(batch.position()), SegmentNames.LOG);
            segment = directory.disk().openOrCreate(create().resolve(name));
        }
        for (var rest = batch.duplicate(); rest.hasRemaining(); ) {
            segment.write(rest);
        }
    }

    /** The next batch begins a new file. */
    void endSegment() throws IOException {
        if (segment != null) {
            Disk.force(segment);
            close();
        }
    }

    /** Makes the stray log durable, and returns it; empty if nothing was kept. */
    public Optional<Path> force() throws IOException {
        endSegment();
        if (path != null) {
            directory.disk().forceDirectory(path);
            directory.disk().forceDirectory(directory.path());
            // A report reads each of these only once, so it must not see an unfinished one.
            directory.setAside().add(path);
        }
        return path();
    }

    /** Empty if nothing was kept. */
    public Optional<Path> path() {
        return Optional.ofNullable(path);
    }

    public void delete() throws IOException {
        close();
        if (path != null) {
            directory.disk().deleteRecursively(path);
        }
    }

    @Override
    public void close() throws IOException {
        if (segment != null) {
            segment.close();
            segment = null;
        }
    }
}
