package io.barnabas.broker.network;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

import io.barnabas.broker.config.HostPort;
import io.barnabas.broker.peer.Lifelines;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.util.concurrent.GlobalEventExecutor;

/** {@link Lifelines} over sockets. */
public final class LifelineConnections implements Lifelines {
    private static final int CONNECT_TIMEOUT_MS = 1_000;

    private final IoThreads threads;
    private final Executor resolvers;
    private final ChannelGroup open = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE, true);

    /**
     * @param threads closed by the caller, after this object
     * @param resolvers looks up host names, which may take long
     */
    public LifelineConnections(IoThreads threads, Executor resolvers) {
        this.threads = threads;
        this.resolvers = resolvers;
    }

    @Override
    public CompletionStage<Lifeline> connect(HostPort address) {
        var line = new CompletableFuture<Lifeline>();
        try {
            resolvers.execute(() -> connect(new InetSocketAddress(address.host(), address.port()), line));
        } catch (RejectedExecutionException e) {
            line.completeExceptionally(new IOException("this node is shutting down", e));
        }
        return line;
    }

    private void connect(InetSocketAddress address, CompletableFuture<Lifeline> line) {
        if (address.isUnresolved()) {
            line.completeExceptionally(new IOException("the host name cannot be resolved"));
            return;
        }
        try {
            new Bootstrap()
                    .group(threads.group())
                    .channel(threads.clientChannel())
                    .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_TIMEOUT_MS)
                    .option(ChannelOption.SO_KEEPALIVE, true)
                    .handler(new ChannelInboundHandlerAdapter())
                    .connect(address)
                    .addListener((ChannelFuture done) -> {
                        if (done.isSuccess()) {
                            open.add(done.channel());
                            line.complete(new Connection(done.channel()));
                        } else {
                            line.completeExceptionally(
                                    PeerSockets.isRefusal(done.cause())
                                            ? new ConnectException(done.cause().getMessage())
                                            : new IOException(done.cause()));
                        }
                    });
        } catch (RejectedExecutionException | IllegalStateException e) {
            line.completeExceptionally(new IOException("this node is shutting down", e));
        }
    }

    @Override
    public void close() {
        open.close();
    }

    private record Connection(Channel channel) implements Lifeline {
        @Override
        public CompletionStage<Void> ended() {
            var ended = new CompletableFuture<Void>();
            channel.closeFuture().addListener(closed -> ended.complete(null));
            return ended;
        }

        @Override
        public void close() {
            channel.close();
        }
    }
}
