package io.barnabas.broker.network.peer;

import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.barnabas.broker.client.connection.HostPort;
import io.barnabas.broker.config.SecurityProtocol;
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
    /** Half of the time that a broker allows for a login. */
    private static final long WITHOUT_LOGIN_MS = 5_000;

    private final IoThreads threads;
    private final PeerSettings settings;
    private final PeerSecurity toBrokers;
    private final Map<SecurityProtocol, Optional<PeerSecurity>> asGuest = new ConcurrentHashMap<>();
    private final Set<Integer> refusingBrokers = ConcurrentHashMap.newKeySet();
    private final ChannelGroup open = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE, true);

    /** For a node that has no credentials for the listeners of brokers. */
    public LifelineConnections(IoThreads threads, PeerSettings settings) {
        this(threads, settings, PeerSecurity.NONE);
    }

    /**
     * Opens no connection yet.
     *
     * @param threads closed by the caller, after this object
     * @param settings for the controller listener
     * @param toBrokers for the inter-broker listener
     */
    public LifelineConnections(IoThreads threads, PeerSettings settings, PeerSecurity toBrokers) {
        this.threads = threads;
        this.settings = settings;
        this.toBrokers = toBrokers;
    }

    @Override
    public CompletionStage<Lifeline> connect(int nodeId, HostPort address) {
        return connect(nodeId, address, settings);
    }

    @Override
    public Optional<Connector> toBrokers(String listener, short securityProtocol) {
        return Stream.of(SecurityProtocol.values())
                .filter(protocol -> protocol.id() == securityProtocol)
                .findFirst()
                .flatMap(protocol -> toBrokers.isFor(listener, protocol)
                        ? Optional.of(toBrokers)
                        : asGuest.computeIfAbsent(protocol, settings.security()::asGuestOf))
                .map(this::connectorOf);
    }

    private Connector connectorOf(PeerSecurity security) {
        Connector direct = (nodeId, address) -> connect(nodeId, address, settings.securedBy(security));
        return security.isGuest() ? new GuestConnector(direct, refusingBrokers) : direct;
    }

    private CompletionStage<Lifeline> connect(int nodeId, HostPort address, PeerSettings chosen) {
        var loop = threads.group().next();
        var dialer = new PeerDialer(threads, loop, chosen, nodeId, address, this::setUp);
        try {
            loop.execute(() -> dialer.start(PeerAddressLookup.SYSTEM, null));
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedFuture(new IOException("this node is shutting down", e));
        }
        return dialer.connected.thenApply(connected -> {
            if (chosen.security().isGuest() && chosen.security().protocol().usesSasl()) {
                leaveInTime(connected.channel());
            }
            return new Connection(connected.channel());
        });
    }

    /** The broker would count the connection as one that it had to drop before the login. The watch opens the next. */
    @SuppressWarnings("FutureReturnValueIgnored") // Nothing waits for the close.
    private static void leaveInTime(Channel channel) {
        var leaving = channel.eventLoop().schedule(() -> channel.close(), WITHOUT_LOGIN_MS, TimeUnit.MILLISECONDS);
        channel.closeFuture().addListener(closed -> leaving.cancel(false));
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
