package io.barnabas.broker.tool.cluster;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.ClusterAdmin;
import io.barnabas.broker.client.ErrorCategories;
import io.barnabas.broker.client.connection.ClientClock;
import io.barnabas.broker.client.connection.HostPort;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.Uuid;

/** Reads and changes who belongs to a cluster. Each change may be repeated, and outlasts a change of the controller. */
record ClusterMembership(Client client) {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    /** Longer than the default session timeout of a broker and the election of a controller. */
    private static final Duration UNTIL_FENCED = Duration.ofSeconds(15);

    private static final int PAUSE_MS = 200;

    ClusterMembers read() throws InterruptedException {
        return patiently(client.clock(), this::readOnce);
    }

    private ClusterMembers readOnce() {
        var quorum = ClusterAdmin.checkedState(client.cluster().quorum());
        var voters = new TreeMap<Integer, ClusterMembers.Voter>();
        quorum.currentVoters()
                .forEach(voter -> voters.put(
                        voter.replicaId(),
                        new ClusterMembers.Voter(voter.replicaDirectoryId(), voter.lastFetchTimestamp())));
        if (!voters.containsKey(quorum.leaderId())) {
            throw new ApiException(
                    ErrorCode.NOT_CONTROLLER, "The active controller has no vote, and is stepping down.");
        }

        var cluster = client.cluster().registeredOrRunning();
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
        return new ClusterMembers(cluster.clusterId(), brokers, fenced, voters, quorum.leaderId(), isFixed);
    }

    /** Whether a node runs. If it has just ended, this waits until the cluster has noticed. */
    boolean runs(int id) throws InterruptedException {
        long endMs = client.clock().nowMs() + UNTIL_FENCED.toMillis();
        var first = read();
        for (var now = first; now.isUnfenced(id) || now.isLiveVoter(id); now = read()) {
            boolean wasHeard = now.isLiveVoter(id)
                    && first.voters().containsKey(id)
                    && now.controller() == first.controller()
                    && now.voters().get(id).heardMs() > first.voters().get(id).heardMs();
            if (wasHeard
                    || (now.isUnfenced(id) && answers(id))
                    || client.clock().nowMs() > endMs) {
                return true;
            }
            client.clock().sleep(PAUSE_MS);
        }
        return false;
    }

    private boolean answers(int broker) {
        try {
            return client.cluster().answersAt(List.of(broker));
        } catch (ApiException silent) {
            return false;
        }
    }

    /** Waits until a broker works, as long as its process lives, and tells whether it does. */
    boolean awaitBroker(int id, BooleanSupplier isAlive) throws InterruptedException {
        long endMs = client.clock().nowMs() + ClusterStatus.PATIENCE.toMillis();
        while (!read().isUnfenced(id)) {
            if (!isAlive.getAsBoolean() || client.clock().nowMs() > endMs) {
                return false;
            }
            client.clock().sleep(PAUSE_MS);
        }
        return true;
    }

    void addVoter(int id, Uuid directory, String listener, HostPort address) throws InterruptedException {
        change(
                client.clock(),
                () -> client.cluster().addVoter(id, directory, Map.of(listener, address)),
                ErrorCode.DUPLICATE_VOTER);
    }

    void removeVoter(int id) throws InterruptedException {
        change(client.clock(), () -> {
            var voter = readOnce().voters().get(id);
            if (voter != null) {
                // The controller takes any directory for a voter that has never registered, but not none.
                var directory = voter.directory().equals(Uuid.ZERO) ? Uuid.random() : voter.directory();
                try {
                    client.cluster().removeVoter(id, directory);
                } catch (ApiException e) {
                    // After a lost connection, the client has sent the request twice.
                    if (readOnce().voters().containsKey(id)) {
                        throw e;
                    }
                }
            }
        });
    }

    /** Forgets a node that has stopped. The broker is last, because it shows that there is something left to do. */
    void unregister(int id) throws InterruptedException {
        // Before metadata.version 4.4, the registration of a controller stays.
        change(
                client.clock(),
                () -> client.cluster().unregisterController(id),
                ErrorCode.CONTROLLER_ID_NOT_REGISTERED,
                ErrorCode.UNSUPPORTED_VERSION);
        change(client.clock(), () -> client.cluster().unregisterBroker(id), ErrorCode.BROKER_ID_NOT_REGISTERED);
    }

    /** Repeats a change until its outcome is known. */
    static void change(ClientClock clock, Runnable attempt, ErrorCode... harmless) throws InterruptedException {
        try {
            patiently(clock, () -> {
                attempt.run();
                return null;
            });
        } catch (ApiException e) {
            if (!List.of(harmless).contains(e.error())) {
                throw e;
            }
        }
    }

    private static <T> T patiently(ClientClock clock, Supplier<T> attempt) throws InterruptedException {
        long endMs = clock.nowMs() + PATIENCE.toMillis();
        while (true) {
            try {
                return attempt.get();
            } catch (ApiException e) {
                if (!ErrorCategories.isTemporary(e.error()) || clock.nowMs() > endMs) {
                    throw e;
                }
            }
            clock.sleep(PAUSE_MS);
        }
    }
}
