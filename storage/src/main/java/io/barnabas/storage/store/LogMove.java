package io.barnabas.storage.store;

import java.io.IOException;

import io.barnabas.protocol.TopicPartition;
import io.barnabas.storage.dir.LogDirectory;
import io.barnabas.storage.file.StorageException;
import io.barnabas.storage.log.LogFollower;
import io.barnabas.storage.log.LogSwap;
import io.barnabas.storage.log.PartitionLog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The move of a log to another log directory. A copy follows the log in a directory named {@code …-future}. When the
 * copy has caught up, the log's owner puts it in the log's place.
 *
 * <p>Threads: one thread copies ({@link #copy}, {@link #prepare}). The log's owner swaps and cancels; for that it waits
 * at most for the chunk that is being copied. The move only reads the log. See decisions/0008.
 */
public final class LogMove implements LogFollower {
    private static final Logger LOG = LoggerFactory.getLogger(LogMove.class);
    /**
     * Maximum number of bytes that the log's owner copies itself in a swap. If more is missing, the swap has to be
     * tried again.
     */
    private static final int SWAP_BYTES = 1 << 20;
    /** Number of written bytes after which the copy is flushed, so that no flush takes long. */
    private static final long UNFORCED_BYTES = 32 << 20;

    private final LogStore store;
    private final PartitionLog source;
    private final PartitionLog copy;
    private final CopyFeed feed;
    private volatile boolean over;
    private long unforcedBytes;
    private int swapBytes;
    /** The copy's log start offset in the last checkpoint of its directory; −1 before the first checkpoint. */
    private long checkpointedStart = -1;

    LogMove(LogStore store, PartitionLog source, PartitionLog copy, boolean fresh) {
        this.store = store;
        this.source = source;
        this.copy = copy;
        this.feed = new CopyFeed(source, copy, fresh);
        copy.cleanedOffset(fresh ? source.cleanedOffset() : copy.foundCleanedOffset());
        source.follower(this);
    }

    public TopicPartition partition() {
        return source.partition();
    }

    /** The log that moves. */
    public PartitionLog source() {
        return source;
    }

    /** The unfinished copy. Only for reading. */
    public PartitionLog copy() {
        return copy;
    }

    public LogDirectory target() {
        return copy.directory();
    }

    /** Whether the move is complete, cancelled or failed. Thread-safe. */
    public boolean isOver() {
        return over;
    }

    /** How many records the copy is behind. Thread-safe. */
    public long lag() {
        return feed.lag();
    }

    /** Whether the rest to be copied is in the log's active segment. Thread-safe. */
    public boolean isNearEnd() {
        return copy.view().logEndOffset() >= source.view().active().baseOffset();
    }

    /** Number of bytes that the log's owner copied in its attempts to swap, since the last call. */
    public synchronized int takeSwapBytes() {
        int taken = swapBytes;
        swapBytes = 0;
        return taken;
    }

    @Override
    public void sourceTruncated(long offset) {
        feed.sourceTruncated(offset);
    }

    /**
     * Copies the next batches.
     *
     * @return bytes copied; 0 if there is nothing more now, or the move is over
     * @throws StorageException if a directory failed, or the target has no space. In the second case the target stays
     *     online.
     */
    public int copy(int maxBytes, long nowMs) throws StorageException, DamagedSourceException {
        if (checkpointedStart < 0) {
            forceExistence();
            // The target's checkpoints may still have entries of an earlier log of this partition, which must not apply
            // to the copy.
            checkpoint();
        }
        int copied;
        synchronized (this) {
            if (over) {
                return 0;
            }
            copied = feed.step(maxBytes, nowMs);
        }
        unforcedBytes += copied;
        if (unforcedBytes >= UNFORCED_BYTES) {
            flushCopy(nowMs);
        }
        return copied;
    }

    /**
     * Makes the directory entry of the log durable. After a power loss the copy must not be the only one left, because
     * it may have records that were truncated from the log.
     */
    private void forceExistence() throws StorageException {
        var directory = source.directory();
        try {
            directory.disk().forceDirectory(directory.path());
        } catch (IOException e) {
            throw directory.failUnlessOutOfDescriptors("Cannot force the directory of " + partition(), e);
        }
    }

    private void flushCopy(long nowMs) throws StorageException {
        copy.flushUnlessFull(nowMs);
        unforcedBytes = 0;
        expireProducers(nowMs);
    }

    /** Flushes the copy, so that the swap does not have to wait long for the disk. Called by the thread that copies. */
    public void prepare(long nowMs) throws StorageException {
        if (over) {
            return;
        }
        if (store.journal(source.directory()).isInUse()) {
            source.flush(nowMs);
        }
        flushCopy(nowMs);
        if (copy.view().localStartOffset() != checkpointedStart) {
            checkpoint();
        }
    }

    /**
     * Forgets idle producers, as the maintenance thread does for other logs. Otherwise the copy of an old log would
     * remember every producer that ever wrote to it.
     */
    private synchronized void expireProducers(long nowMs) {
        if (!over) {
            copy.expireProducers(nowMs);
        }
    }

    private void checkpoint() throws StorageException {
        long start = copy.view().localStartOffset();
        store.checkpointUnlessFull(target());
        checkpointedStart = start;
    }

    /**
     * Puts the copy in the log's place, if the copy has caught up or almost has. Called by the log's owner; waits for
     * the disk a few times. Precondition: nothing is staged in the log, and nothing awaits a group commit.
     *
     * @return the log to use from now on; null if the log was not replaced
     * @throws StorageException if a directory failed or the target has no space; the log was not replaced. If the
     *     target is still online, the swap can be tried again.
     */
    public synchronized PartitionLog swap(long nowMs) throws StorageException {
        source.directory().ensureOnline();
        if (source.hasUnwritten()) {
            // A write has failed, so the producer state includes batches that are not in the log.
            return null;
        }
        if (over || !copyRest(nowMs) || !feed.isLevel()) {
            return null;
        }
        if (copy.view().localStartOffset() != checkpointedStart) {
            return null;
        }
        var promoted = new LogSwap(source, copy, store.journal(source.directory()), store.journal(target())).run(nowMs);
        over = true;
        store.moved(this, promoted);
        LOG.info(
                "Moved {} from {} to {}: {} bytes, up to offset {}",
                partition(),
                source.directory(),
                target(),
                promoted.sizeBytes(),
                promoted.view().logEndOffset());
        return promoted;
    }

    private boolean copyRest(long nowMs) throws StorageException {
        try {
            int left = SWAP_BYTES;
            while (!feed.isLevel() && left > 0) {
                int copied = feed.step(left, nowMs);
                if (copied == 0) {
                    break;
                }
                left -= copied;
                swapBytes += copied;
            }
            return true;
        } catch (DamagedSourceException e) {
            // The thread that copies will find the damage too, and report it.
            return false;
        }
    }

    /**
     * Cancels the move and deletes the copy; the log stays where it is. Called by the log's owner. No-op if the move is
     * over.
     */
    public synchronized void cancel() throws StorageException {
        if (end()) {
            LOG.info(
                    "The move of {} to {} was cancelled at offset {}",
                    partition(),
                    target(),
                    copy.view().logEndOffset());
            store.futures().drop(copy);
        }
    }

    /**
     * Ends the move because a directory has failed or the broker stops. The copy stays on the disk for the next start.
     * Thread-safe.
     */
    public synchronized void abandon() {
        if (end() && !target().isOnline()) {
            store.futures().forget(copy);
        }
    }

    private boolean end() {
        if (over) {
            return false;
        }
        over = true;
        source.follower(null);
        store.futures().ended(this);
        return true;
    }

    @Override
    public String toString() {
        return "the move of " + partition() + " from " + source.directory() + " to " + target();
    }
}
