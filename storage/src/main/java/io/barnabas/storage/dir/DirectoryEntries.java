package io.barnabas.storage.dir;

import java.io.IOException;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Makes the names in a log directory durable. One fsync covers all partitions that were created before it began, so
 * each of them does not need its own. Thread-safe.
 */
public final class DirectoryEntries {
    private final LogDirectory directory;
    private final AtomicLong begun = new AtomicLong();
    /** The highest number of an fsync that has succeeded. */
    private final AtomicLong done = new AtomicLong();

    DirectoryEntries(LogDirectory directory) {
        this.directory = directory;
    }

    /** Stands for all names that the directory has now. */
    public long mark() {
        return begun.get();
    }

    /** Returns when the names that existed at a {@link #mark} survive a power loss. */
    public void force(long mark) throws IOException {
        if (done.get() <= mark) {
            long number = begun.incrementAndGet();
            directory.disk().forceDirectory(directory.path());
            done.accumulateAndGet(number, Math::max);
        }
    }
}
