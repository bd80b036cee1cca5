package io.barnabas.storage.file;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

import io.barnabas.protocol.wire.FileSource;

import static io.barnabas.storage.file.AlignedBuffers.BUFFER_BYTES;

/** A lease of a file, together with a copy of one range of it. Only this range may be read. */
final class LoadedRange implements FileSource {
    private final FileSource lease;
    private final AlignedBuffers pool;
    private final List<ByteBuffer> buffers;
    private final long start;
    private final AtomicBoolean released = new AtomicBoolean();

    /** @param start the position in the file at which the first buffer begins */
    LoadedRange(FileSource lease, AlignedBuffers pool, List<ByteBuffer> buffers, long start) {
        this.lease = lease;
        this.pool = pool;
        this.buffers = buffers;
        this.start = start;
    }

    @Override
    public FileChannel channel() throws IOException {
        return lease.channel();
    }

    @Override
    public boolean isLoaded() {
        return true;
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
        if (released.get()) {
            throw new IOException("The buffers may hold other records by now");
        }
        var buffer = buffers.get((int) ((position - start) / BUFFER_BYTES));
        int from = (int) ((position - start) % BUFFER_BYTES);
        int bytes = Math.min(target.remaining(), buffer.position() - from);
        if (bytes <= 0 && target.hasRemaining()) {
            return -1;
        }
        target.put(buffer.slice(from, bytes));
        return bytes;
    }

    @Override
    public void release() {
        if (!released.getAndSet(true)) {
            pool.give(buffers);
            lease.release();
        }
    }
}
