package io.barnabas.broker.network.peer;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

import io.barnabas.broker.client.connection.ClientFileAdvice;
import io.barnabas.broker.client.connection.ConnectionHandshake;
import io.barnabas.broker.client.connection.FetchTopicNames;
import io.barnabas.broker.client.connection.HostPort;
import io.barnabas.broker.client.security.RefusalException;
import io.barnabas.broker.network.ConnectionLimits;
import io.barnabas.broker.network.Frame;
import io.barnabas.broker.network.FrameDecoder;
import io.barnabas.broker.network.FrameEncoder;
import io.barnabas.broker.network.FrameReads;
import io.barnabas.broker.network.IdleCloser;
import io.barnabas.broker.network.IoThreads;
import io.barnabas.broker.peer.Lane;
import io.barnabas.broker.peer.PeerException;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.pacing.ExponentialBackoff;
import io.barnabas.protocol.wire.ApiMessage;
import io.barnabas.protocol.wire.MalformedMessageException;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connection to one node for one {@link Lane}. It is opened when a request needs it ({@link PeerDialer}).
 * If it breaks, the requests without a response fail, and those that were not sent yet wait for the next
 * connection. If no connection can be opened, they fail, too, and the next attempt waits a while. Before a SASL
 * session ends, requests wait until those under way are answered and the connection has logged in again.
 *
 * <p>One I/O thread uses all fields and runs all connections of this object.
 */
final class PeerConnection {
    private static final Logger LOG = LoggerFactory.getLogger(PeerConnection.class);
    private static final int MAX_WAITING = 10_000;
    private static final int MAX_REPORTED = 5;
    private static final ExponentialBackoff BACKOFF = new ExponentialBackoff(50, 1_000);
    /** After so many connections that the node closed at their first request, the next one asks for the reason. */
    private static final int SUSPICIOUS_CLOSES = 3;

    private final int nodeId;
    private final Lane lane;
    private final IoThreads threads;
    private final ConnectionLimits limits;
    private final PeerCredentials credentials;
    private final Supplier<HostPort> addresses;
    private final PeerAddressLookup names;
    private final EventLoop loop;

    private final ArrayDeque<PeerCall> waiting = new ArrayDeque<>();
    private final ArrayDeque<PeerCall> sent = new ArrayDeque<>();
    /** With the security of the latest attempt to connect. */
    private volatile PeerSettings settings;
    /** Null while there is no connection. */
    private Link link;

    /** The attempt to connect; null if there is none. */
    private PeerDialer dialer;
    /** The address of the last connection that was given up; null if there is none. */
    private InetAddress shunned;

    private boolean connecting;
    private boolean closed;
    private HostPort address;
    private int correlationId;
    private long sentBytes;
    private int lastCopiedBytes;
    private int failedAttempts;
    private int unansweredLinks;
    /** The reasons why the node cannot be reached. Each is logged only once, until the node can be reached again. */
    private final Set<String> reported = new HashSet<>();

    private long nextAttemptNanos;
    private long nextCheckNanos = Long.MAX_VALUE;

    PeerConnection(
            int nodeId,
            Lane lane,
            IoThreads threads,
            EventLoop loop,
            ConnectionLimits limits,
            PeerSettings settings,
            PeerCredentials credentials,
            Supplier<HostPort> addresses,
            PeerAddressLookup names) {
        this.nodeId = nodeId;
        this.lane = lane;
        this.threads = threads;
        this.limits = limits;
        this.nextAttemptNanos = nowNanos();
        this.settings = settings;
        this.credentials = credentials;
        this.addresses = addresses;
        this.names = names;
        this.loop = loop;
    }

    private long nowNanos() {
        return limits.nanoTime().getAsLong();
    }

    /**
     * Any thread.
     *
     * @param use see {@link PeerCall#use}
     */
    CompletableFuture<ApiMessage> send(
            ApiMessage request, long timeoutMs, Function<ApiMessage, CompletionStage<Void>> use) {
        var call = new PeerCall(request, timeoutMs, nowNanos() + TimeUnit.MILLISECONDS.toNanos(timeoutMs), use);
        try {
            loop.execute(() -> accept(call));
        } catch (RejectedExecutionException e) {
            fail(call, "this node is shutting down", false);
        }
        return call.answer;
    }

    private void accept(PeerCall call) {
        if (closed) {
            fail(call, "this node is shutting down", false);
        } else if (waiting.size() >= MAX_WAITING) {
            fail(call, MAX_WAITING + " requests are waiting already", false);
        } else {
            waiting.add(call);
            checkAt(call.deadlineNanos);
            resume();
        }
    }

    /** Sends the waiting requests, or opens a connection for them. */
    private void resume() {
        if (waiting.isEmpty() || connecting) {
            return;
        }
        if (link == null) {
            connecting = true;
            long delayNanos = Math.max(0, nextAttemptNanos - nowNanos());
            loop.schedule(this::connect, delayNanos, TimeUnit.NANOSECONDS);
        } else if (link.whyBroken == null && link.hasSession()) {
            sendWaiting();
        }
    }

    private void sendWaiting() {
        while (!waiting.isEmpty()
                && (sent.isEmpty() || sentBytes < settings.maxInFlightBytes())
                && link.context.channel().isWritable()) {
            var call = waiting.poll();
            short version = link.versionOf(call);
            if (version == ConnectionHandshake.NO_VERSION) {
                fail(call, "it offers no version of this API that this node knows", false);
            } else {
                write(call, version);
            }
        }
    }

    private void write(PeerCall call, short version) {
        call.version = version;
        call.correlationId = correlationId++ & Integer.MAX_VALUE;
        try {
            var encoded = FrameEncoder.request(
                    call.api, version, call.correlationId, settings.clientId(), call.request, lastCopiedBytes);
            lastCopiedBytes = encoded.copiedBytes();
            call.sizeBytes = encoded.sizeBytes();
            FrameEncoder.write(link.context, encoded);
        } catch (RuntimeException e) {
            fail(call, "it cannot be encoded: " + e.getMessage(), false);
            return;
        }
        sent.add(call);
        sentBytes += call.sizeBytes;
        link.flushSoon();
    }

    // ---- connecting

    private void connect() {
        address = addresses.get();
        if (closed || address == null) {
            connecting = false;
            failAll(waiting, closed ? "this node is shutting down" : "its address is unknown", false);
            return;
        }
        credentials.toConnect().whenCompleteAsync(this::dial, loop);
    }

    private void dial(PeerSecurity security, Throwable lack) {
        if (closed || lack != null) {
            connecting = false;
            unreachable(closed ? "this node is shutting down" : withoutFullStop(lack.getMessage()));
            return;
        }
        settings = settings.securedBy(security);
        dialer = new PeerDialer(threads, loop, settings, nodeId, address, this::setUp);
        dialer.connected.whenComplete((connected, failure) -> {
            dialer = null;
            connecting = false;
            if (failure == null) {
                begin(connected);
            } else if (failure instanceof RefusalException refusal && security.isClient()) {
                unreachable(withoutFullStop(refusal.getMessage() + ". " + ClientFileAdvice.after(refusal.kind())));
            } else if (failure instanceof RefusalException) {
                backOff();
                failAll(waiting, failure.getMessage(), false);
            } else {
                unreachable(failure.getMessage());
            }
        });
        if (unansweredLinks >= SUSPICIOUS_CLOSES) {
            dialer.askForLogin();
        }
        dialer.start(names, shunned);
    }

    private static String withoutFullStop(String sentence) {
        return sentence.endsWith(".") ? sentence.substring(0, sentence.length() - 1) : sentence;
    }

    private void setUp(Channel channel) {
        var next = new Link();
        // The records of a source wait for replication like those of producers, so they must not hold its memory.
        var memory = settings.security().isClient() ? limits.memory() : limits.peerMemory();
        var frames = new FrameDecoder(settings.maxResponseBytes(), memory, () -> true, next);
        boolean encrypts = settings.security().protocol().usesTls();
        var reads = encrypts ? FrameReads.ofCiphertext(() -> false) : FrameReads.ofResponses(frames);
        channel.config().setRecvByteBufAllocator(reads);
        channel.pipeline().addLast(new IdleCloser(settings.maxIdleMs(), limits.nanoTime()), frames, next);
    }

    private void begin(PeerDialer.Connected connected) {
        var next = connected.channel().pipeline().get(Link.class);
        if (next == null || !connected.channel().isActive()) {
            unreachable("it closed the connection");
            return;
        }
        link = next;
        link.handshake = connected.handshake();
        link.address = address;
        link.remote = ((InetSocketAddress) connected.channel().remoteAddress()).getAddress();
        failedAttempts = 0;
        reported.clear();
        resume();
    }

    /** Any thread. Closes the connection; the next one prefers the other addresses of the host. */
    void tryAnotherAddress() {
        try {
            loop.execute(() -> {
                if (link != null) {
                    link.shun("this node tries another address");
                }
            });
        } catch (RejectedExecutionException e) {
            LOG.debug("This node is shutting down", e);
        }
    }

    private void unreachable(String why) {
        if (!closed && reported.size() < MAX_REPORTED && reported.add(why)) {
            LOG.warn("Connection to {} could not be established. Node may not be available: {}", this, why);
        }
        backOff();
        failAll(waiting, why, false);
    }

    private void backOff() {
        long backoffMs = BACKOFF.pauseMs(failedAttempts);
        failedAttempts++;
        // The delay varies, so that nodes that lost the same peer do not all reconnect at the same moment. The clock is
        // random enough for this.
        long percent = 80 + Math.floorMod(nowNanos(), 41);
        nextAttemptNanos = nowNanos() + TimeUnit.MILLISECONDS.toNanos(backoffMs * percent / 100);
    }

    // ---- timeouts

    private void checkAt(long deadlineNanos) {
        if (nextCheckNanos == Long.MAX_VALUE || deadlineNanos - nextCheckNanos < 0) {
            nextCheckNanos = deadlineNanos;
            loop.schedule(() -> check(deadlineNanos), deadlineNanos - nowNanos(), TimeUnit.NANOSECONDS);
        }
    }

    private void check(long dueNanos) {
        if (dueNanos != nextCheckNanos) {
            return;
        }
        nextCheckNanos = Long.MAX_VALUE;
        long nowNanos = nowNanos();
        var late = new ArrayDeque<PeerCall>();
        waiting.removeIf(call -> call.deadlineNanos - nowNanos <= 0 && late.add(call));
        if (!late.isEmpty()) {
            var why = whyWaiting();
            if (link != null && link.login != null) {
                link.login.fail(why);
            }
            if (dialer != null && dialer.isWorthSkipping()) {
                dialer.skip(why);
            }
            failAll(late, why + " within " + late.peek().timeoutMs + " ms", false);
        }
        waiting.forEach(call -> checkAt(call.deadlineNanos));
        for (var call : sent) {
            if (call.deadlineNanos - nowNanos <= 0) {
                link.shun("no response to " + call.api.title() + " within " + call.timeoutMs + " ms");
                return;
            }
            checkAt(call.deadlineNanos);
        }
    }

    private String whyWaiting() {
        if (link != null) {
            return link.login != null ? link.login.whatIsMissing() : "it did not answer the requests before this one";
        }
        return dialer != null ? dialer.whatIsMissing() : "it did not accept a connection";
    }

    // ---- failures

    private void failAll(ArrayDeque<PeerCall> calls, String why, boolean mayHaveArrived) {
        // The caller may send another request when a call fails, so iterate over a copy.
        List<PeerCall> failed = new ArrayList<>(calls);
        calls.clear();
        failed.forEach(call -> fail(call, why, mayHaveArrived));
    }

    private void fail(PeerCall call, String why, boolean mayHaveArrived) {
        call.answer.completeExceptionally(
                new PeerException(call.api.title() + " to " + this + " failed: " + why, mayHaveArrived));
    }

    /** Any thread. The stage completes when the connection is closed. */
    CompletableFuture<Void> close() {
        var done = new CompletableFuture<Void>();
        try {
            loop.execute(() -> {
                closed = true;
                if (dialer != null) {
                    dialer.cancel("this node is shutting down");
                }
                var open = link == null ? null : link.context.channel();
                if (open == null) {
                    done.complete(null);
                } else {
                    open.closeFuture().addListener(end -> done.complete(null));
                    link.broken("this node is shutting down");
                }
                failAll(waiting, "this node is shutting down", false);
            });
        } catch (RejectedExecutionException e) {
            done.complete(null);
        }
        return done;
    }

    @Override
    public String toString() {
        var known = address;
        var where = known == null ? "" : " (" + known + ")";
        if (settings.security().isClient()) {
            return (nodeId < 0 ? "the source" : "broker " + nodeId + " of the source") + where;
        }
        return "node " + nodeId + where;
    }

    /** One TCP connection: matches its responses with the requests. */
    private final class Link extends ChannelInboundHandlerAdapter implements FrameDecoder.Closings {
        private ChannelHandlerContext context;
        private final Map<ApiKey, Short> versions = new EnumMap<>(ApiKey.class);
        private final Runnable flush = this::flush;
        private ConnectionHandshake handshake;
        /** The login that renews the session; null while none is under way. */
        private PeerHandshake login;

        private HostPort address;
        private boolean wasAnswered;
        private boolean wasRefused;
        private InetAddress remote;
        private String whyBroken;
        private boolean flushPosted;

        @Override
        public void handlerAdded(ChannelHandlerContext context) {
            this.context = context;
        }

        private short versionOf(PeerCall call) {
            short version = versions.computeIfAbsent(call.api, handshake::versionOf);
            return settings.security().isClient() ? FetchTopicNames.versionFor(call.request, version) : version;
        }

        /** Whether requests may be sent. If the session is too old for that, it is renewed as soon as possible. */
        private boolean hasSession() {
            if (login != null) {
                return false;
            }
            boolean isDue = handshake.isLoginDue(loop.ticker().nanoTime());
            if (isDue && sent.isEmpty()) {
                logInAgain();
            }
            return !isDue;
        }

        /** If this fails, the waiting requests get a new connection, which also reports a refusal. */
        @SuppressWarnings("FutureReturnValueIgnored") // The callback handles failures.
        private void logInAgain() {
            login = PeerHandshake.again(handshake, address, settings);
            login.ready.whenComplete((renewed, failure) -> {
                login = null;
                if (failure == null) {
                    // A session that is too short to use would otherwise be renewed for ever.
                    sendWaiting();
                } else {
                    broken(failure.getMessage());
                }
            });
            var pipeline = context.pipeline();
            pipeline.addBefore(pipeline.context(IdleCloser.class).name(), null, login);
        }

        private void flushSoon() {
            if (!flushPosted) {
                flushPosted = true;
                loop.execute(flush);
            }
        }

        private void flush() {
            flushPosted = false;
            context.flush();
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            var frame = (Frame) message;
            var call = sent.peek();
            if (link != this || whyBroken != null || call == null) {
                frame.release();
                broken("it sent a response without a request");
                return;
            }
            ApiMessage response;
            try {
                response = call.decode(
                        call.use == null ? copy(frame) : frame.bytes().nioBuffer());
            } catch (MalformedMessageException e) {
                frame.release();
                broken(PeerCall.whyMalformed(call.api, call.version, e));
                return;
            }
            sent.poll();
            sentBytes -= call.sizeBytes;
            wasAnswered = true;
            boolean isRefusal = !settings.security().isClient() && call.refusesThisNode(response);
            if (isRefusal) {
                settings.security().refusals().ofRequest(address);
            }
            if (isRefusal && call.isForController()) {
                // The pause spares the other node's audit log, and the next connection may have another certificate.
                frame.release();
                wasRefused = true;
                broken("this node lacks CLUSTER_ACTION");
                fail(call, "this node lacks CLUSTER_ACTION", false);
            } else if (call.use != null) {
                lend(frame, response, call);
            } else {
                frame.release();
                call.answer.complete(response);
            }
            resume();
        }

        private static ByteBuffer copy(Frame frame) {
            var bytes = new byte[frame.sizeBytes()];
            frame.bytes().getBytes(frame.bytes().readerIndex(), bytes);
            return ByteBuffer.wrap(bytes);
        }

        private static void lend(Frame frame, ApiMessage response, PeerCall call) {
            CompletableFuture.completedStage(response).thenCompose(call.use).whenComplete((used, failure) -> {
                frame.release();
                if (failure == null) {
                    call.answer.complete(null);
                } else {
                    call.answer.completeExceptionally(failure);
                }
            });
        }

        @Override
        public void closing(SocketAddress from, String why) {
            broken(why);
        }

        @Override
        public String explainSize(int sizeBytes, int maxBytes) {
            return "it sent a response of " + sizeBytes + " bytes, which is not between 0 and " + maxBytes;
        }

        private void shun(String why) {
            shunned = remote;
            broken(why);
        }

        /** Closes the connection. The requests without a response fail. */
        private void broken(String why) {
            if (whyBroken == null) {
                whyBroken = why;
                context.close();
            }
        }

        @Override
        public void channelWritabilityChanged(ChannelHandlerContext context) {
            resume();
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            broken("the connection broke: " + cause.getMessage());
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            if (link != this) {
                return;
            }
            link = null;
            sentBytes = 0;
            String why = whyBroken == null ? "it closed the connection" : whyBroken;
            LOG.debug("The connection to {} for {} is closed: {}", PeerConnection.this, lane, why);
            unansweredLinks = wasAnswered || whyBroken != null ? 0 : unansweredLinks + 1;
            backOff();
            if (wasRefused) {
                nextAttemptNanos = nowNanos() + TimeUnit.MILLISECONDS.toNanos(BACKOFF.longestMs());
            }
            failAll(sent, why, true);
            resume();
        }
    }
}
