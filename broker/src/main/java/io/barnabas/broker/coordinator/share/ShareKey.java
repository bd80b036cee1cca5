package io.barnabas.broker.coordinator.share;

import io.barnabas.protocol.Uuid;

/** Names a share partition: one partition of a topic, as one share group sees it. */
public record ShareKey(String groupId, Uuid topicId, int partition) {
    /** Reads what {@link #toString} writes; null if the text is malformed. A group id may have colons too. */
    public static ShareKey parse(String text) {
        int afterTopic = text.lastIndexOf(':');
        int afterGroup = text.lastIndexOf(':', afterTopic - 1);
        if (afterGroup < 0 || text.substring(0, afterGroup).trim().isEmpty()) {
            return null;
        }
        try {
            return new ShareKey(
                    text.substring(0, afterGroup),
                    Uuid.parse(text.substring(afterGroup + 1, afterTopic)),
                    Integer.parseInt(text.substring(afterTopic + 1)));
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    /** Returns the key as it stands in a FindCoordinator request. Its hash chooses the coordinator. */
    @Override
    public String toString() {
        return groupId + ":" + topicId + ":" + partition;
    }
}
