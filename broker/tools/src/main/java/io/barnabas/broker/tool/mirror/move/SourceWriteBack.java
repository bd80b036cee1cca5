package io.barnabas.broker.tool.mirror.move;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.ConfigAdmin;
import io.barnabas.broker.client.LogBound;
import io.barnabas.broker.tool.mirror.MirrorClusters;
import io.barnabas.broker.tool.mirror.check.StoredBatchReader;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.message.DescribeMirrorResponse.MirrorTopic;
import io.barnabas.protocol.mirror.MirrorAction;

/** Writes the new records to the source, for {@code back}. Steps for {@link StepRepeater}. */
final class SourceWriteBack {
    private static final String TIMESTAMP_TYPE = "message.timestamp.type";

    private final MirrorClusters migration;
    /** Another command may open a topic again, so a partition is complete only up to an offset. */
    private final Map<TopicPartition, Long> completeTo = new HashMap<>();

    SourceWriteBack(MirrorClusters migration) {
        this.migration = migration;
    }

    private static boolean hasNewRecords(ChosenTopics topics, TopicPartition place) {
        return topics.led(place).logEnd() > topics.movedAt(place);
    }

    static ChosenTopics withNewRecords(ChosenTopics topics) {
        return topics.where(
                topic -> ChosenTopics.places(topic).stream().anyMatch(place -> hasNewRecords(topics, place)));
    }

    /** A warning if the source replaces the timestamps of new records. Only reads. */
    Optional<String> newTimestamps(ChosenTopics topics) {
        var names = withNewRecords(topics).names();
        if (!names.isEmpty()) {
            var configs = migration.source().configs().values(ConfigAdmin.Type.TOPIC, names, TIMESTAMP_TYPE);
            names.removeIf(name -> !"LogAppendTime".equals(configs.get(name)));
        }
        return names.isEmpty()
                ? Optional.empty()
                : Optional.of("The source uses LogAppendTime for " + CutOverPhrases.topics(names)
                        + ", so the new records get new timestamps there: the time of their return.");
    }

    /** @param topics as seen in this turn, so that two commands cannot note different producers */
    void requireProducers(ChosenTopics topics, long turn) {
        var lacking = withNewRecords(topics).where(topic -> note(topics, topic).producerId() < 0);
        if (lacking.isEmpty()) {
            return;
        }
        var producer = migration.source().partitions().newProducer();
        if (producer.errorCode() == ErrorCode.CLUSTER_AUTHORIZATION_FAILED.code()) {
            throw CutOverPhrases.refusal("The source's user needs the permission WRITE on the topics.");
        }
        Client.check(producer.errorCode(), null);
        var note = new BackNote(producer.producerId(), producer.producerEpoch());
        new AlterMirrorCalls(migration).send(MirrorAction.NOTE, lacking, turn, note::addTo);
    }

    void requireRecords(ChosenTopics topics) {
        var places = topics.places().stream()
                .filter(place -> topics.led(place).logEnd() > completeTo.getOrDefault(place, topics.movedAt(place)))
                .toList();
        if (places.isEmpty()) {
            return;
        }
        var source = migration.source();
        var names = places.stream().map(TopicPartition::topic).distinct().toList();
        var leaders = source.partitions().knowing(new SourceTopicMetadata(source, topics).all());
        var configs = source.configs().ofTopics(names);
        configs.values().forEach(result -> Client.check(result.errorCode(), result.errorMessage()));
        var starts = source.partitions().bounds(names, LogBound.START);
        var replicated = source.partitions().bounds(names, LogBound.HIGH_WATERMARK);
        var ends = source.partitions().bounds(names, LogBound.LOG_END);
        var ours = new StoredBatchReader(migration.target());
        for (var place : places) {
            long movedAt = topics.movedAt(place);
            long end = Math.min(ends.get(place), topics.led(place).logEnd());
            if (end < movedAt) {
                throw BackRules.impossible(place + " has lost records at the source, and ends at " + end + ".");
            }
            if (replicated.get(place) < end) {
                throw StepRepeater.notYet("The source has not replicated the last records of " + place + ".");
            }
            var resending = new PartitionWriteBack(
                    place,
                    movedAt,
                    note(topics, topics.state().topic(place.topic())),
                    leaders,
                    new TopicWriteLimits(configs.get(place.topic())).mostBatchBytes());
            PartitionWriteBack.requireOurs(source, topics, place, Math.max(movedAt, starts.get(place)), end);
            migration.output().progress("Writing the new records of " + place + " to the source.");
            resending.send(ours, topics, end);
            completeTo.put(place, topics.led(place).logEnd());
        }
    }

    private static BackNote note(ChosenTopics topics, MirrorTopic topic) {
        return BackNote.of(topics.state(), topic).orElseThrow();
    }
}
