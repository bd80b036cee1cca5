package io.barnabas.broker.network;

import java.net.InetAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

import io.barnabas.broker.network.admission.LoginQueue;
import io.barnabas.broker.request.Access;
import io.barnabas.broker.request.Authorizer;
import io.barnabas.broker.request.ClientPrincipal;
import io.barnabas.broker.request.Connection;
import io.barnabas.broker.request.Cost;
import io.barnabas.broker.request.Declaration;
import io.barnabas.broker.request.FailureLog;
import io.barnabas.broker.request.Handler;
import io.barnabas.broker.request.HandlerRegistry;
import io.barnabas.broker.request.Ordering;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.broker.telemetry.Telemetry;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.DeleteGroupsRequest;
import io.barnabas.protocol.message.DeleteGroupsResponse;
import io.barnabas.protocol.message.HeartbeatRequest;
import io.barnabas.protocol.message.HeartbeatResponse;
import io.barnabas.protocol.wire.ApiMessage;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static io.barnabas.broker.network.GuardedListener.framed;
import static io.barnabas.broker.network.GuardedListener.joined;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Whatever one user takes of the network's memory and threads, another user is served. */
class UserSharesTest {
    private static final String WAITS = "waits";

    private final AtomicLong nanos = new AtomicLong();
    private final ConnectionLimits limits =
            new ConnectionLimits(Integer.MAX_VALUE, 1 << 20, 16 << 20, nanos::incrementAndGet);
    private final Queue<Runnable> requestThreads = new ArrayDeque<>();
    private final List<String> handled = new ArrayList<>();
    private final List<EmbeddedChannel> channels = new ArrayList<>();
    private final ConnectionPipeline pipeline = new ConnectionPipeline(
            NetworkSettings.DEFAULTS,
            limits,
            ListenerGuards.NONE,
            new RequestQueue(requestThreads::add),
            new HandlerRegistry(
                    List.of(
                            new Answering(ApiKey.HEARTBEAT, Cost.PER_BYTE, new HeartbeatResponse()),
                            new Answering(ApiKey.DELETE_GROUPS, Cost.HIGH, new DeleteGroupsResponse())),
                    Authorizer.ALLOW_ALL),
            new FailureLog(),
            new RequestCounts(new Telemetry()),
            new LoginQueue(Runnable::run));

    @AfterEach
    void allIsGivenBack() {
        channels.forEach(EmbeddedChannel::finishAndReleaseAll);
        assertEquals(0, limits.ofClients().messages().usedBytes());
        assertEquals(0, limits.memory().reserve().used());
        assertFalse(limits.memory().unread().isFull());
    }

    @Test
    @Tag("slow")
    void waitingRequestsMakeRoom() {
        var waiting = heartbeat(WAITS, 30_000);
        while (send(connect("greedy"), waiting).isOpen()) {
            assertTrue(channels.size() < 50_000);
        }
        long open = openChannels();
        assertTrue(hasAnswer(send(connect("other"), heartbeat("other", 30_000))));
        assertEquals(open, openChannels(), "One request has made room");
    }

    @Test
    void framesThatNeverEndDoNotStopAnotherUser() {
        var request = heartbeat("g", 30_000);
        var beginning = Arrays.copyOf(request, 100);
        var rest = Arrays.copyOfRange(request, 100, request.length);
        while (!limits.memory().isScarce()) {
            send(connect("greedy"), beginning);
        }
        assertFalse(hasAnswer(send(send(connect("greedy"), beginning), rest)));
        var other = connect("other");
        for (int i = 0; i < 100; i++) {
            assertTrue(hasAnswer(send(send(other, beginning), rest)));
        }
    }

    @Test
    void requestsBehindAWaitingOneLeadToSmallReads() {
        var other = connect("other").pipeline().get(FrameDecoder.class);
        assertFalse(other.readsLittle());
        for (int i = 0; i < 20; i++) {
            send(connect("greedy"), joined(heartbeat(WAITS, 0), heartbeat("g", 30_000)));
        }
        assertTrue(other.readsLittle());
    }

    /** At the end of the input, epoll reads all that the socket has, however little the decoder asks for. */
    @Test
    void halfClosedConnectionsKeepNoRequestsBeyondTheLimit() {
        var behind = heartbeat("g", 30_000);
        for (int i = 0; i < 20; i++) {
            var channel = send(connect("greedy"), joined(heartbeat(WAITS, 0), behind, behind));
            channel.pipeline().fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
            channel.runPendingTasks();
            assertFalse(limits.memory().unread().isFull());
        }
        assertTrue(channels.get(0).isOpen());
    }

    @Test
    void usersTakeTurnsAtTheRequestThreads() {
        Stream.of("greedy", "greedy", "greedy", "other").forEach(user -> send(connect(user), costly()));
        requestThreads.forEach(Runnable::run);
        assertEquals(List.of("greedy", "other", "greedy", "greedy"), handled);
    }

    @Test
    void onlyAFewRequestsOutliveTheirConnections() {
        for (int i = 0; i < 100; i++) {
            send(connect("greedy"), costly()).finishAndReleaseAll();
        }
        requestThreads.forEach(Runnable::run);
        assertEquals(RequestQueue.MAX_WAITING_WITHOUT_CLIENT, handled.size());
    }

    @Test
    void theUserWithMostUnreadResponsesLosesConnections() {
        var slow = leaveUnread("other", 100_000);
        for (int i = 0; i < 100; i++) {
            leaveUnread("greedy", 100_000);
            channels.forEach(EmbeddedChannel::runPendingTasks);
        }
        assertTrue(slow.isOpen());
        assertTrue(openChannels() * 100_000 <= limits.ofClients().unsent().mostBytes());
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The write never ends.
    private EmbeddedChannel leaveUnread(String user, int bytes) {
        var channel = new EmbeddedChannel() {
            @Override
            protected void doWrite(ChannelOutboundBuffer unsent) {
                // The client reads nothing.
            }
        };
        channels.add(channel);
        var account = limits.ofClients().unsent().of(channel, connectionOf(user));
        channel.writeAndFlush(Unpooled.wrappedBuffer(new byte[bytes]));
        account.queued(bytes);
        account.flushed();
        return channel;
    }

    private long openChannels() {
        return channels.stream().filter(EmbeddedChannel::isOpen).count();
    }

    private static byte[] heartbeat(String groupId, int moreBytes) {
        return framed(new HeartbeatRequest().groupId(groupId).memberId("m".repeat(moreBytes)), 0);
    }

    private static byte[] costly() {
        return framed(new DeleteGroupsRequest(), 0);
    }

    private static Connection connectionOf(String user) {
        var connection = new Connection(1, "L", InetAddress.getLoopbackAddress(), Runnable::run, Authorizer.ALLOW_ALL);
        connection.authenticatedAs(ClientPrincipal.user(user, ClientPrincipal.Proof.CREDENTIALS));
        return connection;
    }

    private EmbeddedChannel connect(String user) {
        var channel = new EmbeddedChannel();
        channels.add(channel);
        channel.freezeTime();
        pipeline.addTo(channel, connectionOf(user));
        channel.pipeline().fireChannelActive();
        return channel;
    }

    private static EmbeddedChannel send(EmbeddedChannel channel, byte[] bytes) {
        channel.writeInbound(Unpooled.wrappedBuffer(bytes));
        return channel;
    }

    private static boolean hasAnswer(EmbeddedChannel channel) {
        channel.runPendingTasks();
        return channel.releaseOutbound();
    }

    private final class Answering implements Handler<ApiMessage> {
        private final ApiKey api;
        private final Cost cost;
        private final ApiMessage response;

        Answering(ApiKey api, Cost cost, ApiMessage response) {
            this.api = api;
            this.cost = cost;
            this.response = response;
        }

        @Override
        public ApiKey api() {
            return api;
        }

        @Override
        public Declaration declaration() {
            return new Declaration(Access.FOR_ALL, cost, Ordering.ONE_AT_A_TIME);
        }

        @Override
        public CompletionStage<ApiMessage> handle(RequestContext context, ApiMessage request) {
            handled.add(context.principal().name());
            boolean waits = request instanceof HeartbeatRequest heartbeat
                    && heartbeat.groupId().equals(WAITS);
            return waits ? new CompletableFuture<>() : CompletableFuture.completedFuture(response);
        }
    }
}
