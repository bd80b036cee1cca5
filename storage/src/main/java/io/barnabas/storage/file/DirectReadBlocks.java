package io.barnabas.storage.file;

import java.io.IOException;
import java.nio.file.Path;
import java.util.OptionalInt;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The block size of a log directory's file system. The JDK refuses a direct read whose position, size or buffer is not
 * aligned to it, even if the kernel would accept less. Thread-safe.
 */
public final class DirectReadBlocks {
    private static final Logger LOG = LoggerFactory.getLogger(DirectReadBlocks.class);

    private final Disk disk;
    private final Path directory;
    /** 0 until the first direct read needs it. */
    private long bytes;

    public DirectReadBlocks(Disk disk, Path directory) {
        this.disk = disk;
        this.directory = directory;
    }

    /** Empty if the blocks do not fit into {@link AlignedBuffers}. That is logged once. */
    public synchronized OptionalInt bytes() throws IOException {
        if (bytes == 0) {
            bytes = Math.max(1, disk.blockBytes(directory));
            if (!fitsBuffers()) {
                LOG.warn(
                        "The file system of {} has blocks of {} bytes, and direct reads need at most {}. A consumer that"
                                + " reads a backlog there evicts newer records from the page cache",
                        directory,
                        bytes,
                        AlignedBuffers.BUFFER_BYTES);
            }
        }
        return fitsBuffers() ? OptionalInt.of((int) bytes) : OptionalInt.empty();
    }

    private boolean fitsBuffers() {
        return AlignedBuffers.BUFFER_BYTES % bytes == 0;
    }
}
