package io.barnabas.broker.network.http;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;

import io.barnabas.broker.http.AdmittedCall;
import io.barnabas.broker.http.HttpCall;
import io.barnabas.broker.http.HttpReply;
import io.barnabas.broker.http.HttpRoute;
import io.barnabas.broker.network.http.HttpSeats.Phase;
import io.barnabas.broker.pool.AddressGroups;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslHandler;

/**
 * Serves the requests of one connection, one after the other: head, authentication, memory, body, handler, response. It
 * reads from the socket only when the present step needs more bytes. Used on the event loop.
 */
@SuppressWarnings("FutureReturnValueIgnored") // Nothing waits for a close.
final class HttpConnection extends ChannelInboundHandlerAdapter {
    private final SocketChannel channel;
    private final InetSocketAddress from;
    private final HttpService service;
    private final HttpSeats.Seat seat;
    private final HttpRequestMemory requestMemory;

    private ByteBuf input = Unpooled.EMPTY_BUFFER;
    /** The step that consumes the input; null while the connection waits for something else. */
    private volatile Runnable reading = this::readHead;

    private boolean hasInputEnded;
    /** Null between requests. */
    private OpenRequest request;

    /** A request from its first byte until it has a reply. */
    private static final class OpenRequest {
        final HttpRequestReader reader = new HttpRequestReader();
        final ByteArrayOutputStream body = new ByteArrayOutputStream(0);
        boolean isHead;
        /** If not, the connection must end, or the rest would pass for a request. */
        boolean isFullyRead;

        boolean isComputing;
        Runnable releaseMemory = () -> {};
    }

    HttpConnection(SocketChannel channel, HttpService service, HttpSeats.Seat seat, HttpRequestMemory requestMemory) {
        this.channel = channel;
        this.service = service;
        this.seat = seat;
        this.requestMemory = requestMemory;
        from = channel.remoteAddress();
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        seat.eviction().thenAcceptAsync(this::evicted, channel.eventLoop());
        request = new OpenRequest();
        readWith(this::readHead);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        input = ByteToMessageDecoder.MERGE_CUMULATOR.cumulate(context.alloc(), input, (ByteBuf) message);
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        readWith(reading);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof ChannelInputShutdownEvent) {
            hasInputEnded = true;
            readWith(reading);
        }
    }

    /** Any thread. */
    boolean wantsInput() {
        return reading != null;
    }

    private void readWith(Runnable step) {
        reading = step;
        try {
            if (step != null && input.isReadable()) {
                step.run();
            }
        } catch (IllegalArgumentException e) {
            refuse(400, e.getMessage());
        }
        if (input.isReadable()) {
            input.discardSomeReadBytes();
        } else {
            discardInput();
        }
        if (reading != null && hasInputEnded) {
            channel.close();
        } else if (reading != null) {
            channel.read();
        }
    }

    private void discardInput() {
        input.release();
        input = Unpooled.EMPTY_BUFFER;
    }

    private void readHead() {
        if (request == null) {
            request = new OpenRequest();
            seat.begin(Phase.TRANSFERRING);
        }
        var head = request.reader.readHead(
                input, from, tls().map(handler -> handler.engine().getSession()));
        seat.hold((long) HttpRequestMemory.HEAP_PER_BYTE * request.reader.headBytes() + input.capacity());
        head.ifPresent(call -> {
            reading = null;
            request.isHead = call.isHead();
            request.isFullyRead = request.reader.bodyBytes() == 0;
            seat.begin(Phase.QUEUED);
            await(call, onHandlerThread(() -> service.routes().admit(call)), this::reserveMemory);
        });
    }

    private void reserveMemory(AdmittedCall admitted) {
        seat.heldBy(admitted.principal().orElseGet(() -> AddressGroups.of(from.getAddress())));
        long announced = admitted.maxBodyBytes() == HttpRoute.NO_BODY ? 0 : request.reader.bodyBytes();
        if (announced != 0 && !request.reader.hasClearFraming()) {
            refuse(400, "A body needs either a Content-Length or Transfer-Encoding: chunked.");
            return;
        } else if (announced > admitted.maxBodyBytes()) {
            send(service.routes().tooLarge(admitted.maxBodyBytes()));
            return;
        }
        long bodyBytes = announced == HttpRequestReader.UNKNOWN_LENGTH ? admitted.maxBodyBytes() : announced;
        var memory = requestMemory.reserve(seat.holder(), admitted.call(), request.reader.headBytes() + bodyBytes);
        request.releaseMemory = memory.release();
        await(admitted.call(), memory.granted(), granted -> {
            seat.hold(0);
            if (bodyBytes == 0) {
                compute(admitted);
            } else {
                beginBody(admitted);
            }
        });
    }

    private void beginBody(AdmittedCall admitted) {
        seat.begin(Phase.TRANSFERRING);
        if (request.reader.expectsContinue()) {
            HttpReplyWriter.writeContinue(channel);
        }
        readWith(() -> {
            request.isFullyRead = request.reader.readBody(input, request.body);
            if (request.body.size() > admitted.maxBodyBytes()) {
                send(service.routes().tooLarge(admitted.maxBodyBytes()));
            } else if (request.isFullyRead) {
                compute(admitted);
            }
        });
    }

    private void compute(AdmittedCall admitted) {
        reading = null;
        if (seat.begin(Phase.COMPUTING)) {
            request.isComputing = true;
            var call = admitted.call().withBody(request.body.toByteArray());
            await(call, onHandlerThread(() -> admitted.handler().apply(call)), this::send);
        }
    }

    private <T> CompletionStage<T> onHandlerThread(Supplier<CompletionStage<T>> code) {
        return CompletableFuture.supplyAsync(code, service.threads().of(seat.holder()))
                .thenCompose(stage -> stage);
    }

    /** Goes on with the next step on the event loop, unless the request has ended meanwhile. */
    private <T> void await(HttpCall call, CompletionStage<T> stage, Consumer<T> next) {
        var waiting = request;
        stage.whenCompleteAsync(
                (value, failure) -> {
                    try {
                        if (waiting.equals(request) && failure == null) {
                            next.accept(value);
                        } else if (waiting.equals(request)) {
                            send(service.routes().failure(call, failure));
                        }
                    } catch (RuntimeException | Error e) {
                        endRequest();
                        fail(e);
                    }
                },
                channel.eventLoop());
    }

    private void refuse(int status, String sentence) {
        send(service.routes().error(status, sentence));
    }

    private void send(HttpReply reply) {
        boolean isHead = request.isHead;
        boolean isLast = !seat.begin(Phase.TRANSFERRING)
                || !request.isFullyRead
                || !request.reader.keepsConnection()
                || seat.shouldYield();
        endRequest();
        if (!channel.isActive()) {
            seat.leave();
            return;
        }
        var written = HttpReplyWriter.write(channel, reply, isHead, isLast);
        seat.hold(written.isDone() ? 0 : reply.body().remaining());
        written.addListener(ended -> {
            seat.hold(0);
            seat.begin(Phase.IDLE);
            if (!ended.isSuccess()) {
                channel.close();
            } else if (isLast) {
                endOutput();
            } else {
                readWith(this::readHead);
            }
        });
    }

    /** A close with unread bytes resets the connection, and the client might lose the response. */
    private void endOutput() {
        tls().map(SslHandler::closeOutbound)
                .orElseGet(channel::newSucceededFuture)
                .addListener(sent -> channel.shutdownOutput());
        readWith(this::discardInput);
    }

    private Optional<SslHandler> tls() {
        return Optional.ofNullable(channel.pipeline().get(SslHandler.class));
    }

    private void endRequest() {
        reading = null;
        if (request != null) {
            request.releaseMemory.run();
            request = null;
        }
    }

    private void evicted(Phase phase) {
        if (phase == Phase.QUEUED && request != null) {
            send(service.routes()
                    .error(429, "Too many of your requests wait. Try again in a moment.")
                    .with("Retry-After", "1"));
        }
        channel.close();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        fail(cause);
    }

    private void fail(Throwable cause) {
        if (cause instanceof IOException || cause instanceof DecoderException) {
            NettyHttpServer.LOG.debug(
                    "The connection from {} to the {} port has ended: {}",
                    from.getAddress(),
                    service.name(),
                    cause.toString());
        } else {
            NettyHttpServer.LOG.error(
                    "The connection from {} to the {} port failed unexpectedly",
                    from.getAddress(),
                    service.name(),
                    cause);
        }
        channel.close();
    }

    /** A running handler keeps its seat and its memory, or clients that leave could start any number of them. */
    @Override
    public void channelUnregistered(ChannelHandlerContext context) {
        discardInput();
        if (request == null || !request.isComputing) {
            endRequest();
            seat.leave();
        }
    }
}
