package io.barnabas.protocol.record;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;

import com.github.luben.zstd.ZstdDecompressCtx;
import com.github.luben.zstd.ZstdException;

/**
 * The content of a zstd frame with one block (RFC 8878), which is how producers send a small batch. It is decompressed
 * by one call with a reused context, whereas a stream allocates a context and a window for each batch. Consumers read
 * with a stream, so everything unusual or damaged is left to a stream to judge.
 */
final class SmallZstdFrame extends BlockInputStream {
    private static final int MAGIC = 0x28B52FFD;
    private static final int DESCRIPTOR_AT = 4;
    private static final int WINDOW_AT = 5;
    private static final int SINGLE_SEGMENT = 0x20;
    private static final int CHECKSUM = 0x04;
    private static final int DICTIONARY_OR_RESERVED = 0x1B;

    /** 128 KiB. Only a stream checks a block against a smaller window. */
    private static final int MIN_WINDOW = 7 << 3;
    /** 128 MiB. Only a stream refuses a larger window. */
    private static final int MAX_WINDOW = 17 << 3;

    private static final int BLOCK_HEADER_BYTES = 3;
    private static final int LAST_BLOCK = 1;
    private static final int RUN_OR_RESERVED_BLOCK = 2;
    private static final int MAX_BLOCK_BYTES = 128 << 10;

    /** Grows only when frames are open at the same time. A thread could not free its own context when it ends. */
    private static final Queue<BlockDecoder> UNUSED = new ArrayBlockingQueue<>(16);

    private record BlockDecoder(ByteBuffer content, ZstdDecompressCtx context) {}

    private BlockDecoder decoder;
    private ByteBuffer unread;

    private SmallZstdFrame() {
        var unused = UNUSED.poll();
        decoder = unused != null
                ? unused
                : new BlockDecoder(ByteBuffer.allocate(MAX_BLOCK_BYTES), new ZstdDecompressCtx());
    }

    /**
     * Returns null if the bytes need a stream.
     *
     * @param in big-endian, at position 0, which does not move
     */
    static SmallZstdFrame decompress(ByteBuffer in) throws IOException {
        int sizeBytes = in.limit();
        if (sizeBytes > ScratchArray.KEPT_BYTES || !isOneBlock(in)) {
            return null;
        }
        var frame = new SmallZstdFrame();
        try (var scratch = new ScratchArray()) {
            var source = scratch.atLeast(sizeBytes);
            in.get(0, source, 0, sizeBytes);
            var content = frame.decoder.content();
            int count = frame.decoder
                    .context()
                    .decompressByteArray(content.array(), content.arrayOffset(), MAX_BLOCK_BYTES, source, 0, sizeBytes);
            frame.unread = content.clear().limit(count);
            return frame;
        } catch (ZstdException e) {
            frame.close();
            return null;
        }
    }

    private static boolean isOneBlock(ByteBuffer in) {
        if (in.limit() <= WINDOW_AT || in.getInt(0) != MAGIC) {
            return false;
        }
        int descriptor = in.get(DESCRIPTOR_AT) & 0xff;
        boolean hasWindow = (descriptor & SINGLE_SEGMENT) == 0;
        int window = in.get(WINDOW_AT) & 0xff;
        if ((descriptor & DICTIONARY_OR_RESERVED) != 0 || (hasWindow && (window < MIN_WINDOW || window > MAX_WINDOW))) {
            return false;
        }
        int sizeFlag = descriptor >> 6;
        int contentSizeBytes = sizeFlag == 0 && hasWindow ? 0 : 1 << sizeFlag;
        int start = WINDOW_AT + (hasWindow ? 1 : 0) + contentSizeBytes;
        return isOneBlock(in, start, in.limit() - ((descriptor & CHECKSUM) == 0 ? 0 : Integer.BYTES));
    }

    private static boolean isOneBlock(ByteBuffer in, int start, int end) {
        if (end - start < BLOCK_HEADER_BYTES) {
            return false;
        }
        int header = blockHeader(in, start);
        if ((header & RUN_OR_RESERVED_BLOCK) != 0) {
            return false;
        }
        int next = start + BLOCK_HEADER_BYTES + (header >> 3);
        // A producer that flushes its stream before it closes it adds an empty block.
        return (header & LAST_BLOCK) != 0
                ? next == end
                : next == end - BLOCK_HEADER_BYTES && blockHeader(in, next) == LAST_BLOCK;
    }

    private static int blockHeader(ByteBuffer in, int at) {
        return (in.get(at) & 0xff) | (in.get(at + 1) & 0xff) << 8 | (in.get(at + 2) & 0xff) << 16;
    }

    @Override
    ByteBuffer nextBlock() {
        var block = unread;
        unread = null;
        return block;
    }

    @Override
    public void close() throws IOException {
        super.close();
        if (decoder != null && !UNUSED.offer(decoder)) {
            decoder.context().close();
        }
        decoder = null;
    }
}
