package io.barnabas.storage.log;

import java.io.IOException;
import java.nio.ByteBuffer;

import io.barnabas.storage.file.DescriptorShortage;
import io.barnabas.storage.file.StorageException;

/**
 * The batches at the end of a log that are staged but not written yet. They are all written together. If there is no
 * space, none of them is in the log, and the log continues at its published end. Only the log's owner uses this class.
 */
final class StagedTail {
    private final LogState log;
    private final Truncation truncation;
    /** The reason why the staged batches were dropped; null if they were not. The next {@link #write} throws it. */
    private StorageException forgotten;
    /** Number of bytes of this log that the directory's reserve counts as staged. */
    private long reservedBytes;
    /**
     * Records written since the last flush that {@code flush.messages} required. After a crash, these are all records
     * that may not be durable.
     */
    private long unflushedMessages;
    /** Null until it is needed, so that quiet logs save the memory. */
    private LogWriteback writeback;

    StagedTail(LogState log, Truncation truncation) {
        this.log = log;
        this.truncation = truncation;
        this.unflushedMessages = log.view.logEndOffset() - log.flusher.recoveryPoint();
    }

    /** See {@link PartitionLog#stage(ByteBuffer, int, AppendOrigin, long, short, long)}. */
    AppendResult stage(
            ByteBuffer batches,
            int leaderEpoch,
            AppendOrigin origin,
            long verificationGuard,
            short transactionVersion,
            long nowMs)
            throws StorageException {
        log.ensureUsable();
        if (forgotten != null) {
            throw forgotten;
        }
        truncation.ensureForgotten(nowMs);
        try {
            var result = origin == AppendOrigin.REPLICATION || origin == AppendOrigin.MIRROR
                    ? log.appender.stageReplicated(
                            batches, leaderEpoch, origin, log.config, log.logStartOffset(), nowMs)
                    : log.appender.stageOwn(
                            batches,
                            leaderEpoch,
                            origin,
                            verificationGuard,
                            transactionVersion,
                            log.config,
                            log.logStartOffset(),
                            nowMs);
            reserve();
            return result;
        } catch (IOException e) {
            throw appendFailed("append to", e, nowMs);
        }
    }

    private void reserve() {
        long more = log.appender.unwrittenBytes() - reservedBytes;
        if (more > 0) {
            reservedBytes += more;
            log.context.directory().reserve().staged(more);
        }
    }

    private void release() {
        if (reservedBytes > 0) {
            log.context.directory().reserve().written(reservedBytes);
            reservedBytes = 0;
        }
    }

    /** Writes the staged batches and publishes the view, or throws the reason why they were dropped. */
    void write(long nowMs) throws StorageException {
        try {
            if (forgotten != null) {
                throw forgotten;
            }
            writeOut(nowMs);
        } finally {
            forgotten = null;
        }
        // This also repeats a flush that failed because no file descriptor was left, although nothing new was written:
        // the producer sends the same batch again, and it must not be acknowledged as a duplicate before the flush.
        if (unflushedMessages >= log.config.flushMessages()) {
            log.flush(nowMs);
            unflushedMessages = 0;
        }
    }

    /** Writes the staged batches, if there are any, so that nothing is staged. */
    void writeOut(long nowMs) throws StorageException {
        truncation.ensureForgotten(nowMs);
        if (!log.appender.hasUnwritten()) {
            return;
        }
        if (log.gone) {
            log.appender.forget();
            release();
        }
        log.ensureUsable();
        int sizeBefore = log.chain.active().sizeBytes();
        try {
            log.topicId.ensureWritten();
            log.chain.write();
            var active = log.chain.active();
            if (active.sizeBytes() > sizeBefore && active.maxTimestamp().timestampMs() < 0) {
                // Such a segment expires by the time of its file, and the machine's clock may be behind.
                active.log().backdate(nowMs);
            }
        } catch (IOException e) {
            throw appendFailed("write to", e, nowMs);
        }
        release();
        unflushedMessages += log.appender.takeWritten();
        log.publish();
        scheduleWriteback(sizeBefore);
    }

    private void scheduleWriteback(int sizeBefore) {
        // Where every acknowledgement waits for an fsync, a writeback would compete with it.
        boolean forcesEachWrite = log.config.durability() == Durability.FSYNC || log.config.flushMessages() == 1;
        if (!forcesEachWrite && LogWriteback.wholeSteps(log, log.chain.active().sizeBytes()) > sizeBefore) {
            if (writeback == null) {
                writeback = new LogWriteback(log, sizeBefore);
            }
            writeback.schedule();
        }
    }

    /**
     * Returns the exception for a failed attempt to stage or write. If only disk space or a file descriptor was
     * missing, the log drops the staged batches. Any other failure takes the directory offline.
     */
    private StorageException appendFailed(String verb, IOException cause, long nowMs) {
        release();
        var reserve = log.context.directory().reserve();
        boolean noDescriptor = DescriptorShortage.caused(cause);
        if (!noDescriptor && !reserve.caused(cause)) {
            return log.failed(verb, cause);
        }
        if (!noDescriptor && !log.context.isCopy()) {
            reserve.exhausted();
        }
        boolean hadStaged = log.appender.hasUnwritten();
        try {
            truncation.forgetStaged(nowMs);
        } catch (IOException e) {
            return log.changeFailed("remove partly written records from", e);
        }
        var exception = new StorageException(
                (noDescriptor ? "No file descriptor to " : "No space to ") + verb + " " + log.partition()
                        + " in log directory " + log.context.directory(),
                cause);
        if (hadStaged) {
            forgotten = exception;
        }
        return exception;
    }
}
