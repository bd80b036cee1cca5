package io.barnabas.broker.network;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

import io.barnabas.broker.network.admission.LoginQueue;
import io.barnabas.broker.network.socket.GatheredRegion;
import io.barnabas.broker.network.socket.PeerSockets;
import io.barnabas.broker.request.Connection;
import io.barnabas.broker.request.FailureLog;
import io.barnabas.broker.request.HandlerRegistry;
import io.barnabas.broker.telemetry.Telemetry;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.socket.SocketChannel;

/**
 * The listening sockets of a broker or a controller, and their connections. {@link #listen} opens the ports early, so
 * that the start fails at once if one is taken. Connections wait in the backlog until {@link #serve}.
 */
public final class NetworkServer implements AutoCloseable {
    /** While a client has more bytes of unread responses than this, its next request waits. */
    private static final WriteBufferWaterMark UNSENT = new WriteBufferWaterMark(64 << 10, 128 << 10);

    private static final long CLOSE_S = 5;
    /** The configuration that names the ports. */
    private static final String LISTENERS = "listeners";

    private final RequestThreads requestThreads = new RequestThreads();
    private final IoThreads threads;
    private final NetworkSettings settings;
    private final ConnectionLimits limits;
    private final ListenerGuards guards;
    private final AtomicLong connectionIds = new AtomicLong();
    private final List<Channel> listening = new ArrayList<>();
    private final List<String> listenerNames = new ArrayList<>();
    private volatile ConnectionPipeline pipeline;
    private final ChannelGroup open;

    /** @param threads read and write the connections; closed by the caller, after this object */
    public NetworkServer(IoThreads threads, NetworkSettings settings, ConnectionLimits limits, ListenerGuards guards) {
        this.threads = threads;
        this.settings = settings;
        this.limits = limits;
        this.guards = guards;
        // With true, the group also closes connections that are accepted after it was closed.
        this.open = new DefaultChannelGroup(threads.group().next(), true);
    }

    /**
     * Opens the port of one listener.
     *
     * @param host null or empty for all interfaces
     * @param port 0 for any free port
     * @return the port
     * @throws IOException with one sentence that says which address is taken or does not belong to this machine
     */
    public int listen(String listenerName, String host, int port) throws IOException {
        var address = host == null || host.isEmpty() ? new InetSocketAddress(port) : new InetSocketAddress(host, port);
        if (address.isUnresolved()) {
            throw new IOException(ListenFailure.unresolved(LISTENERS, host));
        }
        var bound = settings.buffers()
                .applyTo(new ServerBootstrap())
                .group(threads.group())
                .channel(threads.serverChannel())
                .option(ChannelOption.SO_BACKLOG, settings.backlog())
                .option(ChannelOption.SO_REUSEADDR, true)
                .option(ChannelOption.AUTO_READ, false)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.SO_KEEPALIVE, true)
                .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, UNSENT)
                .childOption(ChannelOption.MESSAGE_SIZE_ESTIMATOR, GatheredRegion.MEMORY)
                .childOption(ChannelOption.ALLOCATOR, threads.buffers())
                .childHandler(new ChannelInitializer<SocketChannel>() {
                    @Override
                    protected void initChannel(SocketChannel channel) {
                        connect(channel, listenerName);
                    }
                })
                .bind(address)
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw new IOException(
                    ListenFailure.explain(LISTENERS, host == null ? "" : host, port, bound.cause()), bound.cause());
        }
        listening.add(bound.channel());
        listenerNames.add(listenerName);
        return ((InetSocketAddress) bound.channel().localAddress()).getPort();
    }

    /**
     * Starts to accept connections, beginning with those in the backlog.
     *
     * @param registry the APIs that the listeners answer
     */
    public void serve(HandlerRegistry registry, FailureLog failures, Telemetry telemetry) {
        pipeline = new ConnectionPipeline(
                settings,
                limits,
                guards,
                new RequestQueue(requestThreads.executor()),
                registry,
                failures,
                new RequestCounts(telemetry),
                new LoginQueue(requestThreads.ofLogins()));
        // A listener has its metrics before its first connection.
        listenerNames.forEach(pipeline.counts()::ofListener);
        listening.forEach(channel -> channel.config().setAutoRead(true));
    }

    private void connect(SocketChannel channel, String listenerName) {
        var connection = new Connection(
                connectionIds.incrementAndGet(),
                listenerName,
                channel.remoteAddress().getAddress(),
                channel.remoteAddress().getPort(),
                channel.eventLoop(),
                pipeline.registry().authorizer());
        connection.whenOfNode(() -> PeerSockets.detectSilence(channel));
        open.add(channel);
        pipeline.addTo(channel, connection);
    }

    /** A sentence if the threads for long requests or for logins hang; empty if they do not. */
    public Optional<String> stalledThreads() {
        return requestThreads.stall();
    }

    /** Closes the connections, and goes on accepting new ones. Does not block. */
    public void closeConnections() {
        open.forEach(channel -> channel.close());
    }

    /** Stops accepting and ends all connections. */
    @Override
    public void close() {
        requestThreads.close();
        for (Channel channel : listening) {
            channel.close().awaitUninterruptibly();
        }
        open.close().awaitUninterruptibly(CLOSE_S, TimeUnit.SECONDS);
    }
}
