package io.barnabas.broker.tool.mirror.move;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.LogBound;
import io.barnabas.broker.tool.mirror.MigrationFinding;
import io.barnabas.broker.tool.mirror.MirrorClusters;
import io.barnabas.broker.tool.mirror.SchemaMigration;
import io.barnabas.broker.tool.mirror.check.RecordVerification;
import io.barnabas.broker.tool.mirror.check.StoredBatchReader;
import io.barnabas.broker.tool.mirror.check.VerificationDepth;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.DescribeMirrorResponse.MirrorTopic;
import io.barnabas.protocol.record.Compression;
import io.barnabas.protocol.record.Record;

/**
 * Whether topics can go back with the same offsets. A producer cannot choose offsets, leave gaps or write markers. So
 * the source must end where the copy did, and the new records must follow without a gap.
 */
final class BackRules {
    static final String ALTERNATIVES = "With other offsets, MirrorMaker 2 can copy the topics back. With the same ones,"
            + " \"barnabas hand-back\" gives the disks of a stopped single node to Kafka, after \"barnabas mirror finish\".";

    /** Records age until they are written. These three allow for a slow source. */
    private static final long MARGIN_MS = 10_000;

    private static final long MS_PER_PARTITION = 100;
    private static final long BYTES_PER_MS = 1_000;

    private static final int FETCH_OF_KAFKA_3_7 = 16;

    private final MirrorClusters migration;
    private final ChosenTopics topics;
    private final List<MigrationFinding> obstacles = new ArrayList<>();
    private long records;
    private long bytes;
    private int partitions;

    private BackRules(MirrorClusters migration, ChosenTopics topics) {
        this.migration = migration;
        this.topics = topics;
    }

    /** A step for {@link StepRepeater} that only reads. */
    static BackRules check(MirrorClusters migration, ChosenTopics topics) {
        var rules = new BackRules(migration, topics);
        if (!topics.isEmpty()) {
            collect(rules.obstacles, rules::checkTopics);
        }
        return rules;
    }

    /** Turns the refusal of a check into an obstacle, so that the other checks still run. */
    static void collect(List<MigrationFinding> obstacles, Runnable check) {
        try {
            check.run();
        } catch (ApiException e) {
            if (e.error() != ErrorCode.POLICY_VIOLATION) {
                throw e;
            }
            obstacles.add(MigrationFinding.obstacle(e.getMessage()));
        }
    }

    List<MigrationFinding> obstacles() {
        return obstacles;
    }

    /** How many the source still lacks. */
    long newRecords() {
        return records;
    }

    private void checkTopics() {
        var source = migration.source();
        var metadata = new SourceTopicMetadata(source, topics);
        SchemaMigration.writerAtSource(source, topics.names()).ifPresent(obstacles::add);
        var from = checkEnds(source);
        var configs = source.configs().ofTopics(topics.names());
        var reader = new StoredBatchReader(migration.target());
        boolean allReplicasSuffice = source.supports(ApiKey.FETCH, FETCH_OF_KAFKA_3_7);
        var all = new ArrayList<TopicWriteLimits>();
        for (var theirs : metadata.all()) {
            var topic = topics.state().topic(theirs.name());
            if (theirs.partitions().size() != topic.partitionCount()) {
                obstacles.add(MigrationFinding.obstacle(topic.name() + " has "
                        + CutOverPhrases.count(topic.partitionCount(), "partition") + " here and "
                        + theirs.partitions().size() + " at the source. Add the missing ones first."));
            }
            var limits = new TopicWriteLimits(configs.get(topic.name()));
            var written = new HashSet<Integer>();
            for (var place : ChosenTopics.places(topic)) {
                collect(
                        obstacles,
                        () -> readNew(reader, topics, place, from.get(place), (record, compression) -> {
                            limits.add(record, compression);
                            written.add(place.partition());
                            records++;
                            bytes += PartitionWriteBack.mostBytesOf(record);
                        }));
            }
            theirs.partitions().stream()
                    .filter(each -> written.contains(each.partitionIndex()))
                    .forEach(each -> limits.add(each, allReplicasSuffice));
            partitions += written.size();
            all.add(limits);
        }
        compareForced();
        long nowMs = migration.clock().nowMs();
        long doneMs = nowMs + MARGIN_MS + partitions * MS_PER_PARTITION + bytes / BYTES_PER_MS;
        all.forEach(limits -> obstacles.addAll(limits.obstacles(nowMs, doneMs)));
    }

    /** Returns the first offset of each partition that no earlier command has written back. */
    private Map<TopicPartition, Long> checkEnds(Client source) {
        var starts = source.partitions().bounds(topics.names(), LogBound.START);
        var ends = source.partitions().bounds(topics.names(), LogBound.LOG_END);
        var from = new HashMap<TopicPartition, Long>();
        for (var place : topics.places()) {
            long movedAt = topics.movedAt(place);
            long end = ends.getOrDefault(place, movedAt);
            from.put(place, movedAt);
            collect(obstacles, () -> {
                if (end > movedAt
                        && BackNote.of(topics.state(), topics.state().topic(place.topic()))
                                .isPresent()) {
                    long to = Math.min(end, topics.led(place).logEnd());
                    PartitionWriteBack.requireOurs(
                            source, topics, place, Math.max(movedAt, starts.getOrDefault(place, 0L)), to);
                    from.put(place, to);
                } else if (end != movedAt) {
                    throw impossible(place + " moved at offset " + movedAt + ", but ends at " + end + " at the source, "
                            + (end > movedAt ? "where others have written." : "which has lost records."));
                }
            });
        }
        return from;
    }

    /** These were never compared, and a source that had failed may have other records below the same end. */
    private void compareForced() {
        new RecordVerification(migration)
                .run(topics.where(MirrorTopic::forced).names(), VerificationDepth.COMPACTED_IN_FULL).stream()
                        .forEach(difference -> obstacles.add(MigrationFinding.obstacle(
                                impossible(difference.sentence()).getMessage())));
    }

    /** Passes on the records from an offset to our high watermark, as long as a producer can repeat them. */
    static void readNew(
            StoredBatchReader reader,
            ChosenTopics topics,
            TopicPartition place,
            long from,
            BiConsumer<Record, Compression> records) {
        var led = topics.led(place);
        long to = led.highWatermark();
        if (to < topics.movedAt(place)) {
            throw StepRepeater.notYet(place + " ends at " + to + " here, below the offset at which it moved.");
        }
        if (from >= to) {
            return;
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
            try (var cursor = batch.cursor()) {
                while (cursor.advance()) {
                    if (cursor.offset() >= from) {
                        records.accept(cursor.record(), batch.compression());
                    }
                }
            }
            next[0] = batch.nextOffset();
        });
        if (next[0] < to) {
            throw compacted(place, next[0]);
        }
    }

    private static ApiException compacted(TopicPartition place, long offset) {
        return impossible("Compaction has removed new records of " + place + " at offset " + offset + " or after it.");
    }

    static ApiException impossible(String why) {
        return CutOverPhrases.refusal("There is no way back with the same offsets. " + why + " " + ALTERNATIVES);
    }
}
