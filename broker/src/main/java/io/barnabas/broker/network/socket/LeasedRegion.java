package io.barnabas.broker.network.socket;

import java.io.IOException;

import io.barnabas.protocol.wire.Chunk;
import io.barnabas.protocol.wire.FileSource;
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

    /** Ends the lease only. The file stays open, because others use it, too. */
    @Override
    protected void deallocate() {
        source.release();
    }
}
