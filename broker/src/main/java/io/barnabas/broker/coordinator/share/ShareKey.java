package io.barnabas.broker.coordinator.share;

import io.barnabas.protocol.Uuid;

/** Names a share partition: one partition of a topic, as one share group sees it. */
public record ShareKey(String groupId, Uuid topicId, int partition) {
    /** Returns the key as it stands in a FindCoordinator request. Its hash chooses the coordinator. */
    @Override
    public String toString() {
        return groupId + ":" + topicId + ":" + partition;
    }
}
