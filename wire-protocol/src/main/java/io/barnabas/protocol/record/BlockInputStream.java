package io.barnabas.protocol.record;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;

/** A stream that is decompressed block by block into one array. */
abstract class BlockInputStream extends InputStream {
    static final ByteBuffer NO_BLOCK = ByteBuffer.allocate(0);

    /** The unread rest of the current block. */
    private ByteBuffer block = NO_BLOCK;

    private boolean ended;

    /** For the current block. */
    final ScratchArray decompressed = new ScratchArray();

    /** The next block, possibly empty; null at the end. Valid until the next call. */
    abstract ByteBuffer nextBlock() throws IOException;

    private boolean more() throws IOException {
        while (!ended && !block.hasRemaining()) {
            var next = nextBlock();
            if (next == null) {
                ended = true;
            } else {
                block = next;
            }
        }
        return !ended;
    }

    /**
     * Returns the next bytes without copying them; null at the end. They are valid until this stream is used again or
     * closed.
     */
    final ByteBuffer readBlock() throws IOException {
        if (!more()) {
            return null;
        }
        var rest = block.slice();
        block.position(block.limit());
        return rest;
    }

    @Override
    public final int read() throws IOException {
        return more() ? block.get() & 0xff : -1;
    }

    @Override
    public final int read(byte[] target, int offset, int length) throws IOException {
        if (length == 0) {
            return 0;
        }
        if (!more()) {
            return -1;
        }
        int count = Math.min(length, block.remaining());
        block.get(target, offset, count);
        return count;
    }

    @Override
    public final int available() {
        return block.remaining();
    }

    @Override
    public void close() throws IOException {
        ended = true;
        decompressed.close();
    }

    static IOException truncated(String codec) {
        return new IOException("The " + codec + " data ends in the middle");
    }
}
