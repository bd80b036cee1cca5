package io.barnabas.broker.network.socket;

import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayList;
import java.util.List;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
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
    private ChannelHandlerContext context;
    private PendingWriteQueue queue;
    private long queuedBytes;
    /** How much of the first message in the queue was copied. */
    private long offset;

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
        queuedBytes += sizeOf(message);
        queue.add(message, promise);
    }

    private static long sizeOf(Object message) {
        return message instanceof LeasedRegion region ? region.count() : ((ByteBuf) message).readableBytes();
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
        var completed = new ArrayList<ChannelPromise>(0);
        // The listener comes first, so that the channel's own loop sends piece after piece, and takes turns with
        // others.
        var written = context.newPromise().addListener(outcome -> {
            if (outcome.isSuccess()) {
                completed.forEach(ChannelPromise::trySuccess);
                sendNext();
            } else {
                completed.forEach(promise -> promise.tryFailure(outcome.cause()));
                fail(outcome.cause());
            }
        });
        try {
            context.writeAndFlush(nextPiece(completed), written);
        } catch (IOException | RuntimeException | OutOfMemoryError e) {
            written.tryFailure(e);
        }
    }

    /** @param completed gets the promises of the messages that end in this piece */
    private ByteBuf nextPiece(List<ChannelPromise> completed) throws IOException {
        int sizeBytes = (int) Math.min(queuedBytes, PIECE_BYTES);
        var piece = context.alloc().directBuffer(sizeBytes, sizeBytes);
        try {
            for (var message = queue.current(); message != null; message = queue.current()) {
                int bytes = (int) Math.min(sizeOf(message) - offset, piece.maxWritableBytes());
                copy(message, bytes, piece);
                queuedBytes -= bytes;
                offset += bytes;
                if (offset < sizeOf(message)) {
                    break;
                }
                offset = 0;
                var promise = queue.remove();
                if (!promise.isVoid()) {
                    completed.add(promise);
                }
            }
            return piece;
        } catch (IOException | RuntimeException e) {
            piece.release();
            throw e;
        }
    }

    private void copy(Object message, int bytes, ByteBuf piece) throws IOException {
        if (message instanceof LeasedRegion region) {
            region.copyTo(piece, offset, bytes);
        } else {
            var buffer = (ByteBuf) message;
            piece.writeBytes(buffer, buffer.readerIndex() + (int) offset, bytes);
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
