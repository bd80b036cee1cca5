package io.barnabas.metadata.controller;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

import io.barnabas.metadata.image.BrokerImage;
import io.barnabas.metadata.image.ConfigsImage.ResourceType;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.metadata.image.MoveCause;
import io.barnabas.metadata.image.ReplicaMove;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.IncrementalAlterConfigsRequest;
import io.barnabas.protocol.message.IncrementalAlterConfigsRequest.AlterConfigsResource;
import io.barnabas.protocol.message.IncrementalAlterConfigsRequest.AlterableConfig;
import io.barnabas.protocol.move.MoveTask;

/**
 * The undo log that the commands of release 0.3.0 keep in a default of all brokers, while they move replicas themselves.
 * No other class knows its form. Its entries, with semicolons between them:
 *
 * <pre>
 * by TIME COMMAND
 * topic|broker NAME KEY [VALUE|]       the value before the command changed it
 * set topic|broker NAME KEY VALUE|     the value that the command gave it
 * move TOPIC PARTITION OLD,IDS NEW,IDS
 * </pre>
 */
public final class LegacyMoveNote {
    /** A command that is at work changes the value every few seconds. */
    public static final String KEY = "balance.note";

    private static final String LOCK = "balance.commands";
    private static final String CORDON = "cordoned.log.dirs";
    private static final String LEADER_RATE = "leader.replication.throttled.rate";
    private static final Set<String> OF_BROKERS = Set.of(LEADER_RATE, "follower.replication.throttled.rate", CORDON);
    private static final Set<String> OF_TOPICS = Set.of(
            "leader.replication.throttled.replicas",
            "follower.replication.throttled.replicas",
            EffectiveConfigs.MIN_INSYNC_REPLICAS);
    private static final String REMOVAL = "cluster remove ";
    /** After this time without a new note, commands of 0.3.0 take over from each other. */
    private static final long SILENT_MS = 20_000;

    private static final byte SET = 0;
    private static final byte DELETE = 1;

    private record NotedConfig(ResourceType type, String name, String key) {}

    private final MetadataImage image;
    /** Null stands for no value. */
    private final Map<NotedConfig, String> earlier = new LinkedHashMap<>();

    private final Map<NotedConfig, String> ofCommand = new HashMap<>();
    private final List<ReplicaMove> moves = new ArrayList<>();
    private final MoveTask task;
    private final long rate;
    private final long writtenMs;

    /** Returns null if there is no note. */
    public static String text(MetadataImage image) {
        return image.configs().of(ResourceType.BROKER, "").get(KEY);
    }

    /** Reads the note, which must exist. Throws IllegalArgumentException with a sentence if it is damaged. */
    LegacyMoveNote(MetadataImage image) {
        this.image = image;
        try {
            var entries = List.of(text(image).split(";", -1));
            var head = entries.get(0).split(" ", 3);
            writtenMs = Long.parseLong(head[1]);
            task = head[2].startsWith(REMOVAL)
                    ? MoveTask.remove(Integer.parseInt(head[2].substring(REMOVAL.length())))
                    : head[2].startsWith("topic") ? MoveTask.replicate(List.of(), 0) : MoveTask.BALANCE;
            entries.stream().skip(1).filter(entry -> !entry.startsWith("move ")).forEach(this::readConfig);
            // The commands only ever lowered a minimum, so restoring one must not lower it.
            earlier.entrySet()
                    .removeIf(each -> each.getKey().key().equals(EffectiveConfigs.MIN_INSYNC_REPLICAS)
                            && each.getValue() != null
                            && Integer.parseInt(each.getValue().strip())
                                    < Integer.parseInt(ofCommand.getOrDefault(each.getKey(), "0")));
            var noted = ofCommand.get(new NotedConfig(ResourceType.BROKER, "", LEADER_RATE));
            rate = noted == null ? MoveTask.DEFAULT_RATE : Math.max(MoveTask.LOWEST_RATE, Long.parseLong(noted));
            entries.stream().filter(entry -> entry.startsWith("move ")).forEach(this::readMove);
        } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
            throw new IllegalArgumentException(
                    "The config " + KEY
                            + " of all brokers cannot be read. Delete it, and check the replication throttles.",
                    e);
        }
    }

    private void readConfig(String entry) {
        boolean isOfCommand = entry.startsWith("set ");
        var words = entry.substring(isOfCommand ? "set ".length() : 0).split(" ", 4);
        boolean isOfTopic = words[0].equals("topic");
        // Whoever may write the note must not get other configs changed by the controller.
        if (!(isOfTopic ? OF_TOPICS : OF_BROKERS).contains(words[2])) {
            throw new IllegalArgumentException(entry);
        }
        (isOfCommand ? ofCommand : earlier)
                .put(
                        new NotedConfig(isOfTopic ? ResourceType.TOPIC : ResourceType.BROKER, words[1], words[2]),
                        words.length < 4 ? null : words[3].substring(0, words[3].lastIndexOf('|')));
    }

    private void readMove(String entry) {
        var words = entry.split(" ", 5);
        var topic = image.topics().byName(words[1]);
        moves.add(new ReplicaMove(
                topic == null ? Uuid.ZERO : topic.id(),
                Integer.parseInt(words[2]),
                MoveCause.JOB,
                ids(words[3]),
                ids(words[4]),
                List.of(),
                rate,
                "A command of release 0.3.0 began it."));
    }

    private static List<Integer> ids(String text) {
        return Stream.of(text.split(",", -1)).map(Integer::valueOf).distinct().toList();
    }

    /** A command whose clock differs much counts as dead. That is safe, because it ends when it misses its lock. */
    boolean isCommandAtWork(long wallClockMs) {
        return image.configs().of(ResourceType.BROKER, "").containsKey(LOCK)
                && writtenMs > wallClockMs - SILENT_MS
                && writtenMs < wallClockMs + SILENT_MS;
    }

    MoveTask task() {
        return task;
    }

    long rate() {
        return rate;
    }

    List<ReplicaMove> movesUnderWay() {
        return moves.stream().filter(move -> move.isUnderWay(image.topics())).toList();
    }

    /** The brokers that still have the cordon of a removal. */
    List<Integer> cordoned() {
        return image.cluster().brokers().stream()
                .map(BrokerImage::id)
                .filter(id -> {
                    var cordon = new NotedConfig(ResourceType.BROKER, id.toString(), CORDON);
                    return earlier.containsKey(cordon) && isDue(cordon);
                })
                .toList();
    }

    /** Restores the configs, and deletes the note and the lock. A command that still runs ends when it misses the lock. */
    IncrementalAlterConfigsRequest undo() {
        var values = new LinkedHashMap<>(earlier);
        values.keySet().removeIf(config -> !isDue(config));
        values.put(new NotedConfig(ResourceType.BROKER, "", KEY), null);
        values.put(new NotedConfig(ResourceType.BROKER, "", LOCK), null);
        var resources = new LinkedHashMap<String, AlterConfigsResource>();
        values.forEach((config, value) -> resources
                .computeIfAbsent(config.type() + " " + config.name(), key -> new AlterConfigsResource()
                        .resourceType(config.type().id())
                        .resourceName(config.name()))
                .configs()
                .add(new AlterableConfig()
                        .name(config.key())
                        .value(value)
                        .configOperation(value == null ? DELETE : SET)));
        return new IncrementalAlterConfigsRequest().resources(List.copyOf(resources.values()));
    }

    /** A value that somebody else has set since stays. A deleted throttle does not count: Kafka's tool deletes them all. */
    private boolean isDue(NotedConfig config) {
        var current = image.configs().of(config.type(), config.name()).get(config.key());
        boolean exists = config.type() == ResourceType.TOPIC
                ? image.topics().byName(config.name()) != null
                : config.name().isEmpty()
                        || image.cluster().brokers().stream()
                                .anyMatch(broker -> config.name().equals(Integer.toString(broker.id())));
        return exists
                && (current == null ? config.key().contains(".throttled.") : current.equals(ofCommand.get(config)));
    }
}
