package io.barnabas.broker.network.socket;

import java.io.EOFException;
import java.io.IOException;

import io.barnabas.protocol.wire.Chunk;
import io.barnabas.protocol.wire.FileSource;
import io.netty.buffer.ByteBuf;
import io.netty.channel.DefaultFileRegion;

/**
 * A range of a log file that is sent to a socket. It extends {@link DefaultFileRegion}, because Netty's epoll transport
 * uses sendfile only for that class.
 */
public final class LeasedRegion extends DefaultFileRegion {
    private final FileSource source;

    public LeasedRegion(Chunk.FileRange range) throws IOException {
        super(range.source().channel(), range.position(), range.sizeBytes());
        this.source = range.source();
    }

    /** Appends the bytes from an offset in this range to a buffer, for connections that cannot use sendfile. */
    void copyTo(ByteBuf target, long offset, int bytes) throws IOException {
        copy(source, position() + offset, bytes, target);
    }

    /** Appends bytes of a file to a buffer. Precondition: it has room for them. */
    static void copy(FileSource source, long position, int bytes, ByteBuf target) throws IOException {
        for (int copied = 0; copied < bytes; ) {
            int read = source.read(target.internalNioBuffer(target.writerIndex(), bytes - copied), position + copied);
            if (read < 0) {
                throw new EOFException("The log file was truncated while it was sent");
            }
            target.writerIndex(target.writerIndex() + read);
            copied += read;
        }
    }

    /** Ends the lease only. The file stays open, because others use it, too. */
    @Override
    protected void deallocate() {
        source.release();
    }
}
