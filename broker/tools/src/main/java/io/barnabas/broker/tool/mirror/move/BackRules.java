package io.barnabas.broker.tool.mirror.move;

import java.util.function.Consumer;

import io.barnabas.broker.client.LogBound;
import io.barnabas.broker.tool.mirror.MirrorClusters;
import io.barnabas.broker.tool.mirror.check.RecordVerification;
import io.barnabas.broker.tool.mirror.check.StoredBatchReader;
import io.barnabas.broker.tool.mirror.check.VerificationDepth;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.message.DescribeMirrorResponse.MirrorTopic;
import io.barnabas.protocol.record.RecordBatch;

/**
 * Whether topics can go back with the same offsets. A producer cannot choose offsets, leave gaps or write markers. So
 * the source must end where the copy did, and the new records must follow without a gap.
 */
final class BackRules {
    static final String ALTERNATIVES = "With other offsets, MirrorMaker 2 can copy the topics back. With the same ones,"
            + " \"barnabas hand-back\" gives the disks of a stopped single node to Kafka.";

    private final MirrorClusters migration;

    BackRules(MirrorClusters migration) {
        this.migration = migration;
    }

    /**
     * A step for {@link StepRepeater} that only reads.
     *
     * @return the number of new records
     */
    long require(ChosenTopics topics) {
        if (topics.isEmpty()) {
            return 0;
        }
        requireUnchangedSource(topics);
        var reader = new StoredBatchReader(migration.target());
        long records = 0;
        for (var place : topics.places()) {
            records += readNew(reader, topics, place, topics.movedAt(place), batch -> {});
        }
        return records;
    }

    private void requireUnchangedSource(ChosenTopics topics) {
        var source = new SourceTopicMetadata(migration.source(), topics);
        for (var topic : topics.topics()) {
            if (source.partitionCount(topic.name()) != topic.partitionCount()) {
                throw CutOverPhrases.refusal(
                        topic.name() + " has " + CutOverPhrases.count(topic.partitionCount(), "partition")
                                + " here and " + source.partitionCount(topic.name())
                                + " at the source. Add the missing ones first.");
            }
        }
        var ends = migration.source().partitions().bounds(topics.names(), LogBound.LOG_END);
        for (var place : topics.places()) {
            long gained = ends.get(place) - topics.movedAt(place);
            if (gained != 0) {
                throw impossible(place + " moved at offset " + topics.movedAt(place) + ", but ends at "
                        + ends.get(place) + " at the source, "
                        + (gained > 0 ? "where others have written." : "which has lost records."));
            }
        }
        // These were never compared, and a source that had failed may have other records below the same end.
        new RecordVerification(migration)
                .run(topics.where(MirrorTopic::forced).names(), VerificationDepth.COMPACTED_IN_FULL)
                .ifPresent(difference -> {
                    throw impossible(difference.sentence());
                });
    }

    /**
     * Passes on the batches from an offset to our high watermark, as long as a producer can repeat them.
     *
     * @return the number of records
     */
    static long readNew(
            StoredBatchReader reader,
            ChosenTopics topics,
            TopicPartition place,
            long from,
            Consumer<RecordBatch> batches) {
        var led = topics.led(place);
        long to = led.highWatermark();
        if (to < topics.movedAt(place)) {
            throw StepRepeater.notYet(place + " ends at " + to + " here, below the offset at which it moved.");
        }
        if (from >= to) {
            return 0;
        }
        if (led.logStart() > from) {
            throw impossible("The new records of " + place + " below offset " + led.logStart() + " are deleted here.");
        }
        long[] next = {from};
        reader.read(place, from, to, StoredBatchReader.Isolation.UNCOMMITTED, batch -> {
            if (batch.isTransactional() || batch.isControl()) {
                throw impossible(place + " has a transaction or its marker at offset " + batch.baseOffset() + ".");
            }
            if (batch.baseOffset() > next[0] || batch.count() != batch.lastOffsetDelta() + 1) {
                throw compacted(place, next[0]);
            }
            batches.accept(batch);
            next[0] = batch.nextOffset();
        });
        if (next[0] < to) {
            throw compacted(place, next[0]);
        }
        return to - from;
    }

    private static ApiException compacted(TopicPartition place, long offset) {
        return impossible("Compaction has removed new records of " + place + " at offset " + offset + " or after it.");
    }

    static ApiException impossible(String why) {
        return CutOverPhrases.refusal("There is no way back with the same offsets. " + why + " " + ALTERNATIVES);
    }
}
