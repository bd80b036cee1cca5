package io.barnabas.broker.network;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;

import io.barnabas.broker.request.RequestContext;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.RequestHeader;
import io.barnabas.protocol.message.ResponseHeader;
import io.barnabas.protocol.wire.ApiMessage;
import io.barnabas.protocol.wire.Chunk;
import io.barnabas.protocol.wire.WireWriter;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;

/**
 * Encodes responses to clients, and requests to other nodes: size, header, body. Records in files are sent directly from
 * the files (sendfile), or under TLS by {@link TlsWrites}.
 */
public final class FrameEncoder {
    private static final int FIRST_BYTES = 256;
    /**
     * The largest message that is encoded. The limit depends on the heap, because a message is copied as it grows and
     * once more when it is sent.
     */
    private static final int MAX_BYTES =
            (int) Math.min(256 << 20, Math.max(4 << 20, Runtime.getRuntime().maxMemory() / 16));

    private FrameEncoder() {}

    /** Any thread. */
    static WireWriter response(RequestContext request, ApiMessage response, short version) {
        var writer = begin();
        new ResponseHeader()
                .correlationId(request.correlationId())
                .write(writer, request.api().responseHeaderVersion(version));
        response.write(writer, version);
        return writer;
    }

    /** Any thread. */
    public static WireWriter request(
            ApiKey api, short version, int correlationId, String clientId, ApiMessage request) {
        var writer = begin();
        new RequestHeader()
                .requestApiKey(api.id())
                .requestApiVersion(version)
                .correlationId(correlationId)
                .clientId(clientId)
                .write(writer, api.requestHeaderVersion(version));
        request.write(writer, version);
        return writer;
    }

    private static WireWriter begin() {
        var writer = new WireWriter(FIRST_BYTES, MAX_BYTES);
        writer.int32(0);
        return writer;
    }

    /**
     * Queues a message for the next flush. File leases are released when their bytes are sent or dropped.
     *
     * @return how many bytes wait in memory, not in files
     */
    public static int write(ChannelHandlerContext context, WireWriter encoded) {
        int queuedBytes = 0;
        List<Chunk> chunks = encoded.chunks();
        for (int i = 0; i < chunks.size(); i++) {
            if (chunks.get(i) instanceof Chunk.Bytes bytes) {
                var buffer = bytes.buffer();
                if (i == 0) {
                    buffer.putInt(buffer.position(), encoded.sizeBytes() - Integer.BYTES);
                }
                queuedBytes += buffer.remaining();
                context.write(Unpooled.wrappedBuffer(buffer), context.voidPromise());
            } else {
                var range = (Chunk.FileRange) chunks.get(i);
                context.write(region(range), context.voidPromise());
            }
        }
        return queuedBytes;
    }

    private static LeasedRegion region(Chunk.FileRange range) {
        try {
            return new LeasedRegion(range);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
