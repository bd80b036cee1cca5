package io.barnabas.storage.repair;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.util.Optional;
import java.util.function.Predicate;

import io.barnabas.storage.checkpoint.PartitionMetadataFile;
import io.barnabas.storage.damage.WholeBatches;
import io.barnabas.storage.damage.WholeBatches.Extent;
import io.barnabas.storage.file.DescriptorShortage;
import io.barnabas.storage.file.StorageException;
import io.barnabas.storage.file.UncachedReads;
import io.barnabas.storage.log.PartitionLog;
import io.barnabas.storage.segment.Segment;

/**
 * Opens the segments of one log for {@link WholeBatches}.
 *
 * @param checksEpochs false for a log without other replicas. A wrong leader epoch harms only followers, and no
 *     replica could send a batch that a damaged index accuses
 */
public record BatchWalks(PartitionLog log, boolean checksEpochs) {
    /** A walk through one segment, which holds a lease of its file. */
    record Walk(WholeBatches batches, Closeable file) implements Closeable {
        @Override
        public void close() throws IOException {
            file.close();
        }
    }

    /** A file that is missing reads as an empty one, and a bad sector as zeros. */
    Walk open(Extent extent) throws IOException {
        return open(extent, Optional.empty(), this::blamesFile);
    }

    /** @param isBadSector whether a failed read gives zeros, in place of its exception */
    Walk open(Extent extent, Optional<UncachedReads> uncached, Predicate<IOException> isBadSector) throws IOException {
        var file = extent.segment().log();
        var epochs = epochs();
        try {
            var channel = file.acquire();
            try {
                long fileBytes = readableBytes(channel, isBadSector);
                var direct = uncached.flatMap(
                        reads -> reads.open(file, log.directory().directReadBlocks()));
                WholeBatches.Reads reads = direct.isPresent() ? direct.get()::read : channel::read;
                return new Walk(
                        new WholeBatches(extent, new SectorReads(reads, isBadSector), fileBytes, epochs)
                                .believingOffsetIndex(checksEpochs),
                        () -> {
                            file.release();
                            if (direct.isPresent()) {
                                direct.get().close();
                            }
                        });
            } catch (IOException | RuntimeException e) {
                file.release();
                throw e;
            }
        } catch (IOException e) {
            if (!log.isDamage(e) && !isBadSector.test(e)) {
                throw e;
            }
            return new Walk(new WholeBatches(extent, (target, position) -> -1, 0, epochs), () -> {});
        }
    }

    WholeBatches.EpochRule epochs() {
        return checksEpochs ? this::matches : WholeBatches.EpochRule.ANY;
    }

    /** For a file that was put back. A repair takes no batch with a foreign epoch, and must get past it to the later ones. */
    WholeBatches.EpochRule epochsOfCopy() {
        return checksEpochs ? this::matches : (epoch, offset) -> matches(epoch, offset) || allows(epoch, offset);
    }

    /** The size of the file that has the name of a segment now; 0 if there is none. */
    long fileBytes(Segment segment) throws IOException {
        try {
            return log.directory().disk().sizeBytes(segment.log().path());
        } catch (NoSuchFileException e) {
            if (log.isDamage(e)) {
                return 0;
            }
            throw e;
        }
    }

    /** The size of the file that readers of a segment see, which may have lost its name; 0 if they can see none. */
    long openBytes(Segment segment) throws IOException {
        try {
            var channel = segment.log().acquire();
            try {
                return channel.size();
            } finally {
                segment.log().release();
            }
        } catch (IOException e) {
            if (log.isDamage(e) || blamesFile(e)) {
                return 0;
            }
            throw e;
        }
    }

    private static long readableBytes(FileChannel channel, Predicate<IOException> isBadSector) throws IOException {
        try {
            return channel.size();
        } catch (IOException e) {
            if (isBadSector.test(e)) {
                return 0;
            }
            throw e;
        }
    }

    /** The log has taken its leader epochs from its own batches. Those of another cluster may have none. */
    private boolean matches(int epoch, long offset) {
        int known = log.epochAt(offset).orElse(-1);
        long start = log.view().localStartOffset();
        if (known < 0 && offset < start) {
            // The log has forgotten the epochs of deleted records, but its first batch may begin among them.
            return epoch <= log.epochAt(start).orElse(epoch);
        }
        return known < 0 || epoch == known || epoch == -1;
    }

    /** Whether a read has failed because of one file, as at a bad sector, while others of the disk can be read. */
    boolean blamesFile(IOException failure) {
        if (failure instanceof StorageException
                || failure instanceof ClosedChannelException
                || DescriptorShortage.caused(failure)
                || log.isGone()) {
            return false;
        }
        try {
            log.directory().disk().readAll(log.path().resolve(PartitionMetadataFile.FILE));
            return true;
        } catch (IOException e) {
            failure.addSuppressed(e);
            return false;
        }
    }

    /**
     * Whether a batch from another replica may have this leader epoch. This log may have missed an epoch whose batches were
     * compacted away or damaged, so any epoch up to its next known one is allowed. Mirrored batches may have none.
     */
    boolean allows(int epoch, long offset) {
        int known = log.epochAt(offset).orElse(-1);
        return known < 0
                || epoch == known
                || epoch == -1
                || (epoch > known
                        && epoch
                                <= log.epochAt(log.endOffsetForEpoch(known).endOffset())
                                        .orElse(known));
    }
}
