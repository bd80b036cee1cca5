package io.barnabas.broker.tool.balance;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.Deadline;
import io.barnabas.broker.client.Layouts;
import io.barnabas.broker.client.OwnConfigs;
import io.barnabas.broker.client.OwnConfigs.Setting;
import io.barnabas.broker.client.Reassignments;
import io.barnabas.broker.client.balance.Move;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;

/**
 * Changes the configs that moves need, and restores them. Each earlier value is in the {@link Note} before it is
 * replaced, and comes back unless somebody else has set another one since. The rate is a default of all brokers, so rates of single brokers are deleted meanwhile.
 */
final class Throttle {
    static final String MIN_IN_SYNC = "min.insync.replicas";
    static final List<String> RATES =
            List.of("leader.replication.throttled.rate", "follower.replication.throttled.rate");
    static final String LEADERS = "leader.replication.throttled.replicas";
    static final String FOLLOWERS = "follower.replication.throttled.replicas";

    private final Client client;
    private final OwnConfigs configs;
    private final Claim claim;
    private final Retries retries;
    private final Report report;
    private final Set<Integer> covered = new HashSet<>();
    private final Set<Setting> leftAlone = new HashSet<>();
    /** The cluster may still show one of these, if a broker lags or a change got no response. */
    private final Set<String> formerRates = new HashSet<>();

    private long rate;

    Throttle(Client client, Claim claim, Retries retries, Report report) {
        this.client = client;
        configs = new OwnConfigs(client);
        this.claim = claim;
        this.retries = retries;
        this.report = report;
    }

    /** Whether this is one of the settings that moves may need changed. */
    static boolean changes(Setting setting) {
        return (setting.isOfTopic() ? List.of(LEADERS, FOLLOWERS, MIN_IN_SYNC) : RATES).contains(setting.key());
    }

    /** The rate that this command has set; 0 if it has set none. */
    long rate() {
        return rate;
    }

    void setRate(long bytesPerSecond) {
        if (bytesPerSecond == rate) {
            return;
        }
        Map<Setting, Optional<String>> ours = new HashMap<>();
        RATES.forEach(key -> ours.put(Setting.ofAllBrokers(key), Optional.of(Long.toString(bytesPerSecond))));
        var current = retries.get(() -> current(ours.keySet()));
        RATES.stream()
                .map(Setting::ofAllBrokers)
                .map(claim.note().ours()::get)
                .filter(Objects::nonNull)
                .forEach(formerRates::add);
        claim.write(claim.note().with(current, ours), ours);
        rate = bytesPerSecond;
    }

    /** Makes the rate count on brokers that have one of their own. One that does not answer is tried next time. */
    void cover(Collection<Integer> running) {
        for (int broker : running) {
            if (covered.contains(broker)) {
                continue;
            }
            try {
                var settings =
                        RATES.stream().map(key -> Setting.ofBroker(broker, key)).toList();
                var own = current(settings);
                own.values().removeIf(Optional::isEmpty);
                if (!own.isEmpty()) {
                    var deleted = new HashMap<>(own);
                    deleted.replaceAll((setting, value) -> Optional.empty());
                    claim.write(claim.note().with(own, deleted), Map.of());
                    configs.write(deleted);
                }
                covered.add(broker);
            } catch (ApiException e) {
                if (!Reassignments.isTemporary(e)) {
                    throw e;
                }
            }
        }
    }

    /**
     * Reads the values that are set, without defaults. A broker that lags may still show an earlier rate of this command.
     * That is replaced by the latest one, so that it is not taken for an operator's choice.
     */
    private Map<Setting, Optional<String>> current(Collection<Setting> settings) {
        var own = own(settings, configs.read(settings));
        own.replaceAll((setting, value) ->
                setting.name().isEmpty() && value.filter(formerRates::contains).isPresent()
                        ? Optional.ofNullable(claim.note().ours().get(setting))
                        : value);
        return own;
    }

    private static Map<Setting, Optional<String>> own(
            Collection<Setting> settings, Map<Setting, OwnConfigs.Value> values) {
        Map<Setting, Optional<String>> own = new HashMap<>();
        settings.forEach(setting -> own.put(
                setting,
                Optional.ofNullable(values.get(setting))
                        .filter(OwnConfigs.Value::isOwn)
                        .map(OwnConfigs.Value::text)));
        return own;
    }

    /** Notes moves and throttles their replicas. Returns them, or the first ones if the note has no room for all. */
    List<Move> prepare(List<Move> moves) {
        var ours = lists(moves);
        Set<Setting> asked = new HashSet<>(ours.keySet());
        ours.keySet().forEach(setting -> asked.add(Setting.ofTopic(setting.name(), MIN_IN_SYNC)));
        var values = retries.get(() -> configs.read(asked));
        var minimums = minimums(moves, values);
        ours.putAll(minimums);
        // Continued moves keep their values, or a crash before the write would make these look like somebody else's.
        ours.replaceAll((setting, value) ->
                Optional.ofNullable(claim.note().ours().get(setting)).or(() -> value));
        var note = claim.note().with(own(ours.keySet(), values), ours).withMoves(moves);
        // Moves that are noted already must stay so.
        if (note.text().length() > Note.MAX_CHARS && claim.note().moves().isEmpty()) {
            if (moves.size() > 1) {
                return prepare(moves.subList(0, moves.size() / 2));
            }
            throw new ApiException(
                    ErrorCode.INVALID_CONFIG,
                    "The lists of throttled replicas of topic " + moves.get(0).topic()
                            + " are too long to be restored afterwards. Delete " + LEADERS + " and " + FOLLOWERS + ".");
        }
        // A user who may not change these configs could not restore them either, and the note would stay.
        retries.run(() -> configs.validate(ours));
        claim.write(note, Map.of());
        claim.change(() -> configs.write(ours));
        minimums.forEach((setting, value) -> report.notice("Topic " + setting.name() + " has fewer replicas than "
                + MIN_IN_SYNC + ", which is " + value.orElseThrow() + " during its moves, so that writes go on."));
        return moves;
    }

    private static Map<Setting, Optional<String>> lists(List<Move> moves) {
        Map<Setting, Optional<String>> lists = new HashMap<>();
        moves.stream()
                .filter(move -> !move.added().isEmpty())
                .collect(Collectors.groupingBy(Move::topic))
                .forEach((topic, own) -> {
                    lists.put(Setting.ofTopic(topic, LEADERS), list(own, Move::before));
                    lists.put(Setting.ofTopic(topic, FOLLOWERS), list(own, Move::added));
                });
        return lists;
    }

    private static Optional<String> list(List<Move> moves, Function<Move, List<Integer>> brokers) {
        return Optional.of(moves.stream()
                .flatMap(move -> brokers.apply(move).stream().map(broker -> move.index() + ":" + broker))
                .collect(Collectors.joining(",")));
    }

    /**
     * A partition with fewer replicas than min.insync.replicas needs only those. A new replica counts at once, so
     * writes with acks=all would fail until it has caught up.
     */
    private static Map<Setting, Optional<String>> minimums(List<Move> moves, Map<Setting, OwnConfigs.Value> values) {
        Map<Setting, Integer> lowest = new HashMap<>();
        for (var move : moves) {
            var setting = Setting.ofTopic(move.topic(), MIN_IN_SYNC);
            if (!move.added().isEmpty()
                    && values.containsKey(setting)
                    && Integer.parseInt(values.get(setting).text())
                            > move.before().size()) {
                lowest.merge(setting, move.before().size(), Math::min);
            }
        }
        Map<Setting, Optional<String>> minimums = new HashMap<>();
        lowest.forEach((setting, replicas) -> minimums.put(setting, Optional.of(replicas.toString())));
        return minimums;
    }

    /** Restores the configs of topics, and forgets the moves. Precondition: none of these is under way. */
    void restoreTopics() {
        var topics = noted(Setting::isOfTopic);
        if (!topics.isEmpty() || !claim.note().moves().isEmpty()) {
            claim.change(() -> configs.write(due(topics)));
            claim.write(claim.note().without(topics.keySet()).withMoves(List.of()), Map.of());
        }
    }

    /** Those of some earlier values that must come back. */
    private Map<Setting, Optional<String>> due(Map<Setting, Optional<String>> earlier) {
        var due = new HashMap<>(earlier);
        var values = current(earlier.keySet());
        values.forEach((setting, value) -> {
            if (claim.note().isChoiceOfOthers(setting, value)) {
                due.remove(setting);
                value.ifPresent(text -> leftAlone.add(setting));
            }
        });
        return due;
    }

    /**
     * Restores everything, and deletes the note unless it has {@link Cordons}. Only a broker itself takes its rate, so the note stays for those that
     * are still down at the deadline. Returns these.
     */
    Set<Integer> restore(Deadline deadline, int pollMs) {
        restoreTopics();
        var away = restoreBrokers();
        if (!away.isEmpty() && !deadline.hasPassed()) {
            report.notice("Waiting for the brokers " + away + ", to restore their throttle ...");
        }
        while (!away.isEmpty() && !deadline.hasPassed()) {
            retries.pause(pollMs);
            claim.keep();
            away = restoreBrokers();
        }
        var defaults = noted(setting -> setting.broker().isEmpty());
        var due = retries.get(() -> due(defaults));
        if (!away.isEmpty()) {
            claim.write(claim.note().without(defaults.keySet()), due);
        } else if (claim.note().cordoned().isEmpty()) {
            claim.deleteNote(due);
        } else {
            claim.write(claim.note().without(claim.note().throttled()), due);
        }
        rate = 0;
        covered.clear();
        return away;
    }

    /** A sentence, after a space, about the result of {@link #restore}. */
    String restored(Set<Integer> away) {
        if (!away.isEmpty()) {
            return " The brokers " + away + " are down. When they are back, \"barnabas cluster balance --cancel\""
                    + " restores their throttle.";
        }
        return " The throttle is as it was before"
                + (leftAlone.isEmpty()
                        ? "."
                        : ", except for " + Report.count(leftAlone.size(), "value")
                                + " that somebody else has changed.");
    }

    private Set<Integer> restoreBrokers() {
        Set<Integer> away = new TreeSet<>();
        for (var node : retries.get(new Layouts(client)::registered)) {
            var own = noted(setting -> setting.broker().equals(Optional.of(node.brokerId())));
            if (own.isEmpty()) {
                continue;
            }
            retries.run(claim::check);
            try {
                configs.write(due(own));
                claim.write(claim.note().without(own.keySet()), Map.of());
            } catch (ApiException e) {
                if (!Reassignments.isTemporary(e)) {
                    throw e;
                }
                away.add(node.brokerId());
            }
        }
        return away;
    }

    private Map<Setting, Optional<String>> noted(Predicate<Setting> which) {
        Map<Setting, Optional<String>> some = new HashMap<>(claim.note().earlier());
        some.keySet().removeIf(which.negate().or(Cordons::is));
        return some;
    }
}
