package io.barnabas.broker.tool.balance;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.Reassignments;
import io.barnabas.broker.client.Reassignments.Ongoing;
import io.barnabas.broker.client.balance.Move;
import io.barnabas.broker.client.balance.Plan;
import io.barnabas.broker.text.Size;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicPartition;

/** Starts, watches and takes back the reassignments of one command, a portion at a time. */
final class Moves {
    private static final int FIRST_POLL_MS = 25;
    /** A broker's metadata may lag behind the controller's list of reassignments for a moment. */
    private static final int DOUBTS = 3;

    private final Client client;
    private final Reassignments reassignments;
    private final DeadEnds deadEnds;
    private final Claim claim;
    private final Throttle throttle;
    private final Retries retries;
    private final Report report;
    private final Pace pace;
    private final Tally tally;
    private final long wantedRate;

    Moves(
            Client client,
            DeadEnds deadEnds,
            Claim claim,
            Throttle throttle,
            Retries retries,
            Report report,
            Pace pace,
            long wantedRate) {
        this.client = client;
        reassignments = new Reassignments(client);
        this.deadEnds = deadEnds;
        this.claim = claim;
        this.throttle = throttle;
        this.retries = retries;
        this.report = report;
        this.pace = pace;
        this.wantedRate = wantedRate;
        tally = new Tally();
    }

    static List<Move> of(Map<TopicPartition, Ongoing> ongoing) {
        List<Move> moves = new ArrayList<>();
        ongoing.forEach(
                (id, found) -> moves.add(new Move(id.topic(), id.partition(), found.before(), found.after(), 0, "")));
        return moves;
    }

    Tally tally() {
        return tally;
    }

    /** The noted moves that are under way. */
    List<Move> own() {
        var ongoing = retries.get(reassignments::list);
        return claim.note().moves().stream().filter(move -> runs(move, ongoing)).toList();
    }

    private static boolean runs(Move move, Map<TopicPartition, Ongoing> ongoing) {
        var found = ongoing.get(Look.id(move));
        return found != null && found.after().equals(move.after());
    }

    /** Finishes the moves of an earlier command. One to a leaving broker is taken back, as that may be dead. */
    void resume() {
        cancel(own().stream()
                .filter(move -> !Collections.disjoint(move.added(), deadEnds.leaving()))
                .toList());
        var rest = withoutDeadEnds(own());
        if (!rest.isEmpty()) {
            report.notice("Continuing " + Report.count(rest.size(), "move") + " of an earlier command.");
            throttle.setRate(wantedRate);
            watchOwn(throttle.prepare(rest));
        }
        throttle.restoreTopics();
    }

    private List<Move> withoutDeadEnds(List<Move> moves) {
        var stuck = retries.get(deadEnds::find);
        return moves.stream().filter(move -> !stuck.containsKey(Look.id(move))).toList();
    }

    /** Waits until no reassignment is under way, except for {@link DeadEnds} and the stalled ones, which it returns. */
    List<Move> awaitOthers() {
        while (true) {
            var others = withoutDeadEnds(of(retries.get(reassignments::list)));
            var stalled = retries.get(() -> deadEnds.stalled(others));
            if (stalled.size() == others.size()) {
                return stalled;
            }
            await(without(others, stalled), deadEnds::passes);
        }
    }

    /** Waits for those of the stalled moves that keep a replica on a leaving broker. Returns whether there were any. */
    boolean awaitStalled(List<Move> stalled) {
        var needed = stalled.stream().filter(deadEnds::holdsLeaving).toList();
        if (!needed.isEmpty()) {
            await(needed, deadEnds::includes);
        }
        return !needed.isEmpty();
    }

    private void await(List<Move> others, BiPredicate<Move, Look> givesUp) {
        report.notice("Waiting for reassignments that somebody else began: " + Hindrances.names(others) + " ...");
        watch(others, false, givesUp);
    }

    /** The moves of the partitions that the others do not move. */
    static List<Move> without(List<Move> moves, List<Move> others) {
        var ids = others.stream().map(Look::id).collect(Collectors.toSet());
        return moves.stream().filter(move -> !ids.contains(Look.id(move))).toList();
    }

    /**
     * Carries out the moves of a plan. Those that the cluster has outdated, or that need a broker that is down now, are
     * left to the next plan.
     *
     * @param stuck the {@link DeadEnds} that the plan replaces
     */
    void carryOut(Plan plan, Map<TopicPartition, Move> stuck) {
        tally.ahead(plan.moves());
        for (var portion : Portions.of(plan.moves(), pace)) {
            awaitOthers();
            var look = retries.get(() -> Look.at(client, portion));
            var possible = portion.stream()
                    .filter(move -> isPossible(move, look, stuck.get(Look.id(move))))
                    .toList();
            tally.begin(portion);
            if (possible.isEmpty()) {
                continue;
            }
            if (throttle.rate() == 0) {
                throttle.setRate(wantedRate);
            }
            throttle.cover(look.brokers().keySet());
            watchOwn(start(throttle.prepare(possible), stuck));
            throttle.restoreTopics();
        }
    }

    /**
     * A replacement may wait for a dead broker that the stuck move has waited for. Otherwise neither of two dead targets
     * could be removed.
     *
     * @param stuck the move that this one replaces, or null
     */
    private static boolean isPossible(Move move, Look look, Move stuck) {
        boolean replaces = stuck != null;
        return look.leader(move) >= 0
                && (replaces || look.partitions().get(Look.id(move)).all().equals(move.before()))
                && look.awaited(move).stream()
                        .allMatch(id -> look.brokers().containsKey(id)
                                || (replaces && stuck.after().contains(id)));
    }

    /** Returns the moves that have begun. Of the reassignments under way, only the stuck ones are replaced. */
    private List<Move> start(List<Move> moves, Map<TopicPartition, Move> stuck) {
        Set<Move> begun = new LinkedHashSet<>();
        claim.change(() -> {
            var ongoing = reassignments.list();
            var look = Look.at(client, moves);
            Map<TopicPartition, List<Integer>> targets = new TreeMap<>();
            List<TopicPartition> takenBack = new ArrayList<>();
            for (var move : moves) {
                var id = Look.id(move);
                boolean replaces = stuck.containsKey(id) && runs(stuck.get(id), ongoing);
                if (replaces || (!ongoing.containsKey(id) && look.hasOldReplicas(move))) {
                    targets.put(id, move.after());
                    begun.add(move);
                }
                // Without this, cancelling the replacement would leave the dead broker among the replicas.
                if (replaces
                        && look.mayTakeBack(move)
                        && move.before().containsAll(look.partitions().get(id).inSync())) {
                    takenBack.add(id);
                }
            }
            reassignments.cancel(takenBack);
            reassignments.start(targets);
        });
        return List.copyOf(begun);
    }

    private void watchOwn(List<Move> moves) {
        watch(moves, true, (move, look) -> false);
    }

    private void watch(List<Move> moves, boolean areOwn, BiPredicate<Move, Look> givesUp) {
        List<Move> unfinished = new ArrayList<>(moves);
        var growth = new Growth();
        var hindrances = new Hindrances(pace.stuckMs());
        var counter = areOwn ? tally : new Tally();
        int doubts = 0;
        for (int pauseMs = FIRST_POLL_MS; !unfinished.isEmpty(); pauseMs = Math.min(2 * pauseMs, pace.pollMs())) {
            retries.pause(doubts > 0 ? pace.pollMs() : pauseMs);
            claim.keep();
            var ongoing = retries.get(reassignments::list);
            var look = retries.get(() -> Look.at(client, moves));
            List<Move> undone = new ArrayList<>();
            for (var move : List.copyOf(unfinished)) {
                var replicas = look.partitions().get(Look.id(move));
                if (runs(move, ongoing) && !givesUp.test(move, look)) {
                    continue;
                }
                if (areOwn && replicas != null && !replicas.all().equals(move.after())) {
                    undone.add(move);
                } else if (!areOwn || !isCatchingUp(move, look)) {
                    unfinished.remove(move);
                    counter.done(move, look);
                }
            }
            doubts = undone.isEmpty() ? 0 : doubts + 1;
            if (doubts > DOUBTS) {
                throw new Stop(
                        Stop.Why.CANCELLED,
                        "Somebody else has cancelled or changed the move of " + Hindrances.names(undone) + ".");
            }
            growth.add(look);
            if (!unfinished.isEmpty()) {
                if (areOwn) {
                    throttle.cover(look.brokers().keySet());
                    adjustRate(growth.used(moves));
                }
                var advice = areOwn ? "" : " Kafka's kafka-reassign-partitions.sh --cancel ends the moves of others.";
                hindrances.news(unfinished, look, growth).forEach(reason -> report.notice(reason + advice));
                report.progress(counter.at(unfinished, look), areOwn ? throttle.rate() : 0);
            }
        }
    }

    /** A move that replaces another one ends without the replicas that only the first one had added. */
    private static boolean isCatchingUp(Move move, Look look) {
        return look.leader(move) >= 0
                && look.awaited(move).stream()
                        .anyMatch(id ->
                                move.added().contains(id) && look.brokers().containsKey(id));
    }

    private void adjustRate(long used) {
        long current = throttle.rate();
        long next = Growth.next(wantedRate, current, used);
        throttle.setRate(next);
        if (next > current) {
            report.notice("New records alone need " + new Size(used) + "/s, so the moves would not finish at "
                    + new Size(current) + "/s. The throttle is " + new Size(next) + "/s while that lasts.");
        }
    }

    /** Takes moves back, except those that would lose records by that. */
    void cancel(List<Move> moves) {
        if (moves.isEmpty()) {
            return;
        }
        claim.change(() -> {
            var ongoing = reassignments.list();
            var look = Look.at(client, moves);
            reassignments.cancel(moves.stream()
                    .filter(move -> runs(move, ongoing) && look.mayTakeBack(move))
                    .map(Look::id)
                    .toList());
        });
        restoreOrder(moves);
    }

    /** A cancelled move leaves the old replicas in another order, and thus with another preferred leader. */
    private void restoreOrder(List<Move> moves) {
        try {
            claim.change(() -> reorder(moves));
        } catch (ApiException e) {
            if (e.error() != ErrorCode.INVALID_REPLICA_ASSIGNMENT) {
                throw e;
            }
            // The controller refuses even a new order if the broker of a replica is no longer registered.
            report.notice("Some partitions have their old replicas, but may have another preferred leader. "
                    + e.getMessage());
        }
    }

    private static boolean isOutOfOrder(Move move, Look look) {
        return !move.onlyReorders()
                && look.hasOldReplicas(move)
                && !look.partitions().get(Look.id(move)).all().equals(move.before());
    }

    private void reorder(List<Move> moves) {
        var ongoing = reassignments.list();
        var look = Look.at(client, moves);
        Map<TopicPartition, List<Integer>> targets = new TreeMap<>();
        for (var move : moves) {
            if (!ongoing.containsKey(Look.id(move)) && isOutOfOrder(move, look)) {
                targets.put(Look.id(move), move.before());
            }
        }
        reassignments.start(targets);
    }
}
