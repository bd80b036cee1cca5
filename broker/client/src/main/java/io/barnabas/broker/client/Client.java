package io.barnabas.broker.client;

import java.io.IOException;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;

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
 * Sends requests to the brokers of a cluster and waits for the responses. It repeats a request after a temporary error,
 * for example while a coordinator is still loading, and after a lost connection.
 *
 * <p>All methods throw {@link ApiException} with a sentence for the user if there is no response. The caller must check
 * the error codes inside a response.
 */
public final class Client implements AutoCloseable {
    /** The time that brokers get to handle a request. */
    public static final int REQUEST_TIMEOUT_MS = 30_000;

    private static final int PAUSE_MS = 100;
    private static final byte BROKERS = 1;
    private static final byte CONTROLLERS = 2;
    private static final Set<ErrorCode> TEMPORARY = EnumSet.of(
            ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
            ErrorCode.COORDINATOR_NOT_AVAILABLE,
            ErrorCode.NOT_COORDINATOR,
            ErrorCode.NOT_CONTROLLER);

    private final List<HostPort> bootstrap;
    private final String clientId;
    private final int connectMs;
    private final int retryMs;
    private final int responseMs;
    private final Map<Integer, HostPort> addresses = new HashMap<>();
    /** The addresses that {@link #useAddress} has set. */
    private final Map<Integer, HostPort> fixedAddresses = new HashMap<>();

    private final Map<Integer, Connection> connections = new HashMap<>();
    private final Map<String, Integer> coordinators = new HashMap<>();
    private Connection first;
    private boolean talksToControllers;
    private Consumer<String> notices = notice -> {};

    /**
     * Connects when it is first used.
     *
     * @param bootstrap the brokers to contact first; one of them must respond
     * @param connectMs how long to retry while none of them responds
     * @param retryMs how long to retry after temporary errors
     */
    public Client(List<HostPort> bootstrap, String clientId, int connectMs, int retryMs) {
        // This is longer than the timeout in any request.
        this(bootstrap, clientId, connectMs, retryMs, REQUEST_TIMEOUT_MS + 10_000);
    }

    /** @param responseMs how long to wait for a response before the connection is closed */
    public Client(List<HostPort> bootstrap, String clientId, int connectMs, int retryMs, int responseMs) {
        this.bootstrap = bootstrap;
        this.clientId = clientId;
        this.connectMs = connectMs;
        this.retryMs = retryMs;
        this.responseMs = responseMs;
    }

    /**
     * Sets an address at which to connect to a broker, instead of its advertised address. Call this before the first
     * request.
     */
    public void useAddress(int nodeId, HostPort address) {
        fixedAddresses.put(nodeId, address);
        addresses.put(nodeId, address);
    }

    /** Passes a sentence to the user when brokers take long to answer. Call this before the first request. */
    public void onLongWait(Consumer<String> newNotices) {
        notices = newNotices;
    }

    /**
     * Takes the bootstrap addresses as those of controllers. Node ids then mean controllers, and a request for no
     * particular node goes to the active one. Call this before the first request.
     */
    public void useControllers() {
        talksToControllers = true;
    }

    /** Describes the brokers, or the controllers after {@link #useControllers}, and updates their addresses. */
    public DescribeClusterResponse describeCluster() {
        return withRetries(this::askForNodes);
    }

    private DescribeClusterResponse askForNodes() {
        DescribeClusterResponse cluster =
                call(first(), new DescribeClusterRequest().endpointType(talksToControllers ? CONTROLLERS : BROKERS));
        check(cluster.errorCode(), cluster.errorMessage());
        cluster.brokers().forEach(node -> rememberAddress(node.brokerId(), node.host(), node.port()));
        return cluster;
    }

    private Connection activeController() {
        int active = askForNodes().controllerId();
        if (!addresses.containsKey(active)) {
            throw new ApiException(ErrorCode.NETWORK_EXCEPTION, "No controller is active.");
        }
        return node(active);
    }

    private void rememberAddress(int nodeId, String host, int port) {
        addresses.put(nodeId, fixedAddresses.getOrDefault(nodeId, new HostPort(host, port)));
    }

    public int retryMs() {
        return retryMs;
    }

    /** Sends a request to any broker. Brokers forward requests that need the controller. */
    public <R extends ApiMessage> R ask(ApiMessage request) {
        return withRetries(() -> call(talksToControllers ? activeController() : first(), request));
    }

    /** Sends a request to one broker. */
    public <R extends ApiMessage> R ask(int nodeId, ApiMessage request) {
        return call(node(nodeId), request);
    }

    /** Sends a request to the coordinator of a group. */
    public <R extends ApiMessage> R askCoordinator(String group, ApiMessage request) {
        return withRetries(() -> {
            int node = coordinator(group);
            // Look up the coordinator again if this broker has stopped or is no longer the coordinator.
            coordinators.remove(group);
            R response = call(node(node), request);
            if (!isTemporary(response)) {
                coordinators.put(group, node);
            }
            return response;
        });
    }

    /** The broker that coordinates a group. */
    public int coordinator(String group) {
        if (!coordinators.containsKey(group)) {
            coordinators.put(group, findCoordinator(group));
        }
        return coordinators.get(group);
    }

    private int findCoordinator(String group) {
        FindCoordinatorResponse response = ask(new FindCoordinatorRequest().coordinatorKeys(List.of(group)));
        var found = response.coordinators().get(0);
        check(found.errorCode(), found.errorMessage());
        rememberAddress(found.nodeId(), found.host(), found.port());
        return found.nodeId();
    }

    /**
     * Describes topics, and updates the addresses of the brokers.
     *
     * @param topics null for all
     * @param create whether a broker may create topics that do not exist, if its configuration allows that
     */
    public MetadataResponse metadata(List<String> topics, boolean create) {
        var request = new MetadataRequest().allowAutoTopicCreation(create);
        request.topics(
                topics == null
                        ? null
                        : topics.stream()
                                .map(name -> new MetadataRequest.MetadataRequestTopic().name(name))
                                .toList());
        MetadataResponse response = ask(request);
        response.brokers().forEach(broker -> rememberAddress(broker.nodeId(), broker.host(), broker.port()));
        return response;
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
                node(broker.nodeId());
            } catch (ApiException e) {
                silent.add(broker.nodeId());
            }
        }
        return silent;
    }

    /** The APIs and versions that a broker supports. */
    public ApiVersionsResponse versions(int nodeId) {
        return node(nodeId).supported();
    }

    /** Whether the broker that gets the next request knows an API in this version. */
    public boolean supports(ApiKey api, int version) {
        return first().supported().apiKeys().stream()
                .anyMatch(known -> known.apiKey() == api.id() && known.maxVersion() >= version);
    }

    /** The connection to a broker, for several requests at the same time. */
    Connection node(int nodeId) {
        var connection = connections.get(nodeId);
        if (connection == null) {
            if (!addresses.containsKey(nodeId) && talksToControllers) {
                describeCluster();
            } else if (!addresses.containsKey(nodeId)) {
                metadata(List.of(), false);
            }
            var address = addresses.get(nodeId);
            if (address == null) {
                throw new ApiException(ErrorCode.BROKER_NOT_AVAILABLE, "Broker " + nodeId + " is not running.");
            }
            try {
                connection = new Connection(address, clientId, responseMs, notices);
            } catch (IOException e) {
                throw new ApiException(
                        ErrorCode.NETWORK_EXCEPTION,
                        "Broker " + nodeId + " does not answer at " + address + ", its advertised address: " + reason(e)
                                + ".");
            }
            connections.put(nodeId, connection);
        }
        return connection;
    }

    /** Closes a connection that failed, so that the next request opens another. */
    ApiException lost(Connection connection, IOException cause) {
        connection.close();
        connections.values().remove(connection);
        if (connection == first) {
            first = null;
        }
        return new ApiException(
                ErrorCode.NETWORK_EXCEPTION,
                "The connection to " + connection.address() + " was lost: " + reason(cause) + ".");
    }

    private Connection first() {
        long deadline = System.nanoTime() + connectMs * 1_000_000L;
        boolean hasNotified = connectMs == 0;
        while (first == null) {
            List<String> refusals = new ArrayList<>();
            Set<HostPort> candidates = new LinkedHashSet<>(bootstrap);
            candidates.addAll(addresses.values());
            for (var address : candidates) {
                try {
                    first = new Connection(address, clientId, responseMs, notices);
                    return first;
                } catch (IOException e) {
                    refusals.add(address + " (" + reason(e)
                            + (e instanceof SocketTimeoutException ? ", perhaps it is still starting" : "") + ")");
                }
            }
            var problem = "No broker answers at " + String.join(", ", refusals) + ".";
            if (!pause(deadline)) {
                throw new ApiException(ErrorCode.BROKER_NOT_AVAILABLE, problem);
            }
            if (!hasNotified) {
                hasNotified = true;
                notices.accept(problem + " Trying again for " + connectMs / 1_000 + " s ...");
            }
        }
        return first;
    }

    @SuppressWarnings("unchecked")
    private <R extends ApiMessage> R call(Connection connection, ApiMessage request) {
        try {
            return (R) connection.call(request);
        } catch (IOException e) {
            throw lost(connection, e);
        }
    }

    private <R extends ApiMessage> R withRetries(Supplier<R> call) {
        long deadline = deadline();
        while (true) {
            try {
                R response = call.get();
                if (!isTemporary(response) || !pause(deadline)) {
                    return response;
                }
            } catch (ApiException e) {
                // Another broker may respond, so try again.
                if (e.error() != ErrorCode.NETWORK_EXCEPTION || !pause(deadline)) {
                    throw e;
                }
            }
        }
    }

    private static boolean isTemporary(ApiMessage response) {
        boolean[] temporary = new boolean[1];
        response.errorCodes(code -> temporary[0] |= TEMPORARY.contains(ErrorCode.of((short) code)));
        return temporary[0];
    }

    /** The time at which retries must end; an argument of {@link #pause}. */
    long deadline() {
        return System.nanoTime() + retryMs * 1_000_000L;
    }

    /** Waits a moment before the next attempt; false if the deadline has passed. */
    static boolean pause(long deadline) {
        if (System.nanoTime() - deadline >= 0) {
            return false;
        }
        sleepBriefly();
        return true;
    }

    /** Waits a moment. */
    static void sleepBriefly() {
        try {
            Thread.sleep(PAUSE_MS);
        } catch (InterruptedException e) {
            throw new IllegalStateException("Nobody interrupts the programs that use this client", e);
        }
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

    private static String reason(IOException e) {
        if (e instanceof SocketTimeoutException) {
            return "it did not answer in time";
        }
        if (e instanceof java.net.UnknownHostException) {
            return "there is no host with this name";
        }
        return e.getMessage() == null ? "the broker closed the connection" : e.getMessage();
    }

    @Override
    public void close() {
        if (first != null) {
            first.close();
        }
        connections.values().forEach(Connection::close);
    }
}
