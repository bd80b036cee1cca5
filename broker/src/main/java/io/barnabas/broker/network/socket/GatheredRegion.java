package io.barnabas.broker.network.socket;

import java.io.EOFException;
import java.io.IOException;
import java.nio.channels.WritableByteChannel;
import java.util.List;

import io.barnabas.protocol.wire.Chunk;
import io.barnabas.protocol.wire.FileSource;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.DefaultMessageSizeEstimator;
import io.netty.channel.FileRegion;
import io.netty.channel.MessageSizeEstimator;
import io.netty.util.AbstractReferenceCounted;

/**
 * Consecutive chunks of a response that are copied into one buffer, and written with one system call. With sendfile,
 * each range of a file and each header between two of them would cost a call and a packet.
 *
 * <p>The buffer exists only during a write. What the socket does not take is read again later, so the records for a
 * slow client need no memory. Used on the connection's thread.
 */
public final class GatheredRegion extends AbstractReferenceCounted implements FileRegion {
    /** Lets a channel count the memory of these regions. Netty assumes that a region has none. */
    public static final MessageSizeEstimator MEMORY = () -> {
        var others = DefaultMessageSizeEstimator.DEFAULT.newHandle();
        return message -> message instanceof GatheredRegion region ? region.memoryBytes() : others.size(message);
    };

    /** For a larger range, the copy costs more than the calls that it saves. */
    public static final int MAX_RANGE_BYTES = 32 << 10;

    public static final int MAX_WRITE_BYTES = 256 << 10;
    private static final int MIN_WRITE_BYTES = 16 << 10;
    /** The objects of a chunk. Netty counts the same for each message. */
    private static final int CHUNK_OVERHEAD_BYTES = 96;

    private final List<Chunk> chunks;
    private final ByteBufAllocator buffers;
    private final long sizeBytes;
    private long sentBytes;
    /** The first chunk that was not sent completely. */
    private int next;

    private int sentOfNext;
    /** Follows what the socket takes, so that little is read twice. */
    private int writeBytes = MAX_WRITE_BYTES;

    private boolean socketIsFull;

    public GatheredRegion(List<Chunk> chunks, ByteBufAllocator buffers) {
        this.chunks = chunks;
        this.buffers = buffers;
        long bytes = 0;
        for (int i = 0; i < chunks.size(); i++) {
            bytes += chunks.get(i).sizeBytes();
        }
        this.sizeBytes = bytes;
    }

    /** Whether it is better to copy this range than to use sendfile. */
    public static boolean suits(Chunk.FileRange range) {
        return range.sizeBytes() <= MAX_RANGE_BYTES || range.source().isLoaded();
    }

    private int memoryBytes() {
        int bytes = 0;
        for (int i = 0; i < chunks.size(); i++) {
            bytes += CHUNK_OVERHEAD_BYTES + (chunks.get(i) instanceof Chunk.Bytes held ? held.sizeBytes() : 0);
        }
        return bytes;
    }

    /** @param position is always {@link #transferred} */
    @Override
    public long transferTo(WritableByteChannel socket, long position) throws IOException {
        if (socketIsFull) {
            // Netty tries again at once. This result makes it wait until the socket has room.
            socketIsFull = false;
            return 0;
        }
        int bytes = (int) Math.min(writeBytes, sizeBytes - sentBytes);
        var piece = buffers.directBuffer(bytes, bytes);
        try {
            fill(piece);
            int written = socket.write(piece.internalNioBuffer(0, bytes));
            socketIsFull = written > 0 && written < bytes;
            writeBytes =
                    written < bytes ? Math.max(MIN_WRITE_BYTES, written) : Math.min(MAX_WRITE_BYTES, 2 * writeBytes);
            advance(written);
            return written;
        } finally {
            piece.release();
        }
    }

    /** Appends as many of the next bytes as fit into a piece, for a connection with TLS. They then count as sent. */
    void moveTo(ByteBuf piece) throws IOException {
        int before = piece.writerIndex();
        fill(piece);
        advance(piece.writerIndex() - before);
    }

    private void fill(ByteBuf piece) throws IOException {
        int skipped = sentOfNext;
        for (int i = next; i < chunks.size() && piece.isWritable(); i++) {
            var chunk = chunks.get(i);
            int bytes = Math.min(chunk.sizeBytes() - skipped, piece.writableBytes());
            if (chunk instanceof Chunk.FileRange range) {
                copy(range.source(), range.position() + skipped, bytes, piece);
            } else if (chunk instanceof Chunk.Bytes held) {
                var free = piece.internalNioBuffer(piece.writerIndex(), bytes);
                free.put(free.position(), held.buffer(), held.buffer().position() + skipped, bytes);
                piece.writerIndex(piece.writerIndex() + bytes);
            }
            skipped = 0;
        }
    }

    private static void copy(FileSource source, long position, int bytes, ByteBuf target) throws IOException {
        for (int copied = 0; copied < bytes; ) {
            int read = source.read(target.internalNioBuffer(target.writerIndex(), bytes - copied), position + copied);
            if (read < 0) {
                throw new EOFException("The log file was truncated while it was sent");
            }
            target.writerIndex(target.writerIndex() + read);
            copied += read;
        }
    }

    private void advance(int bytes) {
        sentBytes += bytes;
        sentOfNext += bytes;
        while (next < chunks.size() && sentOfNext >= chunks.get(next).sizeBytes()) {
            sentOfNext -= chunks.get(next).sizeBytes();
            endNext();
        }
    }

    private void endNext() {
        if (chunks.get(next++) instanceof Chunk.FileRange range) {
            range.source().release();
        }
    }

    @Override
    protected void deallocate() {
        while (next < chunks.size()) {
            endNext();
        }
    }

    @Override
    public long position() {
        return 0;
    }

    @Override
    public long count() {
        return sizeBytes;
    }

    @Override
    public long transferred() {
        return sentBytes;
    }

    /** @deprecated Netty's interface still has this misspelling of {@link #transferred}. */
    @Deprecated
    @Override
    public long transfered() {
        return sentBytes;
    }

    @Override
    public GatheredRegion retain() {
        return retain(1);
    }

    @Override
    public GatheredRegion retain(int increment) {
        super.retain(increment);
        return this;
    }

    @Override
    public GatheredRegion touch() {
        return this;
    }

    @Override
    public GatheredRegion touch(Object hint) {
        return this;
    }
}
