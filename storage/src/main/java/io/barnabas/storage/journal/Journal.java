package io.barnabas.storage.journal;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;

import io.barnabas.protocol.TopicIdPartition;
import io.barnabas.storage.dir.LogDirectory;
import io.barnabas.storage.file.StorageException;
import io.barnabas.storage.runtime.Threads;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The journal of one log directory: a few files of the same size, used in turn. A file can be used again when all logs
 * with entries in it are durable themselves. The thread {@code journal} flushes these logs; it runs only while there is
 * such work. A journal without appends has no files and no thread. Any thread may call a journal. Commits that arrive
 * while another one waits for the disk share the next fsync.
 */
public final class Journal {
    private static final Logger LOG = LoggerFactory.getLogger(Journal.class);
    private static final int MAX_FILES = 8;
    /** Returned instead of a group number if no file has room. */
    private static final long NO_ROOM = 0;
    /** Returned instead of a group number if the disk has no space. */
    private static final long NO_SPACE = -1;

    private final LogDirectory directory;
    private final long fileBytes;
    private final Threads.Pool trimming;
    private final Object forcing = new Object();
    private final List<JournalFile> files = new ArrayList<>();
    private final ArrayDeque<JournalFile> full = new ArrayDeque<>();
    private final ArrayDeque<JournalFile> free = new ArrayDeque<>();
    private JournalFile current;
    /** Whether the last attempt to free a file failed because there was no space for the small files of a log. */
    private boolean trimWaits;
    /**
     * Whether writing a group failed, so that the current file may end with a part of it. Nothing may be written after
     * that part.
     */
    private boolean torn;

    private long sequence;
    /** Whether there was no space for the last group. */
    private boolean isFull;
    /** How many groups were written. {@link #durable} says how many of them are durable. */
    private long written;

    private volatile long durable;

    /**
     * @param fileBytes size at which a file is full
     * @param trimming runs the flushes that make full files free again, one after the other. The journal shuts it down
     */
    public Journal(LogDirectory directory, long fileBytes, Threads.Pool trimming) {
        this.directory = directory;
        this.fileBytes = fileBytes;
        this.trimming = trimming;
    }

    /**
     * Returns when the entries are on stable storage. If there is no space for them, it flushes their logs instead. Any
     * other failure takes the directory offline.
     */
    public void commit(JournalEntries entries) throws StorageException {
        if (!isWritten(entries)) {
            for (var log : entries.logs()) {
                log.makeDurable();
            }
        }
        entries.logs().forEach(Journaled::committed);
    }

    /**
     * Durably records that a partition was truncated to an offset, so that a recovery does not bring back the records
     * above it. If there is no space for this entry, all logs in the journal are flushed and the journal is emptied.
     *
     * @param offset 0 if the partition leaves the directory
     */
    public void cut(TopicIdPartition partition, long offset) throws StorageException {
        if (isInUse() && !isWritten(JournalEntries.cut(partition, offset))) {
            clear();
        }
    }

    /** Writes the entries durably. Returns false if there is no space for them. */
    private boolean isWritten(JournalEntries entries) throws StorageException {
        try {
            long group = write(entries);
            logFullness(group == NO_SPACE);
            if (group != NO_SPACE) {
                force(group);
            }
            return group != NO_SPACE;
        } catch (IOException | RuntimeException | Error e) {
            throw failed(e);
        }
    }

    /**
     * Takes the directory offline. The thread that sees the error must call this before it leaves the lock under which
     * the error occurred. Otherwise another thread could take the lock and force the file successfully, because the
     * system reports a write error only once.
     */
    private StorageException failed(Throwable cause) {
        return directory.fail("Cannot write the journal", cause);
    }

    private synchronized void logFullness(boolean full) {
        if (full && !isFull) {
            LOG.warn(
                    "There is no space for the journal of {}. Until there is, each log is flushed by itself, which "
                            + "is slower",
                    directory);
        }
        isFull = full;
    }

    /** Whether the journal has files, so that it may have entries. */
    public synchronized boolean isInUse() {
        return !files.isEmpty();
    }

    /** Returns the number of the group, or {@link #NO_SPACE}. */
    private long write(JournalEntries entries) throws IOException {
        while (true) {
            long group = writeIfRoom(entries);
            if (group != NO_ROOM) {
                return group;
            }
            if (!advance()) {
                return NO_SPACE;
            }
        }
    }

    /** Returns the number of the group, {@link #NO_SPACE}, or {@link #NO_ROOM} if no file has room. */
    private synchronized long writeIfRoom(JournalEntries entries) throws IOException {
        directory.ensureOnline();
        if (!hasRoom()) {
            return NO_ROOM;
        }
        try {
            current.write(entries);
            return ++written;
        } catch (IOException e) {
            if (!directory.isFullOrOutOfDescriptors(e)) {
                throw failed(e);
            }
            LOG.debug("The journal of {} finds no space", directory, e);
            // The file may now end with the first part of this group. Nothing may be written after it: later entries of
            // the same sizes could complete that part, so that it would look like a whole entry.
            torn = true;
            return NO_SPACE;
        } catch (RuntimeException | Error e) {
            throw failed(e);
        }
    }

    private boolean hasRoom() throws IOException {
        return current != null && !torn && current.usedBytes() < fileBytes;
    }

    /** Ends a full file, begins the next one, or waits for a trim. Returns false if there is no space. */
    private boolean advance() throws IOException {
        synchronized (forcing) {
            synchronized (this) {
                directory.ensureOnline();
                if (hasRoom()) {
                    return true;
                }
                try {
                    if (current != null) {
                        endCurrent();
                    }
                    if (begunNext()) {
                        return true;
                    }
                } catch (IOException e) {
                    if (directory.isFullOrOutOfDescriptors(e)) {
                        LOG.debug("The journal of {} finds no space for a file", directory, e);
                        return false;
                    }
                    throw failed(e);
                } catch (RuntimeException | Error e) {
                    throw failed(e);
                }
            }
        }
        return awaitTrim();
    }

    /** Ends the current file. It can be used again when its logs are durable. */
    private void endCurrent() throws IOException {
        current.force();
        durable = written;
        full.add(current);
        current = null;
        torn = false;
        trimming.execute(this::trim);
    }

    /** Returns false if all files are still needed. */
    private boolean begunNext() throws IOException {
        var next = free.poll();
        if (next == null && files.size() < MAX_FILES) {
            next = JournalFile.create(directory.disk(), directory.path(), files.size());
            files.add(next);
        }
        if (next == null) {
            return false;
        }
        try {
            next.begin(++sequence);
            current = next;
            return true;
        } catch (IOException e) {
            // Try the same file again next time.
            free.addFirst(next);
            throw e;
        }
    }

    /**
     * Waits until a trim has freed a file. Returns false if there was no space for that; the next group starts another
     * trim.
     */
    private synchronized boolean awaitTrim() {
        boolean interrupted = false;
        if (trimWaits) {
            trimWaits = false;
            trimming.execute(this::trim);
        }
        while (free.isEmpty() && current == null && files.size() == MAX_FILES && !trimWaits && directory.isOnline()) {
            try {
                wait();
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
        return !trimWaits;
    }

    private void force(long group) throws IOException {
        if (durable >= group) {
            return;
        }
        synchronized (forcing) {
            if (durable >= group) {
                return;
            }
            directory.ensureOnline();
            JournalFile file;
            long upTo;
            synchronized (this) {
                file = current;
                upTo = written;
            }
            // The file is not null here: when a full file is ended, all its groups are already durable.
            try {
                long startedNanos = directory.clock().nanoTime();
                file.force();
                directory.flushTimes().done(startedNanos);
                durable = upTo;
            } catch (IOException | RuntimeException | Error e) {
                throw failed(e);
            }
        }
    }

    private void trim() {
        try {
            List<JournalFile> done;
            var logs = new LinkedHashSet<Journaled>();
            synchronized (this) {
                done = List.copyOf(full);
                done.forEach(file -> logs.addAll(file.logs()));
            }
            for (var log : logs) {
                log.makeDurableUnlessFull();
            }
            synchronized (this) {
                trimWaits = false;
                for (var file : done) {
                    if (full.remove(file)) {
                        free.add(file);
                    }
                }
            }
        } catch (StorageException e) {
            LOG.debug("Cannot free a file of the journal of {}: the directory is offline or full", directory, e);
            synchronized (this) {
                trimWaits = true;
            }
        } catch (RuntimeException | Error e) {
            directory.fail("Cannot trim the journal", e);
        } finally {
            synchronized (this) {
                notifyAll();
            }
        }
    }

    /** Flushes all logs that have entries in the journal, and deletes its files. The next write creates new ones. */
    private void clear() throws StorageException {
        synchronized (forcing) {
            synchronized (this) {
                for (var file : files) {
                    for (var log : file.logs()) {
                        log.makeDurableUnlessFull();
                    }
                }
                durable = written;
                try {
                    deleteFiles();
                } catch (IOException e) {
                    throw directory.fail("Cannot delete the journal", e);
                }
                files.clear();
                full.clear();
                free.clear();
                current = null;
                torn = false;
                notifyAll();
            }
        }
    }

    /**
     * Deletes the oldest file first. If a stop interrupts this, the remaining files still have every truncation that
     * came after their entries.
     */
    private synchronized void deleteFiles() throws IOException {
        files.forEach(Journal::closeFile);
        var byAge = files.stream()
                .sorted(Comparator.comparingLong(JournalFile::sequence))
                .map(JournalFile::path)
                .toList();
        JournalFile.delete(directory.disk(), directory.path(), byAge);
    }

    /** Closes the journal and deletes its files. Precondition: all its logs are durable. */
    public void close() throws IOException {
        abandon();
        deleteFiles();
    }

    /** Closes the files and leaves them to the next start. Nobody may commit any more. */
    public void abandon() {
        trimming.shutdown();
        synchronized (this) {
            files.forEach(Journal::closeFile);
        }
    }

    private static void closeFile(JournalFile file) {
        try {
            file.close();
        } catch (IOException e) {
            LOG.debug("{} was not closed cleanly", file.path(), e);
        }
    }
}
