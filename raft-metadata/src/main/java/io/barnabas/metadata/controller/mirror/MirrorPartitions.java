package io.barnabas.metadata.controller.mirror;

import java.util.Arrays;
import java.util.BitSet;

import io.barnabas.metadata.image.TopicImage;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.AlterMirrorRequest.MirrorTopicChange;

import static io.barnabas.metadata.controller.mirror.MirrorChange.invalid;

/** Checks what an AlterMirror request says about the partitions of a topic. */
public final class MirrorPartitions {
    /** A topic moves in one decision, which needs a record for each partition and some more. */
    public static final int MAX_PARTITIONS = 9_000;

    private MirrorPartitions() {}

    /** The offset of each partition; -1 for those that the request leaves out. */
    public static long[] offsets(MirrorTopicChange topic, int count) {
        var offsets = new long[count];
        Arrays.fill(offsets, -1);
        var seen = new BitSet();
        for (var partition : topic.partitions()) {
            int index = partition.index();
            if (index < 0 || index >= count) {
                throw new ApiException(
                        ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
                        "Topic " + topic.name() + " has no partition " + index + ".");
            }
            if (seen.get(index)) {
                throw invalid("The request names " + topic.name() + "-" + index + " twice.");
            }
            if (partition.offset() < -1) {
                throw invalid(
                        "The offset " + partition.offset() + " of " + topic.name() + "-" + index + " is negative.");
            }
            seen.set(index);
            offsets[index] = partition.offset();
        }
        return offsets;
    }

    /**
     * Where the copy of each partition ends. What the command has seen holds only if the topic has neither more
     * partitions nor other leaders now.
     */
    static long[] ends(MirrorTopicChange topic, TopicImage here) {
        long[] ends = offsets(topic, here.partitionCount());
        if (topic.partitions().size() < ends.length) {
            throw new ApiException(
                    ErrorCode.INVALID_PARTITIONS,
                    "Topic " + topic.name() + " has " + ends.length + " partitions, but the request names "
                            + topic.partitions().size() + ".");
        }
        for (var partition : topic.partitions()) {
            if (partition.leaderEpoch() != -1
                    && partition.leaderEpoch()
                            != here.partition(partition.index()).leaderEpoch()) {
                throw new ApiException(
                        ErrorCode.FENCED_LEADER_EPOCH,
                        "The leader of " + topic.name() + "-" + partition.index()
                                + " has changed since the end of its copy was read.");
            }
        }
        return ends;
    }
}
