package io.barnabas.broker.client.balance;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Takes replicas off filling disks: few of them, and not many more bytes than needed. */
final class DiskRelief {
    private DiskRelief() {}

    static void run(Board board) {
        for (Host host : board.hosts) {
            if (host.excess() > 0 && host.state.up() && !host.state.leaving() && !relieve(board, host)) {
                board.cannot(host, "Its disk is filling, and too few of its replicas can go elsewhere.");
            }
        }
    }

    private static boolean relieve(Board board, Host host) {
        List<Replica> largestFirst = board.replicasOn(host).stream()
                .filter(replica -> replica.size() > 0 && replica.draft.canChange() && !replica.draft.dependsOn(host))
                .filter(replica -> target(board, replica).isPresent())
                .sorted(Comparator.comparingLong(replica -> -replica.size()))
                .toList();
        long excess = host.excess();
        long smaller = largestFirst.stream().mapToLong(Replica::size).sum();
        for (Replica replica : largestFirst) {
            smaller -= replica.size();
            if (excess > 0 && (replica.size() <= excess || smaller < excess)) {
                Optional<Host> target = target(board, replica);
                if (target.isPresent()) {
                    replica.draft.because("The disk of broker " + host.id() + " is filling.");
                    board.replicas.move(replica, target.get());
                    excess -= replica.size();
                }
            }
        }
        return excess <= 0;
    }

    private static Optional<Host> target(Board board, Replica replica) {
        return Targets.forMove(board, replica, replica::keepsRacksApart);
    }
}
