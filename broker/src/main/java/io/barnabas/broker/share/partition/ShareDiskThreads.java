package io.barnabas.broker.share.partition;

import java.util.concurrent.Executor;

import io.barnabas.protocol.wire.Chunk;
import io.barnabas.storage.dir.LogDirectory;

/** Where share partitions wait for a disk. Any thread. */
public interface ShareDiskThreads {
    /** The threads that may wait for this directory. */
    Executor threads(LogDirectory directory);

    /** Brings a range into the page cache. Waits for the disk. */
    void warm(Chunk.FileRange range);
}
