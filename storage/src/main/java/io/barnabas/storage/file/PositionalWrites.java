package io.barnabas.storage.file;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Writes several buffers without the position of the channel. A write at that position holds a lock that {@link
 * FileChannel#size} needs too, and Netty calls this on an I/O thread whenever sendfile finds a socket full. A stalled
 * write would then stop all connections of that thread. Java has no gathering write without the lock, so small buffers
 * are copied together. Any thread.
 */
public final class PositionalWrites {
    /** A copy of more costs about as much as a system call. */
    private static final int SMALL_BYTES = 32 << 10;

    private static final int GATHERED_BYTES = 128 << 10;
    /** At most as many as threads have written at the same time. */
    private static final Queue<ByteBuffer> UNUSED = new ConcurrentLinkedQueue<>();

    private PositionalWrites() {}

    /** Writes all that remains of the first buffers. */
    public static void write(FileChannel channel, long position, ByteBuffer[] buffers, int count) throws IOException {
        long at = position;
        for (int from = 0; from < count; ) {
            int to = Math.max(from + 1, endOfSmall(buffers, from, count));
            at += to - from == 1 ? writeOne(channel, at, buffers[from]) : writeGathered(channel, at, buffers, from, to);
            from = to;
        }
    }

    private static int endOfSmall(ByteBuffer[] buffers, int from, int count) {
        int end = from;
        int room = GATHERED_BYTES;
        while (end < count && buffers[end].remaining() <= Math.min(SMALL_BYTES, room)) {
            room -= buffers[end].remaining();
            end++;
        }
        return end;
    }

    private static int writeGathered(FileChannel channel, long position, ByteBuffer[] buffers, int from, int to)
            throws IOException {
        var unused = UNUSED.poll();
        var gathered = unused == null ? ByteBuffer.allocateDirect(GATHERED_BYTES) : unused.clear();
        try {
            for (int i = from; i < to; i++) {
                gathered.put(buffers[i]);
            }
            return writeOne(channel, position, gathered.flip());
        } finally {
            UNUSED.add(gathered);
        }
    }

    private static int writeOne(FileChannel channel, long position, ByteBuffer buffer) throws IOException {
        int written = 0;
        while (buffer.hasRemaining()) {
            written += channel.write(buffer, position + written);
        }
        return written;
    }
}
