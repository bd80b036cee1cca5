package io.barnabas.broker.network.peer;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;

import io.barnabas.broker.client.HostPort;
import io.barnabas.broker.network.IoThreads;
import io.barnabas.broker.peer.Lifelines;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.util.concurrent.GlobalEventExecutor;

/** {@link Lifelines} over sockets. */
public final class LifelineConnections implements Lifelines {
    private final IoThreads threads;
    private final PeerSettings settings;
    private final ChannelGroup open = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE, true);

    /** @param threads closed by the caller, after this object */
    public LifelineConnections(IoThreads threads, PeerSettings settings) {
        this.threads = threads;
        this.settings = settings;
    }

    @Override
    public CompletionStage<Lifeline> connect(int nodeId, HostPort address) {
        var loop = threads.group().next();
        var dialer = new Dialer(threads, loop, settings, nodeId, address, this::setUp);
        try {
            loop.execute(() -> dialer.start(HostNames.SYSTEM, null));
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedFuture(new IOException("this node is shutting down", e));
        }
        return dialer.connected.thenApply(connected -> new Connection(connected.channel()));
    }

    private void setUp(Channel channel) {
        open.add(channel);
        channel.pipeline().addLast(new ChannelInboundHandlerAdapter() {
            @Override
            public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
                context.close();
            }
        });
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
