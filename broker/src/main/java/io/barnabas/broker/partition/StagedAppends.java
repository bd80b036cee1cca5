package io.barnabas.broker.partition;

import java.util.Set;

import io.barnabas.storage.dir.LogDirectory;
import io.barnabas.storage.file.StorageException;
import io.barnabas.storage.store.GroupCommit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the records that a {@link Partition} has staged in one drain of its worker, whichever role staged them, and
 * knows whether they were kept. Used by the partition's worker.
 */
final class StagedAppends {
    private static final Logger LOG = LoggerFactory.getLogger(Partition.class);

    private final Partition partition;

    private boolean touched;
    /** The published end of the log when this drain first touched it. */
    private long endBeforeDrain;

    private int stagedBytes;
    /** How much of the current drain's staged records has been written. Stays NOT if the write fails. */
    private Written written = Written.NOT;
    /** See {@link Partition#awaitsFlush}. */
    private volatile boolean awaitsFlush;

    StagedAppends(Partition partition) {
        this.partition = partition;
    }

    /** Worker only. Asks the worker to write and commit the log at the end of this drain. */
    void touch() {
        if (!touched) {
            touched = true;
            endBeforeDrain = partition.log().view().logEndOffset();
            partition.worker().touch(partition);
        }
    }

    /**
     * Worker only. Limits an offset to the records of earlier drains. A roll or a flush may publish those of this drain
     * early, but they are not durable before its end, and the journal still needs the buffers of their requests.
     */
    long belowStaged(long offset) {
        return touched ? Math.min(offset, endBeforeDrain) : offset;
    }

    /** Counts bytes that the leader has staged since the last drain whose records were kept. */
    void staged(int sizeBytes) {
        stagedBytes = (int) Math.min(Waiters.ANY_NUMBER, (long) stagedBytes + sizeBytes);
    }

    /** Whether {@link #writeStaged} may wait for an fsync. */
    boolean flushesWrites() {
        return partition.log().flushesWrites();
    }

    /**
     * Worker only, at the end of a drain. Writes the staged records. An unexpected exception takes the log directory
     * offline, too, because nobody knows which records it then holds.
     *
     * @return whether {@link #addTo} and its commit must come before {@link Partition#commitWritten}
     */
    boolean writeStaged() {
        touched = false;
        write(() -> {
            partition.log().writeStaged(partition.clock().nowMs());
            return partition.log().awaitsJournal() ? Written.BUT_NOT_JOURNALED : Written.WHOLLY;
        });
        return written == Written.BUT_NOT_JOURNALED;
    }

    /** Worker only. Adds the written records to the next fsync of the journal. */
    void addTo(GroupCommit durable) {
        if (written == Written.BUT_NOT_JOURNALED) {
            write(() -> {
                durable.add(partition.log());
                return Written.FOR_THE_JOURNAL;
            });
        }
    }

    private interface Write {
        Written make() throws StorageException;
    }

    private void write(Write write) {
        written = Written.NOT;
        try {
            written = write.make();
        } catch (StorageException e) {
            LOG.debug("Cannot write to {}", partition, e);
        } catch (RuntimeException | Error e) {
            LOG.error("Records could not be written to {}", partition, e);
            partition.log().directory().fail("Cannot write to " + partition, e);
        }
    }

    /** Returns the bytes counted by {@link #staged}, and starts the count of the next drain. */
    int takeStagedBytes() {
        int bytes = stagedBytes;
        stagedBytes = 0;
        return bytes;
    }

    /**
     * Ends the write of this drain.
     *
     * @param durable the log directories whose journaled records are on stable storage
     * @return whether the records are written, as durable as the topic requires, and in a directory that is online
     */
    boolean finish(Set<LogDirectory> durable) {
        boolean kept = written == Written.WHOLLY
                || (written == Written.FOR_THE_JOURNAL
                        && durable.contains(partition.log().directory()));
        boolean offline = partition.isOffline();
        boolean flushFailed = !kept && !offline;
        if (awaitsFlush != flushFailed) {
            awaitsFlush = flushFailed;
        }
        return kept && !offline;
    }

    /** Any thread. */
    boolean awaitsFlush() {
        return awaitsFlush;
    }

    private enum Written {
        NOT,
        BUT_NOT_JOURNALED,
        FOR_THE_JOURNAL,
        WHOLLY
    }
}
