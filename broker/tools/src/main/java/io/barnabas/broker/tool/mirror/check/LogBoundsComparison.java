package io.barnabas.broker.tool.mirror.check;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

import io.barnabas.broker.client.LogBound;
import io.barnabas.broker.tool.mirror.MirrorClusters;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.DescribeMirrorResponse.MirrorTopic;
import io.barnabas.protocol.message.MetadataResponse;
import io.barnabas.protocol.mirror.MirrorTopicState;

/** Compares the ids, the partitions and the bounds of topics, and finds the offsets at which records must be equal. */
final class LogBoundsComparison {
    private final MirrorClusters migration;
    private final ComparedCluster source;
    private final ComparedCluster copy;
    private final FirstDifferences findings;
    private final Map<String, MirrorTopic> topics = new TreeMap<>();
    private final List<OffsetSpan> spans = new ArrayList<>();
    private long uncopied;

    private LogBoundsComparison(
            MirrorClusters migration, ComparedCluster source, ComparedCluster copy, FirstDifferences findings) {
        this.migration = migration;
        this.source = source;
        this.copy = copy;
        this.findings = findings;
    }

    static LogBoundsComparison of(
            MirrorClusters migration,
            ComparedCluster source,
            ComparedCluster copy,
            Collection<String> topics,
            FirstDifferences findings) {
        var extents = new LogBoundsComparison(migration, source, copy, findings);
        extents.measure(List.copyOf(new TreeSet<>(topics)));
        return extents;
    }

    /** Whether only the mirror has written to a topic, so that the copy must have all that the source has. */
    static boolean isMirrored(MirrorTopic topic) {
        var state = MirrorTopicState.of(topic.state());
        return state == MirrorTopicState.COPYING || state == MirrorTopicState.STOPPED;
    }

    /** One for each partition that both sides have, sorted. */
    List<OffsetSpan> spans() {
        return spans;
    }

    /** The topics that both sides have. */
    Collection<MirrorTopic> topics() {
        return topics.values();
    }

    /** The offsets of the source beyond the ends of topics that are still mirrored. */
    long uncopied() {
        return uncopied;
    }

    MirrorTopic topicOf(OffsetSpan span) {
        return topics.get(span.place().topic());
    }

    /** The copy follows the source, so it is asked first: whatever it has then, the source must have later. */
    private void measure(List<String> names) {
        var ourStarts = copy.bounds(names, LogBound.START);
        var ourEnds = copy.bounds(names, LogBound.HIGH_WATERMARK);
        // A topic that is still mirrored now had no records of its own when its end was read.
        var state = migration.state();
        for (var theirs : source.client().metadata(names).topics()) {
            var topic = state.topic(theirs.name());
            if (topic == null) {
                throw new ApiException(
                        ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "Topic " + theirs.name() + " is not in the mirror.");
            }
            if (isSame(topic, theirs)) {
                topics.put(topic.name(), topic);
            }
        }
        var theirStarts = source.bounds(topics.keySet(), LogBound.START);
        var theirEnds = source.bounds(topics.keySet(), LogBound.LOG_END);
        for (var place : new TreeSet<>(ourEnds.keySet())) {
            if (ourStarts.containsKey(place) && theirStarts.containsKey(place) && theirEnds.containsKey(place)) {
                add(
                        new OffsetSpan(place, theirStarts.get(place), theirEnds.get(place)),
                        new OffsetSpan(place, ourStarts.get(place), ourEnds.get(place)));
            }
        }
    }

    private boolean isSame(MirrorTopic topic, MetadataResponse.MetadataResponseTopic theirs) {
        var name = topic.name();
        if (theirs.errorCode() == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.code()) {
            findings.add(CopyDifference.of(name, "The source does not have it any more."));
            return false;
        }
        if (theirs.errorCode() != ErrorCode.NONE.code()) {
            var error = ErrorCode.of(theirs.errorCode());
            throw new ApiException(error, "The source does not describe topic " + name + ": " + error.message());
        }
        if (!theirs.topicId().equals(Uuid.ZERO)
                && !topic.sourceTopicId().equals(Uuid.ZERO)
                && !theirs.topicId().equals(topic.sourceTopicId())) {
            findings.add(CopyDifference.of(
                    name,
                    "The source has deleted it and created it again. Its id was " + topic.sourceTopicId() + ", and is "
                            + theirs.topicId() + "."));
            return false;
        }
        int theirCount = theirs.partitions().size();
        int ourCount = isMirrored(topic)
                ? topic.partitionCount()
                : topic.movedAtOffsets().size();
        if (theirCount < ourCount || (theirCount > ourCount && isMirrored(topic))) {
            findings.add(CopyDifference.of(
                    name,
                    "It has " + theirCount + " partitions at the source, and " + ourCount + " in the copy."
                            + (theirCount > ourCount ? " \"barnabas mirror sync\" adds the others." : "")));
        }
        return true;
    }

    private void add(OffsetSpan theirs, OffsetSpan ours) {
        var place = ours.place();
        var topic = topicOf(ours);
        long from = Math.max(theirs.from(), at(topic.fromOffsets(), place));
        long to = ours.to();
        if (!isMirrored(topic)) {
            to = at(topic.movedAtOffsets(), place);
        } else if (ours.from() > from) {
            findings.add(CopyDifference.at(
                    place, from, "The source has records from there on, but the copy begins at " + ours.from() + "."));
        }
        if (to > theirs.to()) {
            findings.add(CopyDifference.at(
                    place, theirs.to(), "The log of the source ends there, but the copy goes on to " + to + "."));
        }
        if (isMirrored(topic)) {
            uncopied += Math.max(0, theirs.to() - Math.max(from, to));
        }
        spans.add(new OffsetSpan(place, Math.max(from, ours.from()), Math.min(to, theirs.to())));
    }

    /** The offset of a partition in a list of the mirror; -1 if it has none. */
    static long at(List<Long> offsets, TopicPartition place) {
        return place.partition() < offsets.size() ? offsets.get(place.partition()) : -1;
    }
}
