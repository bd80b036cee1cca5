package io.barnabas.broker.network.socket;

import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayList;
import java.util.List;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.PendingWriteQueue;
import io.netty.util.AttributeKey;

/**
 * Takes the place of sendfile under TLS. It copies responses, with their ranges of log files, into pieces for Netty's
 * handler to encrypt. The next piece is read when the socket has taken the last one, so a response of any size needs
 * the memory of one piece. What waits here counts towards the channel's writability as it does without TLS. Used on the
 * connection's thread.
 */
@SuppressWarnings("FutureReturnValueIgnored") // Outcomes arrive through the promises that are passed.
public final class TlsWrites extends ChannelOutboundHandlerAdapter {
    /** Whole TLS records of 16 KiB. Encrypted, a piece still fits into a pooled buffer of 256 KiB. */
    public static final int PIECE_BYTES = 15 * (16 << 10);

    private static final AttributeKey<Boolean> ENCRYPTS = AttributeKey.valueOf(TlsWrites.class, "encrypts");

    private final Runnable closeSocket;
    private final ChannelFutureListener whenWritten = this::written;
    /** The promises of the messages that end in the piece that is being sent. */
    private final List<ChannelPromise> completed = new ArrayList<>(0);

    private ChannelHandlerContext context;
    private PendingWriteQueue queue;
    private long queuedBytes;
    private boolean sending;
    /** After a gap, the rest of the stream would make no sense. */
    private boolean dropped;

    /** @param closeSocket closes the channel without passing Netty's handler */
    public TlsWrites(Runnable closeSocket) {
        this.closeSocket = closeSocket;
    }

    public static boolean isOf(Channel channel) {
        return channel.hasAttr(ENCRYPTS);
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        this.context = context;
        queue = new PendingWriteQueue(context);
        context.channel().attr(ENCRYPTS).set(true);
    }

    /** The bytes that wait for the socket beyond this handler. */
    public long encryptedBytes() {
        var unsent = context.channel().unsafe().outboundBuffer();
        return unsent == null ? 0 : unsent.totalPendingWriteBytes() - queue.bytes();
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        queuedBytes += bytesLeftOf(message);
        queue.add(message, promise);
    }

    private static long bytesLeftOf(Object message) {
        return message instanceof GatheredRegion region
                ? region.count() - region.transferred()
                : ((ByteBuf) message).readableBytes();
    }

    @Override
    public void flush(ChannelHandlerContext context) {
        if (!sending) {
            sendNext();
        }
    }

    private void sendNext() {
        sending = !dropped && !queue.isEmpty();
        if (!sending) {
            return;
        }
        // The listener comes first, so that the channel's own loop sends piece after piece, and takes turns with
        // others.
        var written = context.newPromise().addListener(whenWritten);
        try {
            context.writeAndFlush(nextPiece(), written);
        } catch (IOException | RuntimeException | OutOfMemoryError e) {
            written.tryFailure(e);
        }
    }

    private void written(ChannelFuture outcome) {
        if (outcome.isSuccess()) {
            completed.forEach(ChannelPromise::trySuccess);
            completed.clear();
            sendNext();
        } else {
            completed.forEach(promise -> promise.tryFailure(outcome.cause()));
            fail(outcome.cause());
        }
    }

    private ByteBuf nextPiece() throws IOException {
        int sizeBytes = (int) Math.min(queuedBytes, PIECE_BYTES);
        var piece = context.alloc().directBuffer(sizeBytes, sizeBytes);
        try {
            for (var message = queue.current(); message != null; message = queue.current()) {
                move(message, piece);
                if (bytesLeftOf(message) > 0) {
                    break;
                }
                var promise = queue.remove();
                if (!promise.isVoid()) {
                    completed.add(promise);
                }
            }
            queuedBytes -= piece.readableBytes();
            return piece;
        } catch (IOException | RuntimeException e) {
            piece.release();
            throw e;
        }
    }

    private static void move(Object message, ByteBuf piece) throws IOException {
        if (message instanceof GatheredRegion region) {
            region.moveTo(piece);
        } else {
            var buffer = (ByteBuf) message;
            piece.writeBytes(buffer, Math.min(buffer.readableBytes(), piece.writableBytes()));
        }
    }

    private void fail(Throwable cause) {
        drop(cause);
        if (context.channel().isActive()) {
            context.fireExceptionCaught(cause);
            closeSocket.run();
        }
    }

    private void drop(Throwable cause) {
        dropped = true;
        queue.removeAndFailAll(cause);
    }

    /** Sends close_notify if the socket takes it. Netty's handler would wait for a client that does not read. */
    @Override
    public void close(ChannelHandlerContext context, ChannelPromise promise) {
        drop(new ClosedChannelException());
        context.close(promise);
        closeSocket.run();
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        drop(new ClosedChannelException());
    }
}
