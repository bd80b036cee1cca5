package io.barnabas.broker.client;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

import io.barnabas.broker.client.connection.ClientClock;
import io.barnabas.broker.client.connection.ClientNetwork;
import io.barnabas.broker.client.connection.ClusterCheck;
import io.barnabas.broker.client.connection.HostPort;
import io.barnabas.broker.client.connection.NodeConnections;
import io.barnabas.broker.client.connection.WaitDeadline;
import io.barnabas.broker.client.security.ClientSecurity;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.ApiVersionsResponse;
import io.barnabas.protocol.message.DescribeClusterRequest;
import io.barnabas.protocol.message.DescribeClusterResponse;
import io.barnabas.protocol.message.FindCoordinatorRequest;
import io.barnabas.protocol.message.FindCoordinatorResponse;
import io.barnabas.protocol.message.MetadataRequest;
import io.barnabas.protocol.message.MetadataResponse;
import io.barnabas.protocol.message.MetadataResponse.MetadataResponseBroker;
import io.barnabas.protocol.wire.ApiMessage;

/**
 * The client of commands and of the web page. They use its typed calls, such as those of {@link #partitions} and
 * {@link #groups}, and build no requests. It repeats a request after a temporary error, for example while a coordinator
 * is still loading, and after a lost connection.
 *
 * <p>All methods throw {@link ApiException} with a sentence for the user if there is no response. The caller must check
 * the error codes inside a response.
 */
public final class Client implements AutoCloseable {
    /** The time that brokers get to handle a request. */
    public static final int REQUEST_TIMEOUT_MS = 30_000;
    /** A client waits this much longer than the timeout in a request, to get the broker's own answer to it. */
    public static final int RESPONSE_MARGIN_MS = 10_000;

    private static final int METADATA_WITH_RIGHTS = 8;
    /** The check of the other bootstrap addresses waits for at most the response timeout divided by this. */
    private static final int COMPARING_PART = 4;

    private static final byte BROKERS = 1;
    private static final byte CONTROLLERS = 2;

    /**
     * The time limits of a client.
     *
     * @param connectMs how long to retry while no broker answers. With 0, it does not wait for a controller either
     * @param retryMs how long to retry after temporary errors
     * @param responseMs how long a node may be silent before the connection is closed
     * @param callMs after this time a call ends, even in the middle of an attempt
     */
    public record Limits(int connectMs, int retryMs, int responseMs, int callMs) {
        /** Limits with which a call retries everything for this long, and then ends. */
        public static Limits within(int ms) {
            return new Limits(ms, ms, ms, ms);
        }

        /** Limits with which a call waits longer for a response than the timeout in any request. */
        public static Limits patient(int connectMs, int retryMs) {
            return new Limits(connectMs, retryMs, REQUEST_TIMEOUT_MS + RESPONSE_MARGIN_MS, Integer.MAX_VALUE);
        }

        /** Limits with which a call makes one attempt. */
        public static Limits once(int responseMs) {
            return new Limits(0, 0, responseMs, responseMs);
        }
    }

    private final ClientPlatform platform;
    private final ClusterChannel channel;
    private final RetryPolicy patience;
    private final Map<String, Integer> coordinators = new HashMap<>();
    private ClientClock clock;
    private Consumer<MetadataResponse> metadataCheck = response -> {};
    private Optional<String> user = Optional.empty();
    private boolean talksToControllers;

    /** A client that waits longer for a response than the timeout in any request. */
    public Client(List<HostPort> bootstrap, String clientId, int connectMs, int retryMs) {
        this(bootstrap, clientId, Limits.patient(connectMs, retryMs));
    }

    /** A client that lets each attempt run to its end. */
    public Client(List<HostPort> bootstrap, String clientId, int connectMs, int retryMs, int responseMs) {
        this(bootstrap, clientId, new Limits(connectMs, retryMs, responseMs, Integer.MAX_VALUE));
    }

    /** A client for PLAINTEXT listeners. */
    public Client(List<HostPort> bootstrap, String clientId, Limits limits) {
        this(bootstrap, clientId, limits, ClientSecurity.NONE);
    }

    /**
     * Connects when it is first used. If a node refuses its certificate or its login, a call fails at once.
     *
     * @param bootstrap the nodes to contact first; one of them must respond
     * @param security closed by the caller, after this client
     */
    public Client(List<HostPort> bootstrap, String clientId, Limits limits, ClientSecurity security) {
        this(bootstrap, clientId, limits, security, ClientPlatform.SYSTEM);
    }

    Client(List<HostPort> bootstrap, String clientId, Limits limits, ClientSecurity security, ClientPlatform platform) {
        this.platform = platform;
        clock = platform.clock(() -> patience().isOver(), ms -> network().poll(ms));
        var network = new ClientNetwork(platform.links(clock), clock, clientId, limits.responseMs(), security);
        patience = new RetryPolicy(clock, limits);
        channel = new SocketClusterChannel(network, new NodeConnections(network, bootstrap), patience, this::name);
    }

    /** A client with another network and another time. It serves all but {@code TopicWriter} and {@code PartitionReader}. */
    public Client(ClusterChannel channel, ClientClock clock, Limits limits) {
        platform = ClientPlatform.SYSTEM;
        this.channel = channel;
        this.clock = clock;
        patience = new RetryPolicy(clock, limits);
    }

    /** Each of these objects looks the leaders up anew. */
    public PartitionAdmin partitions() {
        return new PartitionAdmin(this, new Topics(this));
    }

    /** Each of these objects looks the coordinators up anew. */
    public GroupAdmin groups() {
        return new GroupAdmin(this);
    }

    public ConfigAdmin configs() {
        return new ConfigAdmin(this);
    }

    public ClusterAdmin cluster() {
        return new ClusterAdmin(this);
    }

    public NodeReportAdmin reports() {
        return new NodeReportAdmin(this);
    }

    public MirrorAdmin mirror() {
        return new MirrorAdmin(this);
    }

    public ClusterChannel channel() {
        return channel;
    }

    public ClientClock clock() {
        return clock;
    }

    /**
     * Lets {@link #retryFor} wait by the clock of a command, and returns this client. A single request is still repeated
     * after an interruption, because the command may have to take a change back.
     */
    public Client useClock(ClientClock commandClock) {
        clock = commandClock;
        return this;
    }

    /** Begins a series of attempts. */
    public RetryWindow retryFor(long ms) {
        return new RetryWindow(clock, ms);
    }

    /** Rewrites the sentence of each failure to get a response, for a command that must say which cluster is meant. */
    public void rewordFailures(UnaryOperator<String> wording) {
        patience.rewordFailures(wording);
    }

    /** Shares the check of new connections with other clients, and returns this one. Call this before the first request. */
    public Client useClusterCheck(ClusterCheck check) {
        if (channel instanceof SocketClusterChannel sockets) {
            sockets.network().clusterCheck(check);
        }
        return this;
    }

    /** The check of new connections. It is idle if the client has no sockets. */
    public ClusterCheck clusterCheck() {
        return channel instanceof SocketClusterChannel sockets
                ? sockets.network().clusterCheck()
                : ClusterCheck.ofConnections();
    }

    /** Lets the first call fail if the bootstrap addresses lead to different clusters, and returns this client. */
    public Client compareBootstrap() {
        if (channel instanceof SocketClusterChannel sockets) {
            sockets.nodes().compareBootstrap(responseMs() / COMPARING_PART);
        }
        return this;
    }

    /** Passes each Metadata response to a check, which may throw, before anything in it is used. */
    public void checkMetadata(Consumer<MetadataResponse> check) {
        metadataCheck = check;
    }

    /** The name with which this client authenticates, if its creator has told it. */
    public Optional<String> user() {
        return user;
    }

    public void user(String name) {
        user = Optional.of(name);
    }

    /** Sets an address at which to connect to a broker, instead of its advertised address. */
    public void useAddress(int nodeId, HostPort address) {
        nodes().fix(nodeId, address);
    }

    /**
     * Takes the bootstrap addresses as those of controllers. Node ids then mean controllers, and a request for no
     * particular node goes to the active one. Call this before the first request.
     */
    public void useControllers() {
        talksToControllers = true;
        network().useControllers();
    }

    /** Passes a sentence to the user when brokers take long to answer. */
    public void onLongWait(Consumer<String> notices) {
        patience.onLongWait(notices);
    }

    /** Lets all calls fail instead of waiting while a condition holds, such as that the user has pressed Ctrl-C. */
    public void giveUpWhen(BooleanSupplier condition) {
        patience.giveUpWhen(condition);
    }

    /** Lets a call fail at once, with THROTTLING_QUOTA_EXCEEDED, if a quota would hold it up beyond a deadline. */
    public void waitForQuotasUntil(WaitDeadline deadline) {
        patience.waitForQuotasUntil(deadline);
    }

    /** Lets calls fail at once if no broker answers, as a health check should. Returns this client. */
    public Client failAtOnce() {
        var limits = patience.limits();
        patience.limits(new Limits(0, limits.retryMs(), limits.responseMs(), limits.callMs()));
        return this;
    }

    /** Lets further calls retry for this long while no broker answers, and wait for a controller. */
    public void waitForBrokers(int connectMs) {
        var limits = patience.limits();
        patience.limits(new Limits(connectMs, limits.retryMs(), limits.responseMs(), limits.callMs()));
    }

    /**
     * A view of this client for questions that must not add up their waits. It needs no closing.
     *
     * @param answerMs how long it waits for a response
     * @param deadline after it, calls fail with REQUEST_TIMED_OUT
     * @param isSkipped the nodes that count as silent without being asked
     */
    public Client bounded(int answerMs, WaitDeadline deadline, IntPredicate isSkipped) {
        return new Client(
                new BoundedChannel(channel, patience, answerMs, deadline, isSkipped),
                clock,
                new Limits(0, BoundedChannel.RETRY_MS, answerMs, answerMs));
    }

    public int retryMs() {
        return patience.limits().retryMs();
    }

    /** Sends a request to any broker. Brokers forward requests that need the controller. */
    public <R extends ApiMessage> R ask(ApiMessage request) {
        return retrying(() -> call(talksToControllers ? activeController() : ClusterChannel.ANY_NODE, request));
    }

    /** Sends a request to one node, and repeats it while that node is loading. */
    public <R extends ApiMessage> R ask(int nodeId, ApiMessage request) {
        findAddress(nodeId);
        return patience.retrying(
                () -> call(nodeId, request), response -> has(response, ErrorCategories::isLoading), error -> false);
    }

    /** Sends a request to the coordinator of a group. */
    public <R extends ApiMessage> R askCoordinator(String group, ApiMessage request) {
        return retrying(() -> {
            int node = coordinator(group);
            // Look up the coordinator again if this broker has stopped or is no longer the coordinator.
            coordinators.remove(group);
            R response = call(node, request);
            if (!has(response, ErrorCategories::missedItsNode)) {
                coordinators.put(group, node);
            }
            return response;
        });
    }

    /** Sends a request to each of several brokers at the same time. A broker that does not answer is left out. */
    public Map<Integer, ApiMessage> askAll(Map<Integer, ? extends ApiMessage> requests) {
        return askRounds(List.of(requests)).get(0);
    }

    /** Like {@link #askAll}, with several requests in flight to each broker. */
    public List<Map<Integer, ApiMessage>> askRounds(List<? extends Map<Integer, ? extends ApiMessage>> rounds) {
        if (rounds.stream()
                .flatMap(round -> round.keySet().stream())
                .anyMatch(node -> node >= 0 && !channel.knows(node))) {
            metadata(List.of(), false);
        }
        return patience.retrying(() -> channel.sendRounds(rounds), responses -> false, error -> false);
    }

    /** Like {@link #askAll}, with a request that is made for each broker. */
    @SuppressWarnings("unchecked")
    public <R extends ApiMessage> SortedMap<Integer, R> askEach(
            Collection<Integer> brokers, IntFunction<ApiMessage> request) {
        Map<Integer, ApiMessage> requests = new TreeMap<>();
        brokers.forEach(id -> requests.put(id, request.apply(id)));
        return new TreeMap<>((Map<Integer, R>) askAll(requests));
    }

    /** The broker that coordinates a group. */
    public int coordinator(String group) {
        if (!coordinators.containsKey(group)) {
            FindCoordinatorResponse response = ask(new FindCoordinatorRequest().coordinatorKeys(List.of(group)));
            var found = response.coordinators().get(0);
            check(found.errorCode(), found.errorMessage());
            channel.remember(found.nodeId(), found.host(), found.port());
            coordinators.put(group, found.nodeId());
        }
        return coordinators.get(group);
    }

    /**
     * Describes topics, and updates the addresses of the brokers.
     *
     * @param topics null for all
     * @param create whether a broker may create topics that do not exist, if its configuration allows that
     */
    public MetadataResponse metadata(List<String> topics, boolean create) {
        return readMetadata(metadataRequest(topics, create));
    }

    /** Describes topics, or all for null, and never creates one. */
    public MetadataResponse metadata(List<String> topics) {
        return metadata(topics, false);
    }

    /** Like {@link #metadata(List)}, with the operations that the user may perform on each topic, if the cluster tells them. */
    public MetadataResponse metadataWithRights(List<String> topics) {
        return readMetadata(metadataRequest(topics, false)
                .includeTopicAuthorizedOperations(supports(ApiKey.METADATA, METADATA_WITH_RIGHTS)));
    }

    private MetadataResponse readMetadata(MetadataRequest request) {
        MetadataResponse response = ask(request);
        metadataCheck.accept(response);
        remember(response);
        return response;
    }

    public static MetadataRequest metadataRequest(List<String> topics, boolean create) {
        return new MetadataRequest()
                .allowAutoTopicCreation(create)
                .topics(
                        topics == null
                                ? null
                                : topics.stream()
                                        .map(name -> new MetadataRequest.MetadataRequestTopic().name(name))
                                        .toList());
    }

    void remember(MetadataResponse response) {
        response.brokers().forEach(broker -> channel.remember(broker.nodeId(), broker.host(), broker.port()));
    }

    /** Describes the brokers, or the controllers after {@link #useControllers}, and updates their addresses. */
    public DescribeClusterResponse describeCluster() {
        var request = new DescribeClusterRequest().endpointType(talksToControllers ? CONTROLLERS : BROKERS);
        DescribeClusterResponse cluster = retrying(() -> call(ClusterChannel.ANY_NODE, request));
        check(cluster.errorCode(), cluster.errorMessage());
        cluster.brokers().forEach(node -> channel.remember(node.brokerId(), node.host(), node.port()));
        return cluster;
    }

    /** The brokers that are running, by id. */
    public List<MetadataResponseBroker> brokers() {
        var brokers = new ArrayList<>(metadata(List.of(), false).brokers());
        brokers.sort(Comparator.comparingInt(MetadataResponseBroker::nodeId));
        return brokers;
    }

    public List<Integer> brokerIds() {
        return brokers().stream().map(MetadataResponseBroker::nodeId).toList();
    }

    /** The brokers that accept no connection, although they are running as far as the cluster knows. */
    public Set<Integer> silentBrokers() {
        var silent = new TreeSet<Integer>();
        for (var broker : brokers()) {
            try {
                versions(broker.nodeId());
            } catch (ApiException e) {
                clusterCheck().throwIfStopped();
                silent.add(broker.nodeId());
            }
        }
        return silent;
    }

    /** The APIs and versions that a node supports. */
    public ApiVersionsResponse versions(int nodeId) {
        findAddress(nodeId);
        return patience.retrying(() -> channel.versions(nodeId), versions -> false, error -> false);
    }

    public ApiVersionsResponse versionsOfAny() {
        return retrying(() -> channel.versions(ClusterChannel.ANY_NODE));
    }

    /** Whether the broker that gets the next request knows an API in this version. */
    public boolean supports(ApiKey api, int version) {
        return versionsOfAny().apiKeys().stream()
                .anyMatch(known -> known.apiKey() == api.id() && known.maxVersion() >= version);
    }

    public ClientNetwork network() {
        return sockets().network();
    }

    public NodeConnections nodes() {
        return sockets().nodes();
    }

    private SocketClusterChannel sockets() {
        if (channel instanceof SocketClusterChannel sockets) {
            return sockets;
        }
        throw new IllegalStateException("This client has no sockets");
    }

    public ClientPlatform platform() {
        return platform;
    }

    public RetryPolicy patience() {
        return patience;
    }

    public int responseMs() {
        return patience.limits().responseMs();
    }

    private int activeController() {
        int active = describeCluster().controllerId();
        if (!channel.knows(active)) {
            throw new ApiException(ErrorCode.NOT_CONTROLLER, ControllerProbe.ABSENT);
        }
        return active;
    }

    private void findAddress(int nodeId) {
        if (!channel.knows(nodeId) && talksToControllers) {
            describeCluster();
        } else if (!channel.knows(nodeId)) {
            metadata(List.of(), false);
        }
        if (!channel.knows(nodeId)) {
            throw patience.reworded(
                    new ApiException(ErrorCode.BROKER_NOT_AVAILABLE, name(nodeId) + " is not running."));
        }
    }

    private String name(int nodeId) {
        return (talksToControllers ? "Controller " : "Broker ") + nodeId;
    }

    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // The request decides the type of the response.
    private <R extends ApiMessage> R call(int nodeId, ApiMessage request) {
        return (R) channel.send(nodeId, request);
    }

    private <R extends ApiMessage> R retrying(Supplier<R> attempt) {
        return patience.retrying(
                attempt,
                response -> has(response, ErrorCategories::missedItsNode) || isThrottled(response),
                error -> ErrorCategories.missedItsNode(error) || error == ErrorCode.BROKER_NOT_AVAILABLE);
    }

    /** Whether a quota has refused all parts of a request. The connection waits before it sends the request again. */
    private static boolean isThrottled(ApiMessage response) {
        return response.throttleTimeMs() > 0
                && !has(response, error -> error != ErrorCode.THROTTLING_QUOTA_EXCEEDED)
                && has(response, error -> true);
    }

    private static boolean has(ApiMessage response, Predicate<ErrorCode> kind) {
        boolean[] found = new boolean[1];
        response.errorCodes(code -> found[0] |= kind.test(ErrorCode.of((short) code)));
        return found[0];
    }

    /**
     * Throws the error in a response, if there is one.
     *
     * @param message the error message in the response; if it is null or empty, Kafka's message for the code is used
     */
    public static void check(short code, String message) {
        if (code != ErrorCode.NONE.code()) {
            var error = ErrorCode.of(code);
            var reason = message == null || message.isEmpty() ? error.message() : message;
            throw new ApiException(
                    error,
                    error == ErrorCode.REQUEST_TIMED_OUT
                            ? reason + " \"barnabas cluster status\" shows whether a controller is active."
                            : reason);
        }
    }

    @Override
    public void close() {
        if (channel instanceof SocketClusterChannel sockets) {
            sockets.network().close();
        }
    }
}
