package io.barnabas.broker.history;

import java.io.IOException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;

import io.barnabas.metadata.image.MetadataChange;
import io.barnabas.metadata.image.MetadataHistory.Position;
import io.barnabas.storage.checkpoint.MetadataPosition;
import io.barnabas.storage.dir.LogDirectory;
import io.barnabas.storage.store.LogStore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores in each log directory how far this broker has followed the metadata, for {@link HistoryCheck} at the next start.
 * It writes on another thread, because a slow disk must not hold up the metadata.
 */
public final class PositionWriter implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PositionWriter.class);

    private final LogStore logs;
    private final Executor diskThreads;
    private final AtomicBoolean isWriting = new AtomicBoolean();
    private final Set<LogDirectory> failing = ConcurrentHashMap.newKeySet();
    private volatile Position newest;
    private volatile Position written;
    /** Guarded by this object. */
    private boolean closed;

    public PositionWriter(LogStore logs, Executor diskThreads) {
        this.logs = logs;
        this.diskThreads = diskThreads;
    }

    /** Called on the thread that applies metadata. */
    public void apply(MetadataChange change) {
        newest = change.after().history().position();
        writeSoon();
    }

    @SuppressWarnings("ReferenceEquality") // Each new position is a new object.
    private void writeSoon() {
        if (isWriting.compareAndSet(false, true)) {
            diskThreads.execute(() -> {
                boolean isOpen = write();
                isWriting.set(false);
                if (isOpen && newest != written) {
                    writeSoon();
                }
            });
        }
    }

    /** Returns false after {@link #close}. */
    @SuppressWarnings("ReferenceEquality") // Each new position is a new object.
    private synchronized boolean write() {
        var position = newest;
        if (!closed && position != written) {
            var stored = new MetadataPosition(position.era(), position.index());
            logs.directories().stream().filter(LogDirectory::isOnline).forEach(directory -> write(stored, directory));
            written = position;
        }
        return !closed;
    }

    /** A failure leaves an earlier position of the same history, so the directory can stay online. */
    private void write(MetadataPosition position, LogDirectory directory) {
        try {
            position.write(directory.disk(), directory.path());
            failing.remove(directory);
        } catch (IOException e) {
            if (failing.add(directory)) {
                LOG.warn("Cannot write {} in {}: {}", MetadataPosition.FILE, directory, e.toString());
            }
        }
    }

    /** Writes the newest position, if it is not stored yet. */
    @Override
    public synchronized void close() {
        write();
        closed = true;
    }
}
