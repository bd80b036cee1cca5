package io.barnabas.broker.tool.cluster;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.HostPort;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.AddRaftVoterRequest;
import io.barnabas.protocol.message.AddRaftVoterResponse;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.DescribeClusterRequest;
import io.barnabas.protocol.message.DescribeClusterResponse;
import io.barnabas.protocol.message.DescribeQuorumRequest;
import io.barnabas.protocol.message.DescribeQuorumResponse;
import io.barnabas.protocol.message.RemoveRaftVoterRequest;
import io.barnabas.protocol.message.RemoveRaftVoterResponse;
import io.barnabas.protocol.message.UnregisterBrokerRequest;
import io.barnabas.protocol.message.UnregisterBrokerResponse;
import io.barnabas.protocol.message.UnregisterControllerRequest;
import io.barnabas.protocol.message.UnregisterControllerResponse;

/** Reads and changes who belongs to a cluster. Each change may be repeated, and outlasts a change of the controller. */
record Membership(Client client) {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    /** Longer than the default session timeout of a broker and the election of a controller. */
    private static final Duration UNTIL_FENCED = Duration.ofSeconds(15);

    private static final int PAUSE_MS = 200;
    private static final int TELLS_FENCED_BROKERS = 2;

    /** The errors of a cluster whose nodes start, stop or elect a controller. */
    static final Set<ErrorCode> PASSING = Set.of(
            ErrorCode.REQUEST_TIMED_OUT,
            ErrorCode.NOT_LEADER_OR_FOLLOWER,
            ErrorCode.NOT_CONTROLLER,
            ErrorCode.NETWORK_EXCEPTION,
            ErrorCode.BROKER_NOT_AVAILABLE);

    Members read() throws InterruptedException {
        return patiently(this::readOnce);
    }

    private Members readOnce() {
        DescribeQuorumResponse described = client.ask(new DescribeQuorumRequest()
                .topics(List.of(new DescribeQuorumRequest.TopicData()
                        .topicName("__cluster_metadata")
                        .partitions(List.of(new DescribeQuorumRequest.PartitionData())))));
        Client.check(described.errorCode(), described.errorMessage());
        var quorum = described.topics().get(0).partitions().get(0);
        Client.check(quorum.errorCode(), quorum.errorMessage());
        var voters = new TreeMap<Integer, Members.Voter>();
        quorum.currentVoters()
                .forEach(voter -> voters.put(
                        voter.replicaId(), new Members.Voter(voter.replicaDirectoryId(), voter.lastFetchTimestamp())));
        if (!voters.containsKey(quorum.leaderId())) {
            throw new ApiException(
                    ErrorCode.NOT_CONTROLLER, "The active controller has no vote, and is stepping down.");
        }

        DescribeClusterResponse cluster = client.ask(new DescribeClusterRequest()
                .includeFencedBrokers(client.supports(ApiKey.DESCRIBE_CLUSTER, TELLS_FENCED_BROKERS)));
        Client.check(cluster.errorCode(), cluster.errorMessage());
        var brokers = new TreeMap<Integer, String>();
        var fenced = new ArrayList<Integer>();
        for (var broker : cluster.brokers()) {
            brokers.put(broker.brokerId(), new HostPort(broker.host(), broker.port()).toString());
            if (broker.isFenced()) {
                fenced.add(broker.brokerId());
            }
        }
        // Only a quorum that can change tells the directories of its voters.
        boolean isFixed = voters.get(quorum.leaderId()).directory().equals(Uuid.ZERO);
        return new Members(cluster.clusterId(), brokers, fenced, voters, quorum.leaderId(), isFixed);
    }

    /** Whether a node runs. If it has just ended, this waits until the cluster has noticed. */
    boolean runs(int id) throws InterruptedException {
        long beganNanos = System.nanoTime();
        var first = read();
        for (var now = first; now.isUnfenced(id) || now.isLiveVoter(id); now = read()) {
            boolean wasHeard = now.isLiveVoter(id)
                    && first.voters().containsKey(id)
                    && now.controller() == first.controller()
                    && now.voters().get(id).heardMs() > first.voters().get(id).heardMs();
            if (wasHeard || (now.isUnfenced(id) && answers(id)) || hasPassed(UNTIL_FENCED, beganNanos)) {
                return true;
            }
            Thread.sleep(PAUSE_MS);
        }
        return false;
    }

    private boolean answers(int broker) {
        try {
            return !client.askAll(Map.of(broker, new DescribeClusterRequest())).isEmpty();
        } catch (ApiException silent) {
            return false;
        }
    }

    /** Waits until a broker works, as long as its process lives, and tells whether it does. */
    boolean awaitBroker(int id, BooleanSupplier isAlive) throws InterruptedException {
        long beganNanos = System.nanoTime();
        while (!read().isUnfenced(id)) {
            if (!isAlive.getAsBoolean() || hasPassed(ClusterStatus.PATIENCE, beganNanos)) {
                return false;
            }
            Thread.sleep(PAUSE_MS);
        }
        return true;
    }

    void addVoter(int id, Uuid directory, String listener, HostPort address) throws InterruptedException {
        var request = new AddRaftVoterRequest()
                .clusterId(null)
                .timeoutMs(Client.REQUEST_TIMEOUT_MS)
                .voterId(id)
                .voterDirectoryId(directory)
                .listeners(List.of(new AddRaftVoterRequest.Listener()
                        .name(listener)
                        .host(address.host())
                        .port(address.port())));
        change(() -> {
            AddRaftVoterResponse response = client.ask(request);
            check(response.errorCode(), response.errorMessage(), ErrorCode.DUPLICATE_VOTER);
        });
    }

    void removeVoter(int id) throws InterruptedException {
        change(() -> {
            var voter = readOnce().voters().get(id);
            if (voter != null) {
                // The controller takes any directory for a voter that has never registered, but not none.
                var directory = voter.directory().equals(Uuid.ZERO) ? Uuid.random() : voter.directory();
                RemoveRaftVoterResponse response = client.ask(
                        new RemoveRaftVoterRequest().clusterId(null).voterId(id).voterDirectoryId(directory));
                // After a lost connection, the client has sent the request twice.
                if (response.errorCode() != ErrorCode.NONE.code()
                        && readOnce().voters().containsKey(id)) {
                    Client.check(response.errorCode(), response.errorMessage());
                }
            }
        });
    }

    /** Forgets a node that has stopped. The broker is last, because it shows that there is something left to do. */
    void unregister(int id) throws InterruptedException {
        change(() -> {
            // Before metadata.version 4.4, the registration of a controller stays.
            if (client.supports(ApiKey.UNREGISTER_CONTROLLER, 0)) {
                UnregisterControllerResponse response = client.ask(new UnregisterControllerRequest().controllerId(id));
                check(
                        response.errorCode(),
                        response.errorMessage(),
                        ErrorCode.CONTROLLER_ID_NOT_REGISTERED,
                        ErrorCode.UNSUPPORTED_VERSION);
            }
            UnregisterBrokerResponse response = client.ask(new UnregisterBrokerRequest().brokerId(id));
            check(response.errorCode(), response.errorMessage(), ErrorCode.BROKER_ID_NOT_REGISTERED);
        });
    }

    private static void check(short code, String message, ErrorCode... harmless) {
        if (!List.of(harmless).contains(ErrorCode.of(code))) {
            Client.check(code, message);
        }
    }

    /** Repeats a change until its outcome is known. */
    static void change(Runnable attempt) throws InterruptedException {
        patiently(() -> {
            attempt.run();
            return null;
        });
    }

    private static <T> T patiently(Supplier<T> attempt) throws InterruptedException {
        long beganNanos = System.nanoTime();
        while (true) {
            try {
                return attempt.get();
            } catch (ApiException e) {
                if (!PASSING.contains(e.error()) || hasPassed(PATIENCE, beganNanos)) {
                    throw e;
                }
            }
            Thread.sleep(PAUSE_MS);
        }
    }

    private static boolean hasPassed(Duration time, long sinceNanos) {
        return System.nanoTime() - sinceNanos > time.toNanos();
    }
}
