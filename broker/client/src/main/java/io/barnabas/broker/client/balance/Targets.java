package io.barnabas.broker.client.balance;

import java.util.Comparator;
import java.util.Optional;
import java.util.function.Predicate;

/** Finds a host for a replica that must go somewhere. {@link Evening} may find a better one later. */
final class Targets {
    static final String OFFLINE = "No in-sync replica is up, so there is nothing to copy from.";

    private Targets() {}

    static Optional<Host> forNew(Board board, Draft draft) {
        return best(board, draft, null, host -> true);
    }

    static Optional<Host> forMove(Board board, Replica replica, Predicate<Host> suits) {
        return best(board, replica.draft, replica.host(), suits);
    }

    /** Says why the partition cannot get that many new replicas, if it cannot. */
    static Optional<String> lack(Board board, Draft draft, long needed) {
        if (needed <= 0 || board.replicas.open.stream().filter(draft::fitsOn).count() >= needed) {
            return Optional.empty();
        }
        return Optional.of(
                board.replicas.open.stream().filter(host -> !draft.isOn(host)).count() < needed
                        ? "Too few brokers can take a replica."
                        : "Too few brokers have room for a replica.");
    }

    private static Optional<Host> best(Board board, Draft draft, Host left, Predicate<Host> suits) {
        return board.replicas.open.stream()
                .filter(host -> draft.fitsOn(host) && suits.test(host))
                .min(Comparator.comparingInt((Host host) ->
                                draft.replicasInRackOf(host) - (left != null && left.rack == host.rack ? 1 : 0))
                        .thenComparingInt(host -> board.replicas.count(draft.topic, host))
                        .thenComparingInt(board.replicas::total)
                        .thenComparingLong(Host::bytes));
    }
}
