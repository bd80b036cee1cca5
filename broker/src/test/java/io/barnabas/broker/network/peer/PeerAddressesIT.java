package io.barnabas.broker.network.peer;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.barnabas.broker.client.connection.HostPort;
import io.barnabas.broker.network.ConnectionLimits;
import io.barnabas.broker.network.IoThreads;
import io.barnabas.broker.network.socket.PeerSockets;
import io.barnabas.broker.peer.Lane;
import io.barnabas.broker.testing.RawClient;
import io.barnabas.broker.testing.TestBroker;
import io.barnabas.harness.FreePorts;
import io.barnabas.protocol.message.ApiVersionsRequest;
import io.barnabas.protocol.message.ApiVersionsResponse;
import io.barnabas.protocol.message.DescribeClusterRequest;
import io.barnabas.protocol.message.DescribeClusterResponse;
import io.netty.channel.ConnectTimeoutException;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.unix.Errors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/**
 * Checks that a connection ends up at the intended node, whatever its name stands for. Two nodes of different clusters
 * have the id 1 and the same ports, at two addresses. Only Linux has a second loopback address.
 */
@Timeout(60)
@EnabledOnOs(OS.LINUX)
class PeerAddressesIT {
    private static final long LONG_MS = 20_000;
    private static final String OURS = "127.0.0.1";
    private static final String FOREIGN = "127.0.0.2";
    private static final String NOBODY = "127.0.0.3";

    private static TestBroker ours;
    private static TestBroker foreign;
    private static String ourId;
    private static String foreignId;

    private final IoThreads threads = new IoThreads("io", 1);
    private final Map<String, CompletableFuture<String>> names = new ConcurrentHashMap<>();
    private volatile String whyUnknown = "Name or service not known";
    private PeerConnections peers;

    @BeforeAll
    static void start(@TempDir Path home) throws Exception {
        var ports = FreePorts.take(2);
        var listeners = "PLAINTEXT://HOST:" + ports.get(0) + ",CONTROLLER://HOST:" + ports.get(1);
        ours = TestBroker.start(home.resolve("a"), Map.of("listeners", listeners.replace("HOST", OURS)));
        foreign = TestBroker.start(home.resolve("b"), Map.of("listeners", listeners.replace("HOST", FOREIGN)));
        ourId = clusterIdIn(home.resolve("a"));
        foreignId = clusterIdIn(home.resolve("b"));
    }

    private static String clusterIdIn(Path directory) throws IOException {
        var properties = new Properties();
        try (var in = Files.newInputStream(directory.resolve("meta.properties"))) {
            properties.load(in);
        }
        return properties.getProperty("cluster.id");
    }

    @AfterAll
    static void stopNodes() {
        ours.close();
        foreign.close();
    }

    @AfterEach
    void stop() {
        if (peers != null) {
            peers.close();
        }
        threads.close();
    }

    private static PeerSettings settings() {
        return PeerSettings.of("test", "1.0").inCluster(ourId);
    }

    /** The host of each node is "node" and its id. */
    private void connectTo(String listener) {
        peers = new PeerConnections(
                threads,
                new ConnectionLimits(Integer.MAX_VALUE, System::nanoTime),
                settings(),
                id -> new HostPort("node" + id, ours.broker().port(listener)),
                PeerAddressLookup.SYSTEM.using(this::lookUp));
    }

    private InetAddress[] lookUp(String host) throws UnknownHostException {
        if (!names.containsKey(host)) {
            throw new UnknownHostException(host + ": " + whyUnknown);
        }
        var texts = names.get(host).join().split(" ", 0);
        var addresses = new InetAddress[texts.length];
        for (int i = 0; i < texts.length; i++) {
            addresses[i] = InetAddress.getByName(texts[i]);
        }
        return addresses;
    }

    private void name(int id, String... addresses) {
        names.put("node" + id, CompletableFuture.completedFuture(String.join(" ", addresses)));
    }

    private CompletableFuture<String> clusterOf(int id, String listener) {
        var request = new DescribeClusterRequest().endpointType((byte) (listener.equals("CONTROLLER") ? 2 : 1));
        CompletionStage<DescribeClusterResponse> sent = peers.send(id, Lane.CONTROL, request, LONG_MS);
        return sent.toCompletableFuture().thenApply(DescribeClusterResponse::clusterId);
    }

    private static Throwable failure(CompletionStage<?> stage) {
        return assertThrows(ExecutionException.class, stage.toCompletableFuture()::get)
                .getCause();
    }

    @ParameterizedTest
    @ValueSource(strings = {"PLAINTEXT", "CONTROLLER"})
    void allAddressesAreTriedUntilTheRightNodeAnswers(String listener) throws Exception {
        connectTo(listener);
        name(1, NOBODY, FOREIGN, OURS);
        assertEquals(ourId, clusterOf(1, listener).get());
    }

    @ParameterizedTest
    @ValueSource(strings = {"PLAINTEXT", "CONTROLLER"})
    void aWrongNodeGetsNoRequestAndTheNameIsLookedUpAgain(String listener) throws Exception {
        connectTo(listener);
        name(2, OURS);
        var why = failure(clusterOf(2, listener)).getMessage();
        assertTrue(why.endsWith("another node answers at this address"), why);

        why = failure(clusterOf(1, listener)).getMessage();
        assertTrue(why.endsWith("the host name cannot be resolved"), why);

        name(1, FOREIGN);
        why = failure(clusterOf(1, listener)).getMessage();
        assertTrue(why.contains("belongs to the cluster " + foreignId + ", and this node to " + ourId), why);

        name(1, OURS);
        assertEquals(ourId, clusterOf(1, listener).get());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aKnownNodeIsReachedWithoutTheNameServer(boolean isSilent) throws Exception {
        connectTo("PLAINTEXT");
        name(1, OURS);
        clusterOf(1, "PLAINTEXT").get();
        var answer = new CompletableFuture<String>();
        names.compute("node1", (host, known) -> isSilent ? answer : null);
        whyUnknown = "Temporary failure in name resolution";

        try {
            assertEquals(ourId, onAnotherLane().get().clusterId());
        } finally {
            answer.complete(OURS);
        }
    }

    /** Its old address may belong to a stranger by now, who must not get our login. */
    @Test
    void aNameThatTheServerDeniesIsForgotten() throws Exception {
        connectTo("PLAINTEXT");
        name(1, OURS);
        clusterOf(1, "PLAINTEXT").get();
        names.clear();

        var why = failure(onAnotherLane()).getMessage();
        assertTrue(why.endsWith("the host name cannot be resolved"), why);
    }

    /** With "hosts: dns myhostname", the system reports a silent name server like that. */
    @Test
    void aDenialAfterALongWaitIsNotBelieved() {
        var lookups = new ArrayDeque<Runnable>();
        var lookup = new PeerAddressLookup(lookups::add).using(this::lookUp);
        name(1, OURS);
        var first = lookup.addressesOf("node1", true).toCompletableFuture();
        lookups.remove().run();
        names.clear();

        for (int attempt = 0; attempt < 2; attempt++) {
            var found = lookup.addressesOf("node1", true).toCompletableFuture();
            assertEquals(
                    first.join().all(),
                    found.completeOnTimeout(PeerAddressLookup.FoundAddresses.NONE, LONG_MS, TimeUnit.MILLISECONDS)
                            .join()
                            .all());
            lookups.remove().run();
        }
    }

    /** The node may run at a new address, and would be fenced. */
    @Test
    void aRefusalAtARememberedAddressDoesNotShowThatTheNodeHasEnded() {
        var lookup = PeerAddressLookup.SYSTEM.using(this::lookUp);
        name(1, NOBODY);
        assertInstanceOf(ConnectException.class, failure(dial(lookup)));
        names.clear();
        whyUnknown = "Temporary failure in name resolution";

        var failure = failure(dial(lookup));

        assertEquals(IOException.class, failure.getClass());
        assertTrue(failure.getMessage().contains("the connection was refused"), failure::getMessage);
    }

    private CompletionStage<?> dial(PeerAddressLookup lookup) {
        var loop = threads.group().next();
        var address = new HostPort("node1", ours.broker().port("PLAINTEXT"));
        var dialer = new PeerDialer(threads, loop, settings(), 1, address, channel -> {});
        loop.execute(() -> dialer.start(lookup, null));
        return dialer.connected;
    }

    private CompletableFuture<DescribeClusterResponse> onAnotherLane() {
        var lane = Stream.of(Lane.values())
                .filter(other -> other != Lane.CONTROL)
                .findFirst()
                .orElseThrow();
        return peers.<DescribeClusterResponse>send(1, lane, new DescribeClusterRequest(), LONG_MS)
                .toCompletableFuture();
    }

    @Test
    void aBootstrapServerMayBeAnyNodeAndItsOtherAddressesGetTheirTurn() throws Exception {
        connectTo("CONTROLLER");
        name(-2, FOREIGN, OURS);
        assertEquals(foreignId, clusterOf(-2, "CONTROLLER").get());
        peers.tryAnotherAddress(-2, Lane.CONTROL);
        assertEquals(ourId, clusterOf(-2, "CONTROLLER").get());
        peers.tryAnotherAddress(-2, Lane.CONTROL);
        assertEquals(foreignId, clusterOf(-2, "CONTROLLER").get());
    }

    @Test
    @SuppressWarnings("FutureReturnValueIgnored") // Only the connection matters.
    void slowNamesDelayNoOtherName() throws Exception {
        connectTo("PLAINTEXT");
        var slow = new CompletableFuture<String>();
        try {
            for (int id = 2; id < 20; id++) {
                names.put("node" + id, slow);
                clusterOf(id, "PLAINTEXT");
            }
            name(1, OURS);
            assertEquals(ourId, clusterOf(1, "PLAINTEXT").get());
        } finally {
            slow.complete(NOBODY);
        }
    }

    /** As in Kafka. */
    @Test
    void aControllerDoesNotCheckWhomAClientWants() throws Exception {
        var request = new ApiVersionsRequest()
                .clientSoftwareName("client")
                .clientSoftwareVersion("1")
                .clusterId(foreignId)
                .nodeId(7);
        try (var client = new RawClient(ours.broker().port("CONTROLLER"))) {
            assertEquals(0, client.call(request, 5, ApiVersionsResponse.class).errorCode());
        }
    }

    @Test
    void aLifelineTellsARefusalFromAWrongNode() throws Exception {
        try (var lifelines = new LifelineConnections(threads, settings())) {
            assertInstanceOf(ConnectException.class, failure(lifelines.connect(1, new HostPort(NOBODY, ours.port()))));
            assertFalse(failure(lifelines.connect(2, new HostPort(OURS, ours.port()))) instanceof ConnectException);
            lifelines
                    .connect(1, new HostPort(OURS, ours.port()))
                    .toCompletableFuture()
                    .get()
                    .close();
        }
    }

    @Test
    void aRefusalIsRecognisedInAnyLanguage() {
        assumeTrue(Epoll.isAvailable());
        var ofNetty = "finishConnect(..) failed with error(%d): %s";
        assertTrue(PeerSockets.isRefusal(new ConnectException("Verbindungsaufbau abgelehnt")));
        assertTrue(PeerSockets.isRefusal(new ConnectException(String.format(
                Locale.ROOT, ofNetty, Errors.ERROR_ECONNREFUSED_NEGATIVE, "Verbindungsaufbau abgelehnt"))));
        assertFalse(PeerSockets.isRefusal(new ConnectException(
                String.format(Locale.ROOT, ofNetty, Errors.ERRNO_ECONNRESET_NEGATIVE, "Connection refused"))));
        assertFalse(PeerSockets.isRefusal(new ConnectTimeoutException("refused")));
        assertFalse(PeerSockets.isRefusal(new NoRouteToHostException("refused")));
    }

    @Test
    void theSystemClosesASilentConnectionWithinTenSeconds() throws Exception {
        assumeTrue(Epoll.isAvailable());
        var loop = threads.group().next();
        var dialer = new PeerDialer(threads, loop, settings(), 1, new HostPort(OURS, ours.port()), channel -> {});
        loop.execute(() -> dialer.start(PeerAddressLookup.SYSTEM, null));
        var socket = dialer.connected.get().channel().config();

        assertEquals(
                10,
                socket.getOption(EpollChannelOption.TCP_KEEPIDLE)
                        + socket.getOption(EpollChannelOption.TCP_KEEPCNT)
                                * socket.getOption(EpollChannelOption.TCP_KEEPINTVL));
        assertEquals(10_000, socket.getOption(EpollChannelOption.TCP_USER_TIMEOUT));
        assertTrue(socket.getOption(EpollChannelOption.SO_KEEPALIVE));
    }
}
