package io.barnabas.protocol.wire;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;

/**
 * An open file that supplies bytes of a response. It stays open until {@link #release()}, which is called once per
 * {@link Chunk.FileRange}, after the range was sent or dropped. Thread-safe.
 */
public interface FileSource {
    FileChannel channel() throws IOException;

    /** Reads like {@link FileChannel#read(ByteBuffer, long)}. */
    default int read(ByteBuffer target, long position) throws IOException {
        return channel().read(target, position);
    }

    /** Whether {@link #read} has the bytes in memory, while the channel would have to get them from the disk. */
    default boolean isLoaded() {
        return false;
    }

    void release();
}
