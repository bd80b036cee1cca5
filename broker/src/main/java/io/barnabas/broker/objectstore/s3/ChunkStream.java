package io.barnabas.broker.objectstore.s3;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;

import io.barnabas.protocol.wire.Chunk;

/** One pass over the content of a put. It changes neither the position of a buffer nor that of a channel. */
final class ChunkStream extends InputStream {
    /** The HTTP client asks for a few KiB at a time, which would be as many system calls. */
    private static final int BLOCK_BYTES = 64 << 10;

    private final Chunk content;
    private final StoreCall call;
    private final ByteBuffer block;
    private int loadedBytes;

    ChunkStream(Chunk content, StoreCall call) {
        this.content = content;
        this.call = call;
        this.block =
                ByteBuffer.allocate(Math.min(BLOCK_BYTES, content.sizeBytes())).limit(0);
    }

    @Override
    public int read() throws IOException {
        return hasMore() ? Byte.toUnsignedInt(block.get()) : -1;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        if (length == 0) {
            return 0;
        }
        if (!hasMore()) {
            return -1;
        }
        int bytes = Math.min(length, block.remaining());
        block.get(into, offset, bytes);
        return bytes;
    }

    private boolean hasMore() throws IOException {
        if (!block.hasRemaining() && loadedBytes < content.sizeBytes()) {
            loadedBytes += call.access(this::load);
        }
        return block.hasRemaining();
    }

    private int load() throws IOException {
        block.clear().limit(Math.min(block.capacity(), content.sizeBytes() - loadedBytes));
        if (content instanceof Chunk.FileRange range) {
            if (range.source().read(block, range.position() + loadedBytes) <= 0) {
                throw new EOFException(
                        "The source has ended after " + loadedBytes + " of " + range.sizeBytes() + " bytes");
            }
        } else {
            var bytes = ((Chunk.Bytes) content).buffer();
            block.put(bytes.slice(bytes.position() + loadedBytes, block.remaining()));
        }
        return block.flip().remaining();
    }
}
