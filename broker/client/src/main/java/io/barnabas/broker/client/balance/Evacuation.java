package io.barnabas.broker.client.balance;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Takes the replicas off leaving brokers. A replica in a crowded rack is better than none, so racks only advise. */
final class Evacuation {
    private Evacuation() {}

    /** Places the largest partitions first, while the disks have the most room. */
    static void run(Board board) {
        board.drafts.stream()
                .filter(draft -> draft.replicas().stream()
                        .anyMatch(replica -> replica.host().state.leaving()))
                .sorted(Comparator.comparingLong(draft -> -draft.size))
                .forEach(draft -> evacuate(board, draft));
    }

    /** The controller refuses a reassignment that names an unregistered broker, so all of these must go at once. */
    static void replaceUnregistered(Board board, Draft draft) {
        replace(board, draft, host -> !host.registered);
    }

    private static void evacuate(Board board, Draft draft) {
        if (draft.isOffline()) {
            board.cannot(draft, Targets.OFFLINE);
            return;
        }
        Optional<String> lack = Targets.lack(board, draft, draft.unregistered());
        if (lack.isPresent()) {
            board.cannot(draft, lack.get());
            return;
        }
        replaceUnregistered(board, draft);
        replace(board, draft, host -> host.state.leaving());
    }

    private static void replace(Board board, Draft draft, Predicate<Host> mustGo) {
        List<Replica> lostFirst = draft.replicas().stream()
                .filter(replica -> mustGo.test(replica.host()))
                .sorted(Comparator.comparing(replica -> draft.isSource(replica.host())))
                .toList();
        for (Replica replica : lostFirst) {
            Optional<Host> target = Targets.forMove(board, replica, host -> true);
            if (target.isEmpty()) {
                board.cannot(draft, Targets.lack(board, draft, 1).orElseThrow());
                return;
            }
            BrokerState broker = replica.host().state;
            draft.because("Broker " + broker.id() + (broker.up() ? " is leaving." : " is gone."));
            board.replicas.move(replica, target.get());
        }
    }
}
