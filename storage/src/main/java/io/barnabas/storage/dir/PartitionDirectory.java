package io.barnabas.storage.dir;

import java.util.Optional;

import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.Uuid;

/** Directory names of partitions, as Kafka writes them: {@code <topic>-<partition>} with an optional state suffix. */
public final class PartitionDirectory {
    /** The partition was deleted; its files will be deleted after a delay. */
    public static final String DELETE_SUFFIX = "-delete";
    /** An unfinished copy of a log from another log directory. */
    public static final String FUTURE_SUFFIX = "-future";
    /** The log belongs to no partition of this broker. */
    public static final String STRAY_SUFFIX = "-stray";

    private static final int MAX_NAME_LENGTH = 255;

    private PartitionDirectory() {}

    public static String name(TopicPartition partition) {
        return partition.topic() + "-" + partition.partition();
    }

    /** The name for a directory that is about to be deleted. A new id makes it unique. */
    public static String deleteName(TopicPartition partition, Uuid newId) {
        return suffixed(partition, newId, DELETE_SUFFIX);
    }

    /** The name for the directory of a log that belongs to no partition of this broker. A new id makes it unique. */
    public static String strayName(TopicPartition partition, Uuid newId) {
        return suffixed(partition, newId, STRAY_SUFFIX);
    }

    /**
     * The name for the directory that a log is copied to. A new id makes it unique. If the topic's name is too long, it
     * exceeds the limit for file names.
     */
    public static String futureName(TopicPartition partition, Uuid newId) {
        return name(partition) + uniquePart(newId, FUTURE_SUFFIX);
    }

    /** The partition whose copy a directory of this name holds; empty for all other names. */
    public static Optional<TopicPartition> parseFuture(String name) {
        int dot = name.lastIndexOf('.');
        return dot < 1 || !name.endsWith(FUTURE_SUFFIX) ? Optional.empty() : parse(name.substring(0, dot));
    }

    /** The partition in the name of a stray log's directory; empty for all other names. */
    public static Optional<TopicPartition> parseStray(String name) {
        int dot = name.lastIndexOf('.');
        return dot < 1 || !name.endsWith(STRAY_SUFFIX) ? Optional.empty() : parse(name.substring(0, dot));
    }

    /** Whether the name of a partition's topic leaves room for {@link #futureName}. */
    public static boolean mayMove(TopicPartition partition) {
        return futureName(partition, Uuid.ZERO).length() <= MAX_NAME_LENGTH;
    }

    private static String uniquePart(Uuid newId, String suffix) {
        return String.format(".%016x%016x", newId.mostSignificantBits(), newId.leastSignificantBits()) + suffix;
    }

    private static String suffixed(TopicPartition partition, Uuid newId, String suffix) {
        var ownPart = "-" + partition.partition() + uniquePart(newId, suffix);
        int room = MAX_NAME_LENGTH - ownPart.length();
        var topic = partition.topic();
        return (topic.length() > room ? topic.substring(0, room) : topic) + ownPart;
    }

    public static boolean isSuffixed(String name) {
        return name.endsWith(DELETE_SUFFIX) || name.endsWith(FUTURE_SUFFIX) || name.endsWith(STRAY_SUFFIX);
    }

    /** The partition of a plain directory name; empty if the name is not of that form. */
    public static Optional<TopicPartition> parse(String name) {
        int dash = name.lastIndexOf('-');
        if (dash < 1 || dash == name.length() - 1 || isSuffixed(name)) {
            return Optional.empty();
        }
        try {
            int partition = Integer.parseInt(name.substring(dash + 1));
            return partition < 0 || name.charAt(dash + 1) == '+'
                    ? Optional.empty()
                    : Optional.of(new TopicPartition(name.substring(0, dash).intern(), partition));
        } catch (NumberFormatException e) {
            return Optional.empty();
        }
    }
}
