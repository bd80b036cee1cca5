package io.barnabas.broker.client;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

import io.barnabas.broker.client.Nodes.Lane;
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
 * Sends requests to the nodes of a cluster and waits for the responses. It repeats a request after a temporary error,
 * for example while a coordinator is still loading, and after a lost connection.
 *
 * <p>All methods throw {@link ApiException} with a sentence for the user if there is no response. The caller must check
 * the error codes inside a response.
 */
public final class Client implements AutoCloseable {
    /** The time that brokers get to handle a request. */
    public static final int REQUEST_TIMEOUT_MS = 30_000;
    /** A client waits this much longer than the timeout in a request, to get the broker's own answer to it. */
    static final int RESPONSE_MARGIN_MS = 10_000;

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
        static Limits once(int responseMs) {
            return new Limits(0, 0, responseMs, responseMs);
        }
    }

    private final Network network;
    private final Nodes nodes;
    private final Patience patience;
    private final Map<String, Integer> coordinators = new HashMap<>();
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
        network = new Network(clientId, limits.responseMs(), security);
        nodes = new Nodes(network, bootstrap);
        patience = new Patience(network, limits);
    }

    /** Sets an address at which to connect to a broker, instead of its advertised address. */
    public void useAddress(int nodeId, HostPort address) {
        nodes.fix(nodeId, address);
    }

    /**
     * Takes the bootstrap addresses as those of controllers. Node ids then mean controllers, and a request for no
     * particular node goes to the active one. Call this before the first request.
     */
    public void useControllers() {
        talksToControllers = true;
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
    public void waitForQuotasUntil(Deadline deadline) {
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

    public int retryMs() {
        return patience.limits().retryMs();
    }

    /** Sends a request to any broker. Brokers forward requests that need the controller. */
    public <R extends ApiMessage> R ask(ApiMessage request) {
        return retrying(() -> call(talksToControllers ? activeController() : any(), request));
    }

    /** Sends a request to one node, and repeats it while that node is loading. */
    public <R extends ApiMessage> R ask(int nodeId, ApiMessage request) {
        findAddress(nodeId);
        return patience.retrying(
                () -> call(node(nodeId), request), response -> has(response, Errors::isLoading), error -> false);
    }

    /** Sends a request to the coordinator of a group. */
    public <R extends ApiMessage> R askCoordinator(String group, ApiMessage request) {
        return retrying(() -> {
            int node = coordinator(group);
            // Look up the coordinator again if this broker has stopped or is no longer the coordinator.
            coordinators.remove(group);
            R response = call(node(node), request);
            if (!has(response, Errors::missedItsNode)) {
                coordinators.put(group, node);
            }
            return response;
        });
    }

    /** Sends a request to each of several brokers at the same time. A broker that does not answer is left out. */
    public Map<Integer, ApiMessage> askAll(Map<Integer, ? extends ApiMessage> requests) {
        if (requests.keySet().stream().anyMatch(node -> node >= 0 && !nodes.knows(node))) {
            metadata(List.of(), false);
        }
        return patience.retrying(() -> callAll(requests), responses -> false, error -> false);
    }

    private Map<Integer, ApiMessage> callAll(Map<Integer, ? extends ApiMessage> requests) {
        Map<Integer, Connection> connections = new LinkedHashMap<>();
        Map<Integer, Exchange<ApiMessage>> exchanges = new HashMap<>();
        requests.forEach((node, request) -> {
            if (nodes.knows(node)) {
                connections.put(node, nodes.to(node, Lane.OTHER));
                exchanges.put(node, connections.get(node).send(request, responseMs()));
            }
        });
        Map<Integer, ApiMessage> responses = new LinkedHashMap<>();
        connections.forEach((node, connection) -> {
            var exchange = exchanges.get(node);
            await(connection, exchange::isDone);
            if (exchange.failure() == null || exchange.failure().error() != ErrorCode.NETWORK_EXCEPTION) {
                responses.put(node, exchange.response());
            }
        });
        return responses;
    }

    /** The broker that coordinates a group. */
    public int coordinator(String group) {
        if (!coordinators.containsKey(group)) {
            FindCoordinatorResponse response = ask(new FindCoordinatorRequest().coordinatorKeys(List.of(group)));
            var found = response.coordinators().get(0);
            check(found.errorCode(), found.errorMessage());
            nodes.remember(found.nodeId(), found.host(), found.port());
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
        MetadataResponse response = ask(metadataRequest(topics, create));
        remember(response);
        return response;
    }

    static MetadataRequest metadataRequest(List<String> topics, boolean create) {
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
        response.brokers().forEach(broker -> nodes.remember(broker.nodeId(), broker.host(), broker.port()));
    }

    /** Describes the brokers, or the controllers after {@link #useControllers}, and updates their addresses. */
    public DescribeClusterResponse describeCluster() {
        var request = new DescribeClusterRequest().endpointType(talksToControllers ? CONTROLLERS : BROKERS);
        DescribeClusterResponse cluster = retrying(() -> call(any(), request));
        check(cluster.errorCode(), cluster.errorMessage());
        cluster.brokers().forEach(node -> nodes.remember(node.brokerId(), node.host(), node.port()));
        return cluster;
    }

    /** The brokers that are running, by id. */
    public List<MetadataResponseBroker> brokers() {
        var brokers = new ArrayList<>(metadata(List.of(), false).brokers());
        brokers.sort(Comparator.comparingInt(MetadataResponseBroker::nodeId));
        return brokers;
    }

    /** The brokers that accept no connection, although they are running as far as the cluster knows. */
    public Set<Integer> silentBrokers() {
        var silent = new TreeSet<Integer>();
        for (var broker : brokers()) {
            try {
                versions(broker.nodeId());
            } catch (ApiException e) {
                silent.add(broker.nodeId());
            }
        }
        return silent;
    }

    /** The APIs and versions that a node supports. */
    public ApiVersionsResponse versions(int nodeId) {
        findAddress(nodeId);
        return patience.retrying(() -> node(nodeId).supported(), versions -> false, error -> false);
    }

    /** Whether the broker that gets the next request knows an API in this version. */
    public boolean supports(ApiKey api, int version) {
        return retrying(() -> any().supported()).apiKeys().stream()
                .anyMatch(known -> known.apiKey() == api.id() && known.maxVersion() >= version);
    }

    Network network() {
        return network;
    }

    Nodes nodes() {
        return nodes;
    }

    Patience patience() {
        return patience;
    }

    int responseMs() {
        return patience.limits().responseMs();
    }

    private Connection any() {
        return nodes.any(patience.waiting());
    }

    private Connection activeController() {
        int active = describeCluster().controllerId();
        if (!nodes.knows(active)) {
            throw new ApiException(ErrorCode.NOT_CONTROLLER, ControllerProbe.ABSENT);
        }
        return node(active);
    }

    private void findAddress(int nodeId) {
        if (!nodes.knows(nodeId) && talksToControllers) {
            describeCluster();
        } else if (!nodes.knows(nodeId)) {
            metadata(List.of(), false);
        }
        if (!nodes.knows(nodeId)) {
            throw new ApiException(ErrorCode.BROKER_NOT_AVAILABLE, name(nodeId) + " is not running.");
        }
    }

    private Connection node(int nodeId) {
        var connection = nodes.to(nodeId, Lane.OTHER);
        await(connection, connection::isReady);
        connection.throwRefusal();
        if (!connection.isReady()) {
            throw new ApiException(
                    ErrorCode.NETWORK_EXCEPTION,
                    name(nodeId) + " does not answer at " + connection.address() + ", its advertised address: "
                            + connection.failure() + ".");
        }
        return connection;
    }

    private String name(int nodeId) {
        return (talksToControllers ? "Controller " : "Broker ") + nodeId;
    }

    private <R extends ApiMessage> R call(Connection connection, ApiMessage request) {
        Exchange<R> exchange = connection.send(request, responseMs());
        try (var probe = new ControllerProbe(network, connection.address(), request)) {
            await(connection, () -> {
                if (!exchange.isDone() && probe.findsNoController()) {
                    missController(connection);
                }
                return exchange.isDone();
            });
        }
        return exchange.response();
    }

    private void missController(Connection connection) {
        if (patience.limits().connectMs() == 0) {
            connection.close();
            throw new ApiException(
                    ErrorCode.REQUEST_TIMED_OUT,
                    ControllerProbe.ABSENT + " The request may still take effect if one becomes active soon.");
        }
        patience.tell(ControllerProbe.ABSENT + " Waiting for one ...");
    }

    private void await(Connection connection, BooleanSupplier isDone) {
        var waiting = patience.waiting();
        while (connection.isOpen() && !isDone.getAsBoolean()) {
            if (!waiting.test(connection)) {
                connection.giveUp();
            }
        }
    }

    private <R extends ApiMessage> R retrying(Supplier<R> attempt) {
        return patience.retrying(
                attempt,
                response -> has(response, Errors::missedItsNode) || isThrottled(response),
                error -> Errors.missedItsNode(error) || error == ErrorCode.BROKER_NOT_AVAILABLE);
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
        network.close();
    }
}
