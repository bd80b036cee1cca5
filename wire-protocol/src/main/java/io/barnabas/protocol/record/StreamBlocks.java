package io.barnabas.protocol.record;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;

/** Reads a library's decompressing stream in blocks. */
final class StreamBlocks extends BlockInputStream {
    private final InputStream in;

    StreamBlocks(InputStream in) {
        this.in = in;
    }

    @Override
    ByteBuffer nextBlock() throws IOException {
        var target = decompressed.atLeast(ScratchArray.KEPT_BYTES);
        int count = in.read(target);
        return count < 0 ? null : ByteBuffer.wrap(target, 0, count);
    }

    @Override
    public void close() throws IOException {
        super.close();
        in.close();
    }
}
