package io.barnabas.metadata.controller.mirror;

import io.barnabas.metadata.controller.decision.Refusal;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.metadata.image.MirroredTopic;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.mirror.MirrorFence;
import io.barnabas.protocol.mirror.MirrorTopicState;

/** What cannot be done to a topic because it belongs to the mirror. */
public final class MirrorRefusals {
    private MirrorRefusals() {}

    /** Null if a client may give the topic this many partitions. */
    public static Refusal ofNewPartitions(MetadataImage image, String name, int count) {
        var topic = image.mirror().topic(name);
        if (topic == null) {
            return null;
        }
        if (topic.isWritable()) {
            // Otherwise it could not be closed for the way back.
            return count <= MirrorPartitions.MAX_PARTITIONS
                    ? null
                    : new Refusal(
                            ErrorCode.POLICY_VIOLATION,
                            "Topic " + name + " can have at most " + MirrorPartitions.MAX_PARTITIONS
                                    + " partitions until `barnabas mirror finish`.");
        }
        return new Refusal(
                ErrorCode.POLICY_VIOLATION,
                topic.isMirrored()
                        ? "Topic " + name + " is a copy from another cluster. Add the partitions there, and run"
                                + " `barnabas mirror sync`."
                        : "Topic " + name + " is closed, because it goes back to the cluster that it came from.");
    }

    /** Null if a client may delete the topic. */
    public static Refusal ofDeletion(MetadataImage image, String name) {
        var topic = image.mirror().topic(name);
        if (topic != null && topic.state() == MirrorTopicState.CLOSED) {
            return new Refusal(ErrorCode.POLICY_VIOLATION, unreturned(topic));
        }
        return topic != null && hasFenceToLift(topic)
                ? new Refusal(ErrorCode.POLICY_VIOLATION, fenced(topic, "be deleted"))
                : null;
    }

    public static String unreturned(MirroredTopic topic) {
        return "Topic " + topic.name() + " is on its way back, and may have records that the source lacks."
                + " Run `barnabas mirror back` to its end first.";
    }

    /** If such a topic were forgotten, its producers could write to neither cluster. */
    static boolean hasFenceToLift(MirroredTopic topic) {
        return topic.fence() != MirrorFence.NONE && topic.state() != MirrorTopicState.MOVED;
    }

    static String fenced(MirroredTopic topic, String what) {
        return "Topic " + topic.name() + " cannot " + what
                + " while a write block keeps its producers from the source. Run" + " `barnabas mirror "
                + commandThatLifts(topic) + "` first.";
    }

    static String commandThatLifts(MirroredTopic topic) {
        return topic.state() == MirrorTopicState.CLOSED ? "back" : "cancel";
    }
}
