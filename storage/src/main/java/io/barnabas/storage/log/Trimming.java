package io.barnabas.storage.log;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;

import io.barnabas.storage.file.StorageException;
import io.barnabas.storage.recovery.ProducerRebuild;
import io.barnabas.storage.segment.Segment;

/** Removes records from the start of a log. Only the log's owner uses this class. */
final class Trimming {
    private final LogState log;
    private final Truncation truncation;

    Trimming(LogState log, Truncation truncation) {
        this.log = log;
        this.truncation = truncation;
    }

    boolean advanceLogStart(long offset) throws StorageException {
        if (log.gone || offset <= log.localStartOffset || offset > log.highWatermark) {
            return false;
        }
        log.context.directory().ensureOnline();
        findSnapshots();
        try {
            startAt(offset);
        } catch (IOException e) {
            throw log.changeFailed("move the log start of", e);
        }
        log.publish();
        log.context.directory().unsavedDeletions(true);
        return true;
    }

    /**
     * Lists the producer snapshots if that was not done yet. No file descriptor may be left for this. Later, the directory
     * would have to go offline.
     */
    private void findSnapshots() throws StorageException {
        try {
            log.producers.latestSnapshotOffset();
        } catch (IOException e) {
            throw log.context.directory().failUnlessOutOfDescriptors("Cannot list the files of " + log.partition(), e);
        }
    }

    private void startAt(long offset) throws IOException {
        log.localStartOffset = offset;
        log.epochs.truncateFromStart(log.logStartOffset());
        log.producers.logStartOffset(offset);
    }

    /** Precondition: nothing is staged. */
    int deleteSegmentsUpTo(long offset, long nowMs) throws StorageException {
        log.context.directory().ensureOnline();
        findSnapshots();
        var chain = log.chain;
        int count = chain.countUpTo(offset);
        int withRecords = chain.active().sizeBytes() == 0 ? chain.size() - 1 : chain.size();
        if (count > 0 && count == withRecords && !continuesInEmptySegment(nowMs)) {
            count--;
        }
        if (count == 0) {
            return 0;
        }
        saveForRecovery(count, nowMs);
        if (!log.segmentList.beginChange(0, chain.all().get(count - 1).baseOffset() + 1)) {
            return 0;
        }
        // A tiered log that is short of space deletes early, and needs the space now.
        boolean isUrgent =
                log.tiered.isTiered() && log.context.directory().reserve().isShort();
        long deleteMs = nowMs + (isUrgent ? 0 : log.config.fileDeleteDelayMs());
        // The controller counts uploaded segments as free space. The disk must not look full until their files are
        // gone.
        long bytes =
                chain.all().stream().limit(count).mapToLong(Segment::sizeBytes).sum();
        var freed = log.context.directory().reserve().freeing(log.tiered.isTiered() ? bytes : 0);
        try {
            var old = chain.removeOldest(count);
            log.damage = log.damage.without(range -> range.segmentOffset() < chain.firstOffset());
            startAt(Math.max(log.localStartOffset, chain.firstOffset()));
            log.publishWithout(old, deleteMs);
            // Last, so that a crash leaves no segment of a tiered log without the producers before it.
            var retired = new ArrayList<Path>();
            for (var segment : old) {
                log.producers.retireSnapshot(segment.baseOffset()).ifPresent(retired::add);
            }
            log.context.deletes().add(log.context.directory(), retired, deleteMs);
            return old.size();
        } catch (IOException e) {
            throw log.changeFailed("delete segments of", e);
        } finally {
            log.segmentList.endChange();
            log.context.deletes().afterwards(deleteMs, freed);
        }
    }

    /** If the disk is full, the deletion goes on: a restart then only forgets what the deleted segments said. */
    private void saveForRecovery(int count, long nowMs) throws StorageException {
        var segments = log.chain.all();
        long offset = segments.get(count).baseOffset();
        try {
            log.epochs.ensureFile();
            if (log.tiered.startOffset() < offset) {
                // Recovery finds epochs and producers in the batches, but these will be gone.
                log.epochs.flush();
                // After a crash, the log may begin with any of these segments.
                for (var first : segments.subList(1, count + 1)) {
                    ProducerRebuild.ensureSnapshot(
                            log.producers, log.producerSource(log.chain.nextOffset()), first.baseOffset(), nowMs);
                }
                log.producers.leaveToStore(offset);
            }
        } catch (IOException e) {
            if (!log.context.directory().isFullOrOutOfDescriptors(e)) {
                throw log.changeFailed("prepare to delete segments of", e);
            }
        }
    }

    /**
     * Makes sure that the log ends with an empty segment, whose files exist: when all others are deleted, only their
     * names tell the log end. Returns false if there is no space for them; the last segment with records then stays for
     * now.
     */
    private boolean continuesInEmptySegment(long nowMs) throws StorageException {
        try {
            if (log.chain.active().sizeBytes() > 0) {
                log.appender.roll(log.chain.nextOffset(), nowMs);
            }
            log.chain.active().createFiles();
            return true;
        } catch (IOException e) {
            if (!log.context.directory().isFullOrOutOfDescriptors(e)) {
                throw log.changeFailed("roll", e);
            }
        }
        try {
            truncation.forgetStaged(nowMs);
            return false;
        } catch (IOException e) {
            throw log.changeFailed("go back to the last segment of", e);
        }
    }
}
