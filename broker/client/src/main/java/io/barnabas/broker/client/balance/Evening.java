package io.barnabas.broker.client.balance;

import java.util.List;

/** Makes the counts of a {@link Tally} as even as the rules allow, with few moves. */
final class Evening {
    private Evening() {}

    static void run(Tally tally) {
        Tally.Cost before = tally.cost();
        List<Piece> pieces =
                tally.open.stream().flatMap(host -> tally.pieces(host).stream()).toList();
        List<Host> hosts = pieces.stream().map(Piece::host).toList();

        DirectSteps.take(tally);
        Cycles.cancel(tally);

        // Direct steps are guesses. If they led to another layout that is only as good, the plan must stay empty.
        if (!tally.cost().isBelow(before)) {
            for (int i = 0; i < pieces.size(); i++) {
                if (pieces.get(i).host() != hosts.get(i)) {
                    tally.move(pieces.get(i), hosts.get(i));
                }
            }
        }
    }
}
