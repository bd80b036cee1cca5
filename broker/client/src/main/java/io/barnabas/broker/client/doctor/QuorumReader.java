package io.barnabas.broker.client.doctor;

import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.ClusterAdmin;
import io.barnabas.broker.client.ErrorCategories;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.DescribeQuorumResponse;
import io.barnabas.protocol.message.DescribeQuorumResponse.ReplicaState;

/** Asks the active controller about the voters, and about brokers that do not answer the caller. */
record QuorumReader(Client client, Consumer<Unchecked> unchecked) {
    /** Longer than the default interval between the heartbeats of a broker. */
    private static final int FETCH_MS = 3_000;

    /** @param alive those of the silent brokers from which the controller has heard since they were tried */
    record Result(QuorumFacts quorum, Set<Integer> alive) {}

    Result read(Set<Integer> answering, Set<Integer> silent) {
        try {
            if (client.supports(ApiKey.DESCRIBE_QUORUM, 0)) {
                return withController(answering, silent);
            }
            unchecked.accept(new Unchecked("controllers", "This cluster does not describe a controller quorum."));
        } catch (ApiException e) {
            if (ErrorCategories.isTemporary(e.error())) {
                var required = requiredVoters(answering);
                return new Result(new QuorumFacts(true, required.voters(), List.of(), required.refusing()), Set.of());
            }
            unchecked.accept(new Unchecked("controllers", e.getMessage()));
        }
        return new Result(QuorumFacts.UNKNOWN, Set.of());
    }

    private Result withController(Set<Integer> answering, Set<Integer> silent) {
        var state = describe();
        long triedMs = QuorumFacts.controllerTimeMs(state);
        // Only its next fetch tells a broker with a wrong address from one that died a moment ago.
        var doubtful = heardAfter(triedMs - QuorumFacts.SILENCE_MS, state, silent);
        var looks = client.retryFor(FETCH_MS);
        while (!heardAfter(triedMs, state, silent).containsAll(doubtful) && looks.another()) {
            state = describe();
        }
        var alive = heardAfter(triedMs, state, silent);
        var voters = state.currentVoters().stream()
                .map(ReplicaState::replicaId)
                .sorted()
                .toList();
        long dead = voters.stream()
                .filter(voter -> silent.contains(voter) && !alive.contains(voter))
                .count();
        var refusing =
                QuorumFacts.areVotesInDoubt(state) ? requiredVoters(answering).refusing() : List.<Integer>of();
        var silentVoters = QuorumFacts.silentVoters(state);
        var lockedOut = silent.isEmpty() && silentVoters.isEmpty() ? LockedOutVoters.NONE : lockedOut();
        // A controller calls itself active for a moment after it has lost its majority.
        return new Result(new QuorumFacts(2 * dead >= voters.size(), voters, silentVoters, refusing, lockedOut), alive);
    }

    private DescribeQuorumResponse.PartitionData describe() {
        return ClusterAdmin.checkedState(client.cluster().quorum());
    }

    private static Set<Integer> heardAfter(
            long timeMs, DescribeQuorumResponse.PartitionData state, Set<Integer> among) {
        return Stream.concat(state.currentVoters().stream(), state.observers().stream())
                .filter(node -> among.contains(node.replicaId()) && node.lastFetchTimestamp() > timeMs)
                .map(ReplicaState::replicaId)
                .collect(Collectors.toSet());
    }

    private LockedOutVoters lockedOut() {
        try {
            return LockedOutVoters.ask(client);
        } catch (ApiException e) {
            unchecked.accept(new Unchecked("voters", e.getMessage()));
            return LockedOutVoters.NONE;
        }
    }

    private RequiredVoters requiredVoters(Set<Integer> answering) {
        try {
            return RequiredVoters.of(client.cluster().voterReports(answering));
        } catch (ApiException e) {
            unchecked.accept(new Unchecked("voters", e.getMessage()));
            return RequiredVoters.UNKNOWN;
        }
    }
}
