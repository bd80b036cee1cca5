package io.barnabas.broker.client.balance;

import java.util.Collections;
import java.util.Comparator;
import java.util.Optional;

/** Changes the number of replicas of a partition: all the way, or not at all. */
final class Resizing {
    private Resizing() {}

    static void run(Board board, Draft draft, int wanted) {
        int present = draft.replicas().size();
        if (wanted == present) {
            return;
        }
        if (draft.isOffline()) {
            board.cannot(draft, wanted > present ? Targets.OFFLINE : "No in-sync replica is up, so none is dropped.");
            return;
        }
        Optional<String> lack = Targets.lack(board, draft, wanted - (present - draft.unregistered()));
        if (lack.isPresent()) {
            board.cannot(draft, lack.get());
            return;
        }
        draft.because((wanted > present ? "Raises" : "Lowers") + " the number of replicas to " + wanted + ".");
        for (int count = present; count > wanted; count--) {
            Replica replica = Collections.min(draft.replicas(), leastUsefulFirst(board, draft));
            board.replicas.remove(replica);
            draft.remove(replica);
        }
        Evacuation.replaceUnregistered(board, draft);
        for (int count = present; count < wanted; count++) {
            board.replicas.add(draft.add(Targets.forNew(board, draft).orElseThrow()));
        }
    }

    /** Replicas that are up and in sync go last, so that one of them is always left. */
    private static Comparator<Replica> leastUsefulFirst(Board board, Draft draft) {
        return Comparator.comparing(
                Replica::host,
                Comparator.comparing(draft::isSource)
                        .thenComparing(host -> host.registered)
                        .thenComparing(host -> host.state.up())
                        .thenComparing(host -> !host.state.leaving())
                        .thenComparingInt(host -> -draft.replicasInRackOf(host))
                        .thenComparing(host -> host == draft.leader())
                        .thenComparing(host -> host.open)
                        .thenComparingInt(host -> -board.replicas.count(draft.topic, host))
                        .thenComparingInt(host -> -board.replicas.total(host)));
    }
}
