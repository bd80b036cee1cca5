package io.barnabas.broker.balance;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.barnabas.broker.telemetry.Family;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.metadata.image.MoveCause;
import io.barnabas.protocol.TopicPartition;

/** The metrics of reassignments. Only the active controller counts those under way, so a dashboard may add them up. */
final class BalanceMetrics {
    private static final String OTHER = "other";

    private BalanceMetrics() {}

    /** Returns all families. The image is null on a controller that is not active. */
    static List<Family> of(MetadataImage image, BalanceStatus status, int stalledMoves) {
        var moves = Family.gauge("barnabas_balance_moves", "Reassignments under way", "cause");
        var underWay = image == null ? Map.<String, Integer>of() : underWay(image, status);
        var causes = new ArrayList<>(List.of(OTHER));
        for (var cause : MoveCause.AUTOMATIC) {
            causes.add(cause.label());
        }
        causes.forEach(cause -> moves.add(underWay.getOrDefault(cause, 0), cause));
        var states = Family.gauge("barnabas_balance_state", "1 for the state of the automatic balance", "state");
        for (var state : BalanceStatus.State.values()) {
            states.add(state == status.state() ? 1 : 0, state.label());
        }
        var waiting = Family.gauge("barnabas_balance_waiting_moves", "Automatic moves that are planned and not begun")
                .add(status.waiting());
        var stalled = Family.gauge(
                        "barnabas_balance_stalled_moves", "Reassignments that copy nothing or do not catch up")
                .add(stalledMoves);
        return List.of(moves, states, waiting, stalled);
    }

    private static Map<String, Integer> underWay(MetadataImage image, BalanceStatus status) {
        var own = new HashMap<TopicPartition, OwnMove>();
        status.moves().forEach(move -> own.put(move.partition(), move));
        var counts = new HashMap<String, Integer>();
        for (var topic : image.topics().all()) {
            for (var partition : topic.partitions()) {
                if (partition.isReassigning()) {
                    var move = own.get(new TopicPartition(topic.name(), partition.partition()));
                    counts.merge(move == null ? OTHER : move.cause().label(), 1, Integer::sum);
                }
            }
        }
        return counts;
    }
}
