package io.barnabas.protocol.mirror;

import java.util.Optional;

/**
 * DescribeMirror adds a note for each topic that was deleted here after its copy had ended. Its value is the id that
 * the topic had. Commands do not write these notes, and they take none of the room for notes.
 */
public final class DeletedTopicNotes {
    private static final String PREFIX = "deleted.topic.";

    private DeletedTopicNotes() {}

    public static String key(String topic) {
        return PREFIX + topic;
    }

    /** Of a second note, for a topic that was deleted while its applications used the source. */
    public static String unmovedKey(String topic) {
        return "unmoved.topic." + topic;
    }

    /** Of a second note, for a topic that had moved, and not by force. Its value is the sum of the offsets of the move. */
    public static String movedKey(String topic) {
        return "moved.topic." + topic;
    }

    /** Empty for all other notes. */
    public static Optional<String> topicOf(String key) {
        return key.startsWith(PREFIX) ? Optional.of(key.substring(PREFIX.length())) : Optional.empty();
    }
}
