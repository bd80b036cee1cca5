package io.barnabas.broker.mirror;

import java.nio.ByteBuffer;

import io.barnabas.metadata.image.MirrorImage;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.FetchResponse.PartitionData;
import io.barnabas.protocol.message.MetadataResponse.MetadataResponsePartition;
import io.barnabas.protocol.message.MetadataResponse.MetadataResponseTopic;
import io.barnabas.protocol.message.OffsetForLeaderEpochResponse;
import io.barnabas.protocol.record.RecordBatch;

/**
 * Decides what an answer of the source means for one partition. It reads only the headers of batches, has no state, and
 * does no I/O. No verdict removes a record that the source still has, or has lost.
 *
 * @param sourceTopicId zero if the source has no topic ids
 * @param firstEpoch the first leader epoch of this cluster
 * @param firstProducerId the first producer id of this cluster
 */
record MirrorRules(TopicPartition name, Uuid sourceTopicId, int firstEpoch, long firstProducerId) {
    static final int NONE = -1;

    /** The same in all formats. */
    private static final int MAGIC_AT = 16;
    /** So often the source must refuse an offset that it has. Its log may have changed between two requests. */
    static final int REFUSALS_TO_STOP = 3;

    /**
     * Where a copy stands.
     *
     * @param offset what is fetched next. It is above {@code logEnd} if the records between them are left out
     * @param epoch the leader epoch that the source must have before {@code offset}; −1 if nothing is compared
     * @param highestEpoch that of all copied batches; −1 if there is none
     */
    record Position(long offset, int epoch, long logEnd, int highestEpoch, boolean isEmpty) {}

    /**
     * Finds the leader in the source's metadata. One broker's metadata may be old, so a Stop needs {@link MissingPartitionReports}.
     *
     * @param partition null if the topic lacks it
     */
    MirrorVerdict locate(MetadataResponseTopic topic, MetadataResponsePartition partition, int highestEpoch) {
        var error = ErrorCode.of(topic.errorCode());
        if (error == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) {
            return new MirrorVerdict.Stop("The topic " + name.topic() + " was deleted at the source.");
        }
        if (error != ErrorCode.NONE) {
            return refused(error);
        }
        if (!sourceTopicId.equals(Uuid.ZERO) && !sourceTopicId.equals(topic.topicId())) {
            return topic.topicId().equals(Uuid.ZERO)
                    ? new MirrorVerdict.Wait("The source does not tell the id of the topic.")
                    : new MirrorVerdict.Stop(
                            "The topic " + name.topic() + " was deleted and created again at the source: its"
                                    + " id is " + topic.topicId() + " instead of " + sourceTopicId + ".");
        }
        if (partition == null) {
            return new MirrorVerdict.Stop(
                    "The source no longer has " + name + ". The topic was probably deleted and created again.");
        }
        if (partition.leaderId() < 0) {
            return new MirrorVerdict.Wait("The partition has no leader at the source.");
        }
        if (partition.leaderEpoch() >= 0 && partition.leaderEpoch() < highestEpoch) {
            return new MirrorVerdict.Stop(
                    "The source leads " + name + " in epoch " + partition.leaderEpoch() + ", but records" + " of epoch "
                            + highestEpoch + " were copied. The topic was probably deleted and created again.");
        }
        return new MirrorVerdict.FetchFrom(partition.leaderId(), partition.leaderEpoch());
    }

    /** Whether this metadata is about the topic that is copied, as far as ids can tell. */
    boolean isSameTopic(MetadataResponseTopic topic) {
        return name.topic().equals(topic.name())
                && topic.errorCode() == ErrorCode.NONE.code()
                && (sourceTopicId.equals(Uuid.ZERO) || sourceTopicId.equals(topic.topicId()));
    }

    /** Judges the source's answer to a Fetch from this position. */
    MirrorVerdict judge(Position at, PartitionData data) {
        var error = ErrorCode.of(data.errorCode());
        if (error == ErrorCode.OFFSET_OUT_OF_RANGE) {
            return new MirrorVerdict.AskForRange();
        }
        if (error != ErrorCode.NONE) {
            return refused(error);
        }
        if (data.divergingEpoch().epoch() >= 0) {
            return diverged(
                    at, data.divergingEpoch().epoch(), data.divergingEpoch().endOffset());
        }
        if (data.preferredReadReplica() >= 0) {
            return new MirrorVerdict.Wait("The source sends readers to a follower, but only a leader can be copied.");
        }
        var records =
                data.records() == null ? ByteBuffer.allocate(0) : data.records().buffer();
        return judgeBatches(at, records, data.highWatermark());
    }

    /** Judges where the last copied epoch ends at this leader, as version 12 of Fetch would. Returns the leader if it fits. */
    MirrorVerdict judgeEpochEnd(
            Position at, OffsetForLeaderEpochResponse.EpochEndOffset end, MirrorVerdict.FetchFrom leader) {
        if (end.errorCode() != ErrorCode.NONE.code()) {
            return refused(ErrorCode.of(end.errorCode()));
        }
        if (end.leaderEpoch() < 0 || end.endOffset() < 0) {
            return new MirrorVerdict.AskForRange();
        }
        return end.leaderEpoch() < at.epoch || end.endOffset() < at.offset
                ? diverged(at, end.leaderEpoch(), end.endOffset())
                : leader;
    }

    private MirrorVerdict diverged(Position at, int epoch, long end) {
        return end < at.offset
                ? lost(end, at.offset)
                : new MirrorVerdict.Stop(unknownEpoch(at) + " Its epoch before that one is " + epoch
                        + " and ends at offset " + end + ".");
    }

    /** The batches before a bad one are stored. The next Fetch then begins with the bad one. */
    private MirrorVerdict judgeBatches(Position at, ByteBuffer records, long highWatermark) {
        var batch = new RecordBatch();
        int end = records.position();
        long firstOffset = NONE;
        long nextOffset = at.isEmpty ? 0 : at.logEnd;
        int highestEpoch = at.highestEpoch;
        int lastEpoch = NONE;
        long lastTimestampMs = NONE;
        while (records.limit() - end > MAGIC_AT) {
            var objection = checkFormat(records, end, Math.max(nextOffset, at.offset));
            if (objection == null) {
                if (RecordBatch.statedSizeBytes(records, end) > records.limit() - end) {
                    // The size limit of the request has cut it off.
                    break;
                }
                objection = check(batch.wrap(records, end), nextOffset, highestEpoch);
            }
            if (objection != null) {
                if (firstOffset == NONE) {
                    return objection;
                }
                break;
            }
            firstOffset = firstOffset == NONE ? batch.baseOffset() : firstOffset;
            nextOffset = batch.nextOffset();
            lastEpoch = batch.partitionLeaderEpoch();
            highestEpoch = Math.max(highestEpoch, lastEpoch);
            lastTimestampMs = batch.maxTimestamp();
            end += batch.sizeBytes();
        }
        var batches = records.slice(records.position(), end - records.position());
        return new MirrorVerdict.Append(
                batches, restartOffset(at, firstOffset, highWatermark), lastEpoch, lastTimestampMs);
    }

    /**
     * The source sends whole batches, even if it has deleted their first records. So a log restarts only when its first
     * batch is known, or when there is none.
     */
    private static long restartOffset(Position at, long firstOffset, long highWatermark) {
        if (firstOffset == NONE) {
            return at.offset > at.logEnd && highWatermark == at.offset ? at.offset : NONE;
        }
        long start = Math.min(firstOffset, at.offset);
        return start == at.logEnd ? NONE : start;
    }

    private MirrorVerdict checkFormat(ByteBuffer records, int position, long offset) {
        byte magic = records.get(position + MAGIC_AT);
        if (magic == 0 || magic == 1) {
            return new MirrorVerdict.Stop("The source has records of the old message format v" + magic + " in " + name
                    + " at offset " + offset + ", which cannot be stored. Copy the topic again with --from-offset, and"
                    + " begin after them. \"barnabas assess\" says where they end.");
        }
        if (magic != RecordBatch.MAGIC
                || RecordBatch.statedSizeBytes(records, position) < RecordBatch.HEADER_SIZE_BYTES) {
            return new MirrorVerdict.Wait("The source sends a damaged batch at offset " + offset + ".");
        }
        return null;
    }

    private MirrorVerdict check(RecordBatch batch, long nextOffset, int highestEpoch) {
        int epoch = batch.partitionLeaderEpoch();
        if (batch.baseOffset() < nextOffset || batch.lastOffset() < batch.baseOffset()) {
            return stopAt(
                    batch,
                    "ends at offset " + batch.lastOffset() + ", which does not fit the records that were copied up to"
                            + " offset " + (nextOffset - 1));
        }
        if (epoch >= firstEpoch) {
            return stopAt(
                    batch, "has the leader epoch " + epoch + ", but this cluster's epochs begin at " + firstEpoch);
        }
        if (epoch >= 0 && epoch < highestEpoch) {
            return stopAt(batch, "has the leader epoch " + epoch + ", but an earlier one has " + highestEpoch);
        }
        long producerId = batch.producerId();
        if (firstProducerId > 0
                && producerId >= firstProducerId
                && producerId - firstProducerId < MirrorImage.OWN_PRODUCER_IDS) {
            return stopAt(batch, "has the producer id " + producerId + ", which this cluster may give to a producer");
        }
        return null;
    }

    private MirrorVerdict stopAt(RecordBatch batch, String flaw) {
        return new MirrorVerdict.Stop(
                "The source's batch of " + name + " at offset " + batch.baseOffset() + " " + flaw + ".");
    }

    /**
     * Explains OFFSET_OUT_OF_RANGE by the first offset and the log end of the source.
     *
     * @param refusals how often the source has given this error since the last success
     */
    MirrorVerdict judgeRange(Position at, long sourceStart, long sourceEnd, int refusals) {
        if (sourceEnd < at.offset) {
            return at.offset > at.logEnd
                    ? new MirrorVerdict.Stop("The copy of " + name + " should begin at offset " + at.offset
                            + ", but the source ends at offset " + sourceEnd + ".")
                    : lost(sourceEnd, at.offset);
        }
        if (sourceStart > at.offset || (sourceStart == at.offset && at.epoch != NONE)) {
            return new MirrorVerdict.Jump(sourceStart);
        }
        return at.epoch != NONE && refusals >= REFUSALS_TO_STOP
                ? new MirrorVerdict.Stop(unknownEpoch(at))
                : refused(ErrorCode.OFFSET_OUT_OF_RANGE);
    }

    /**
     * Whether the answer to a Fetch of this partition alone, without a session, shows that compaction has removed all
     * batches from this position to the high watermark.
     */
    static boolean showsGap(Position at, PartitionData data, int throttleTimeMs) {
        return throttleTimeMs == 0
                && data.errorCode() == ErrorCode.NONE.code()
                && data.divergingEpoch().epoch() < 0
                && data.preferredReadReplica() < 0
                && (data.records() == null || data.records().sizeBytes() == 0)
                && data.logStartOffset() <= at.offset
                && data.highWatermark() > at.offset;
    }

    private MirrorVerdict lost(long from, long to) {
        return new MirrorVerdict.Stop("The source has lost the records of " + name + " from offset " + from + " to "
                + (to - 1) + ", probably in an unclean election. This cluster keeps them, and may have the only copy.");
    }

    private String unknownEpoch(Position at) {
        return "The source has lost the records of " + name + " of leader epoch " + at.epoch + ", which end at offset "
                + (at.offset - 1) + ". This cluster keeps them, and may have the only copy.";
    }

    private static MirrorVerdict refused(ErrorCode error) {
        return new MirrorVerdict.Wait(
                error == ErrorCode.TOPIC_AUTHORIZATION_FAILED
                        ? "The source does not allow this broker to read the topic."
                        : "The source answers " + error + ".");
    }
}
