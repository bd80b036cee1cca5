package io.barnabas.broker.client.balance;

/** Moves replicas that share a rack to racks with fewer replicas of their partition. */
final class RackSpread {
    private RackSpread() {}

    static void run(Board board) {
        for (Draft draft : board.drafts) {
            for (Replica replica : draft.replicas()) {
                int together = draft.replicasInRackOf(replica.host());
                if (together > 1 && replica.isLoose()) {
                    Targets.forMove(board, replica, host -> draft.replicasInRackOf(host) < together - 1)
                            .ifPresent(target -> {
                                draft.because("Spreads the replicas over more racks.");
                                board.replicas.move(replica, target);
                            });
                }
            }
        }
    }
}
