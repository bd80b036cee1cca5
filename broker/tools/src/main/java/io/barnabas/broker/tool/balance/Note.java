package io.barnabas.broker.tool.balance;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.barnabas.broker.client.MoveNotes;
import io.barnabas.broker.client.OwnConfigs.Setting;
import io.barnabas.broker.client.balance.Move;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;

/**
 * What a command must undo, as it is stored in the cluster.
 *
 * @param command the name of the command that wrote it
 * @param timeMs when it did, by its own clock
 * @param earlier the values that settings had before the command changed them; empty if they had none
 * @param ours the values that the command gave these settings; none for those that it deleted
 * @param moves the reassignments that the command may have begun
 */
record Note(
        String command,
        long timeMs,
        Map<Setting, Optional<String>> earlier,
        Map<Setting, String> ours,
        List<Move> moves) {
    /** A config may have 32,767 characters. The rest is for the rates of brokers, which are added later. */
    static final int MAX_CHARS = 24_000;

    private static final String OURS = "set ";

    Note {
        earlier = Map.copyOf(earlier);
        ours = Map.copyOf(ours);
        moves = List.copyOf(moves);
    }

    static Note empty(String command) {
        return new Note(command, 0, Map.of(), Map.of(), List.of());
    }

    /**
     * Notes that settings go from their current values to the next ones. For one that is noted already, the older value
     * stays, unless somebody else has set the current one.
     */
    Note with(Map<Setting, Optional<String>> current, Map<Setting, Optional<String>> next) {
        Map<Setting, Optional<String>> allEarlier = new HashMap<>(earlier);
        Map<Setting, String> allOurs = new HashMap<>(ours);
        next.forEach((setting, value) -> {
            if (!earlier.containsKey(setting) || isChoiceOfOthers(setting, current.get(setting))) {
                allEarlier.put(setting, current.get(setting));
            }
            allOurs.compute(setting, (key, old) -> value.orElse(null));
        });
        return new Note(command, timeMs, allEarlier, allOurs, moves);
    }

    /**
     * Whether somebody else has given a noted setting this value. A deleted throttle does not count, because Kafka's
     * tool deletes all of them when it cancels or verifies a move.
     */
    boolean isChoiceOfOthers(Setting setting, Optional<String> value) {
        return !value.equals(earlier.get(setting))
                && !value.equals(Optional.ofNullable(ours.get(setting)))
                && (value.isPresent() || setting.key().equals(Throttle.MIN_IN_SYNC));
    }

    Note without(Collection<Setting> settings) {
        Map<Setting, Optional<String>> rest = new HashMap<>(earlier);
        settings.forEach(rest::remove);
        Map<Setting, String> restOfOurs = new HashMap<>(ours);
        settings.forEach(restOfOurs::remove);
        return new Note(command, timeMs, rest, restOfOurs, moves);
    }

    /** The brokers that a removal has cordoned. */
    List<Integer> cordoned() {
        return earlier.keySet().stream()
                .filter(Cordons::is)
                .map(setting -> setting.broker().orElseThrow())
                .sorted()
                .toList();
    }

    /** The noted settings without the cordons. */
    List<Setting> throttled() {
        return earlier.keySet().stream().filter(Throttle::changes).toList();
    }

    Note withMoves(List<Move> newMoves) {
        return new Note(command, timeMs, earlier, ours, newMoves);
    }

    Note signed(String newCommand, long newTimeMs) {
        return new Note(newCommand, newTimeMs, earlier, ours, moves);
    }

    /** A sentence, after a space, about topics with a lowered min.insync.replicas; empty if there are none. */
    String lowered() {
        var topics = earlier.keySet().stream()
                .filter(setting -> setting.key().equals(Throttle.MIN_IN_SYNC))
                .map(Setting::name)
                .sorted()
                .collect(Collectors.joining(", "));
        return topics.isEmpty()
                ? ""
                : " Until a command restores it, " + Throttle.MIN_IN_SYNC + " stays lowered for " + topics + ".";
    }

    /** Entries with semicolons between them. Neither names of topics nor the noted values can contain one. */
    String text() {
        var entries = new TreeSet<String>();
        earlier.forEach((setting, value) -> entries.add(entry(setting, value)));
        ours.forEach((setting, value) -> entries.add(OURS + entry(setting, Optional.of(value))));
        moves.forEach(move -> entries.add(
                "move " + move.topic() + " " + move.index() + " " + ids(move.before()) + " " + ids(move.after())));
        return "by " + timeMs + " " + command
                + entries.stream().map(";"::concat).collect(Collectors.joining());
    }

    private static String entry(Setting setting, Optional<String> value) {
        // A bar ends each value, so that an empty one survives trimming.
        return (setting.isOfTopic() ? "topic " : "broker ") + setting.name() + " " + setting.key()
                + value.map(text -> " " + text + "|").orElse("");
    }

    private static String ids(List<Integer> ids) {
        return ids.stream().map(String::valueOf).collect(Collectors.joining(","));
    }

    private static List<Integer> ids(String text) {
        return Stream.of(text.split(",", -1)).map(Integer::valueOf).toList();
    }

    /** Reads what {@link #text} has written, and throws ApiException for anything else. */
    static Note parse(String text) {
        try {
            var entries = List.of(text.split(";", -1));
            var head = entries.get(0).split(" ", 3);
            Map<Setting, Optional<String>> earlier = new HashMap<>();
            List<Move> moves = new ArrayList<>();
            Map<Setting, String> ours = new HashMap<>();
            for (var entry : entries.subList(1, entries.size())) {
                if (entry.startsWith("move ")) {
                    var words = entry.split(" ", 5);
                    moves.add(new Move(words[1], Integer.parseInt(words[2]), ids(words[3]), ids(words[4]), 0, ""));
                } else if (entry.startsWith(OURS)) {
                    parse(
                            entry.substring(OURS.length()),
                            (setting, value) -> value.ifPresent(set -> ours.put(setting, set)));
                } else {
                    parse(entry, earlier::put);
                }
            }
            return new Note(head[2], Long.parseLong(head[1]), earlier, ours, moves);
        } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
            throw new ApiException(
                    ErrorCode.INVALID_CONFIG,
                    "The config " + MoveNotes.NOTE + " of all brokers cannot be read. If no newer version of this"
                            + " command wrote it, delete it, and check the replication throttles.");
        }
    }

    private static void parse(String entry, BiConsumer<Setting, Optional<String>> found) {
        var words = entry.split(" ", 4);
        var setting =
                switch (words[0]) {
                    case "topic" -> Setting.ofTopic(words[1], words[2]);
                    case "broker" ->
                        words[1].isEmpty()
                                ? Setting.ofAllBrokers(words[2])
                                : Setting.ofBroker(Integer.parseInt(words[1]), words[2]);
                    default -> throw new IllegalArgumentException(entry);
                };
        // Whoever may write the note must not get other configs changed with the rights of the next user.
        if (!Throttle.changes(setting) && !Cordons.is(setting)) {
            throw new IllegalArgumentException(entry);
        }
        found.accept(
                setting,
                words.length < 4 ? Optional.empty() : Optional.of(words[3].substring(0, words[3].lastIndexOf('|'))));
    }
}
