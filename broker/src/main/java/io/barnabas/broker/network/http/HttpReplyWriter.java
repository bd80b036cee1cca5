package io.barnabas.broker.network.http;

import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

import io.barnabas.broker.http.HttpReply;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;

/** Writes responses through Netty's encoder. Used on the event loop. */
@SuppressWarnings("FutureReturnValueIgnored") // After a failed write, the following ones fail too.
final class HttpReplyWriter {
    /** TLS and the JDK copy whatever is written at once, so a large body goes in pieces. */
    private static final int PIECE_BYTES = 16 << 10;

    private static final DateTimeFormatter DATE = DateTimeFormatter.ofPattern(
                    "EEE, dd MMM yyyy HH:mm:ss 'GMT'", Locale.US)
            .withZone(ZoneOffset.UTC);

    private HttpReplyWriter() {}

    static void writeContinue(Channel channel) {
        channel.writeAndFlush(new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE));
    }

    /** The response to HEAD has no length, because its body may not have been computed. */
    static ChannelFuture write(Channel channel, HttpReply reply, boolean isHead, boolean isLast) {
        var head = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(reply.status()));
        head.headers().add("Date", DATE.format(Instant.now()));
        reply.headers().forEach(head.headers()::add);
        if (!isHead) {
            head.headers().addInt("Content-Length", reply.body().remaining());
        }
        if (isLast) {
            head.headers().add("Connection", "close");
        }
        channel.write(head);
        var written = channel.newPromise();
        writeBody(channel, isHead ? ByteBuffer.allocate(0) : reply.body(), written);
        return written;
    }

    private static void writeBody(Channel channel, ByteBuffer body, ChannelPromise written) {
        while (body.remaining() > PIECE_BYTES) {
            var piece = channel.writeAndFlush(
                    new DefaultHttpContent(Unpooled.wrappedBuffer(body.slice(body.position(), PIECE_BYTES))));
            body.position(body.position() + PIECE_BYTES);
            if (!piece.isSuccess()) {
                piece.addListener(ended -> {
                    if (ended.isSuccess()) {
                        writeBody(channel, body, written);
                    } else {
                        written.setFailure(ended.cause());
                    }
                });
                return;
            }
        }
        channel.writeAndFlush(new DefaultLastHttpContent(Unpooled.wrappedBuffer(body)), written);
    }
}
