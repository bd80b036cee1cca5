package io.barnabas.metadata.controller.mirror;

import io.barnabas.metadata.controller.decision.Decision;
import io.barnabas.metadata.image.MirroredTopic;
import io.barnabas.protocol.mirror.MirrorTopicState;

import static io.barnabas.metadata.controller.mirror.MirrorChange.notNow;

/**
 * Forgets the source: the action FINISH. A large mirror needs several decisions. Each leaves a valid mirror with fewer
 * topics or notes, and the last removes the source.
 */
public final class MirrorFinish {
    /** What one decision may use for topics and notes. The rest is for the source and the revision. */
    private static final int BUDGET = Decision.MAX_RECORDS - 100;

    private MirrorFinish() {}

    /** Returns whether the mirror is gone after this decision. */
    public static boolean step(MirrorChange change) {
        var mirror = change.image().mirror();
        mirror.topics().forEach(MirrorFinish::requireDone);
        int left = BUDGET;
        for (var name : change.mirror().storedTopics()) {
            var topic = mirror.topic(name);
            boolean opens = topic != null && !topic.isWritable();
            left -= change.mirror().recordsOf(name)
                    + (opens ? change.image().topics().byName(name).partitionCount() : 0);
            if (left < 0) {
                return false;
            }
            change.mirror().remove(name);
            if (opens) {
                change.startEpochs(topic);
            }
        }
        for (var key : mirror.notes().keySet()) {
            if (--left < 0) {
                return false;
            }
            change.mirror().note(key, null);
        }
        change.mirror().removeSource();
        return true;
    }

    private static void requireDone(MirroredTopic topic) {
        if (topic.isMirrored()) {
            throw notNow("Topic " + topic.name() + " is still mirrored. Cut it over, detach it or delete it first.");
        }
        // Opened again, it would acknowledge the writes of a forgotten producer, which nobody reads.
        if (topic.state() == MirrorTopicState.RETURNED) {
            throw notNow("Topic " + topic.name() + " has returned to the source. Delete it here first.");
        }
        if (MirrorRefusals.hasFenceToLift(topic)) {
            throw notNow(MirrorRefusals.fenced(topic, "be forgotten"));
        }
    }
}
