package io.barnabas.storage.file;

/**
 * Tells whether a file was changed or replaced, without reading it.
 *
 * @param changedNanos the ctime. Unlike the time of modification, no program can set it, and a copy gets a new one
 */
public record FileStamp(long inode, long changedNanos, long sizeBytes) {
    /** Strictly before, because two changes within one tick of the file system's clock get the same time. */
    public boolean isOlderThan(FileStamp other) {
        return changedNanos < other.changedNanos;
    }
}
