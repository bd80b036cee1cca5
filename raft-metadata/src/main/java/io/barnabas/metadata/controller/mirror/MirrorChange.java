package io.barnabas.metadata.controller.mirror;

import java.util.ArrayList;
import java.util.List;

import io.barnabas.metadata.controller.decision.Decision;
import io.barnabas.metadata.controller.decision.Refusal;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.metadata.image.MirrorRecords;
import io.barnabas.metadata.image.MirroredTopic;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.AlterMirrorRequest.MirrorTopicChange;
import io.barnabas.protocol.metadata.PartitionChangeRecord;
import io.barnabas.protocol.wire.ApiMessage;

/**
 * One decision about the mirror while it is being made. Whoever finds a reason against it throws {@link ApiException},
 * and all of it is dropped.
 */
public final class MirrorChange {
    private final MetadataImage image;
    private final long nowMs;
    private final MirrorRecords mirror;
    private final List<ApiMessage> others = new ArrayList<>();

    /** Begins a decision at a time in ms since 1970. */
    public MirrorChange(MetadataImage image, long nowMs) {
        this.image = image;
        this.nowMs = nowMs;
        this.mirror = new MirrorRecords(image.mirror());
    }

    public static ApiException invalid(String message) {
        return new ApiException(ErrorCode.INVALID_REQUEST, message);
    }

    /** For a request that is well-formed, but not allowed in the state of the mirror. */
    public static ApiException notNow(String message) {
        return new ApiException(ErrorCode.POLICY_VIOLATION, message);
    }

    /** For a request that the state of a topic does not allow. */
    public static ApiException notNow(MirroredTopic topic, String what) {
        var state =
                switch (topic.state()) {
                    case COPYING -> "it is being copied.";
                    case STOPPED -> "its copy has stopped. " + topic.reason();
                    case MOVED -> "it has moved here.";
                    case DETACHED -> "it is detached for a rehearsal.";
                    case CLOSED -> "it is on its way back to the source.";
                    case RETURNED -> "it has returned to the source.";
                };
        return notNow("Topic " + topic.name() + " cannot " + what + ", because " + state);
    }

    /** Throws a refusal unless it is null. */
    public static void require(Refusal refusal) {
        if (refusal != null) {
            throw new ApiException(refusal.error(), refusal.message());
        }
    }

    /** The metadata before this decision. */
    public MetadataImage image() {
        return image;
    }

    public long nowMs() {
        return nowMs;
    }

    public MirrorRecords mirror() {
        return mirror;
    }

    /** The topic of the mirror that a request names. */
    public MirroredTopic topic(MirrorTopicChange asked) {
        var topic = image.mirror().topic(asked.name());
        if (topic == null) {
            throw new ApiException(
                    ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "Topic " + asked.name() + " is not part of the mirror.");
        }
        if (!asked.topicId().equals(Uuid.ZERO) && !asked.topicId().equals(topic.topicId())) {
            throw new ApiException(
                    ErrorCode.INCONSISTENT_TOPIC_ID, "Topic " + asked.name() + " has been copied anew meanwhile.");
        }
        return topic;
    }

    /** Adds records about topics or producer ids. */
    public void add(List<? extends ApiMessage> records) {
        others.addAll(records);
        if (others.size() > Decision.MAX_RECORDS) {
            require(Refusal.tooLarge());
        }
        if (!records.isEmpty()) {
            mirror.touch();
        }
    }

    /**
     * Elects the leaders of a topic again. Who may write changes only together with the leader epoch, so that whatever
     * is still under way from before is refused.
     */
    void startEpochs(MirroredTopic topic) {
        add(image.topics().byId(topic.topicId()).partitions().stream()
                .map(partition -> new PartitionChangeRecord()
                        .topicId(topic.topicId())
                        .partitionId(partition.partition())
                        .leader(partition.leader()))
                .toList());
    }

    public List<ApiMessage> records() {
        var records = new ArrayList<>(others);
        records.addAll(mirror.records());
        if (records.size() > Decision.MAX_RECORDS) {
            require(Refusal.tooLarge());
        }
        return records;
    }
}
