package io.barnabas.storage.log;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

import io.barnabas.storage.dir.PartitionDirectory;
import io.barnabas.storage.file.Disk;
import io.barnabas.storage.file.StorageException;
import io.barnabas.storage.segment.Segment;
import io.barnabas.storage.segment.SegmentNames;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the records that a follower must truncate although they may have been acknowledged. That follows an unclean
 * election, or metadata from a backup, which may elect a replica that was in sync only at the time of the backup.
 */
public final class AbandonedRecords {
    /**
     * By how much the leader epochs of restored metadata exceed those in the logs. Elections alone never leave such a
     * gap, so it marks the logs that have not followed a leader since the restore.
     */
    public static final int EPOCH_GAP = 100_000;

    private static final Logger LOG = LoggerFactory.getLogger(AbandonedRecords.class);
    private static final int COPY_BYTES = 1 << 16;

    private AbandonedRecords() {}

    /** A truncation of the log, at or below the first record to keep. */
    public interface Cut {
        void make() throws IOException;
    }

    /**
     * Truncates a log, and keeps its end in a directory whose name ends with {@code -stray}. Whole segments move there, so
     * only the one with the first record is copied. Called by the log's owner.
     *
     * @throws StorageException if the records cannot be kept; the log then keeps them
     */
    public static void keep(PartitionLog log, long fromOffset, Cut cut) throws IOException {
        var view = log.view();
        if (fromOffset >= view.logEndOffset() || view.sizeBytes() == 0) {
            cut.make();
            return;
        }
        var directory = log.directory();
        var divided = view.segment(view.segmentOf(fromOffset));
        var aside = copyEnd(log, divided, fromOffset);
        int truncations = log.truncations();
        log.state().chain.keepRemoved(new SegmentChain.Keep(divided.baseOffset(), aside));
        try {
            cut.make();
        } finally {
            log.state().chain.keepRemoved(null);
            if (log.truncations() == truncations && directory.isOnline()) {
                // Otherwise each new attempt would leave another copy.
                deleteCopy(directory.disk(), aside);
            }
        }
        long first = Math.max(fromOffset, view.localStartOffset());
        long committed = Math.max(0, view.highWatermark() - first);
        directory.truncatedCommittedRecords().add(committed);
        LOG.warn(
                "The leader of {} lacks the records from offset {} to {}, {}. They are kept in {}",
                log.partition(),
                first,
                view.logEndOffset() - 1,
                committed > 0 ? "of which at least " + committed + " were committed" : "which may have been committed",
                aside);
    }

    /** Must not hide why the truncation has failed. */
    private static void deleteCopy(Disk disk, Path aside) {
        try {
            disk.deleteRecursively(aside);
        } catch (IOException e) {
            LOG.warn("Cannot delete the needless copy {}: {}", aside, e.getMessage());
        }
    }

    /** Returns the new directory, which is durable. */
    private static Path copyEnd(PartitionLog log, Segment divided, long fromOffset) throws StorageException {
        var directory = log.directory();
        var disk = directory.disk();
        try {
            // The copy begins at an entry of the index, so it may have a few earlier batches too.
            int start = fromOffset > divided.baseOffset() ? divided.positionBefore(fromOffset) : 0;
            ensureRoom(log, divided.sizeBytes() - start, fromOffset);
            var aside = log.path().resolveSibling(PartitionDirectory.strayName(log.partition(), directory.newId()));
            try {
                disk.createDirectory(aside);
                copy(divided, start, disk, aside);
                disk.forceDirectory(aside);
                disk.forceDirectory(aside.getParent());
                return aside;
            } catch (IOException e) {
                disk.deleteRecursively(aside);
                throw e;
            }
        } catch (StorageException e) {
            throw e;
        } catch (IOException e) {
            throw directory.failUnlessFull("Cannot keep a copy of the records of " + log.partition(), e);
        }
    }

    private static void ensureRoom(PartitionLog log, long bytes, long fromOffset) throws StorageException {
        long missingBytes = bytes - log.directory().reserve().roomToCopy();
        if (missingBytes > 0) {
            throw new StorageException(
                    "The leader lacks the records from offset " + fromOffset + " on. Keeping them as a stray log needs "
                            + missingBytes + " bytes more than log directory " + log.directory() + " can spare",
                    null);
        }
    }

    private static void copy(Segment segment, int start, Disk disk, Path aside) throws IOException {
        if (segment.sizeBytes() == 0) {
            return;
        }
        var source = segment.log().acquire();
        try (var target = disk.openOrCreate(aside.resolve(SegmentNames.name(segment.baseOffset(), SegmentNames.LOG)))) {
            // Damage may have cut the file.
            transfer(source, start, Math.min(segment.sizeBytes(), source.size()), target);
            Disk.force(target);
        } finally {
            segment.log().release();
        }
    }

    private static void transfer(FileChannel source, long start, long end, FileChannel target) throws IOException {
        var buffer = ByteBuffer.allocate(COPY_BYTES);
        for (long position = start; position < end; position += buffer.limit()) {
            buffer.clear().limit((int) Math.min(COPY_BYTES, end - position));
            if (source.read(buffer, position) < 0) {
                throw new EOFException("The segment ends at " + position + ", before " + end);
            }
            buffer.flip();
            while (buffer.hasRemaining()) {
                target.write(buffer);
            }
        }
    }
}
