package io.barnabas.broker.share.groups;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

import io.barnabas.broker.controlplane.Cluster;
import io.barnabas.broker.coordinator.share.ShareKey;
import io.barnabas.broker.job.CompletableFutures;
import io.barnabas.broker.share.state.ShareStates;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.message.DescribeShareGroupOffsetsResponse.DescribeShareGroupOffsetsResponsePartition;
import io.barnabas.protocol.message.DescribeShareGroupOffsetsResponse.DescribeShareGroupOffsetsResponseTopic;

/** Finds the start offsets and the lag of a share group. Any thread; never blocks. */
public final class ShareOffsetLookup {
    private static final int UNKNOWN_COUNT = -1;

    private final Cluster cluster;
    private final ShareStates states;
    private final LatestOffsets latest;

    private record Entry(
            TopicPartition name,
            DescribeShareGroupOffsetsResponsePartition answer,
            CompletableFuture<ShareStates.Summary> summary) {}

    public ShareOffsetLookup(Cluster cluster, ShareStates states, LatestOffsets latest) {
        this.cluster = cluster;
        this.states = states;
        this.latest = latest;
    }

    /** Sets the offsets and errors of the partitions. Those without state keep their values. */
    public CompletableFuture<Void> fill(String groupId, List<DescribeShareGroupOffsetsResponseTopic> topics) {
        var entries = new ArrayList<Entry>();
        var summaries = new HashMap<ShareKey, CompletableFuture<ShareStates.Summary>>();
        for (var topic : topics) {
            for (var answer : topic.partitions()) {
                var name = new TopicPartition(topic.topicName(), answer.partitionIndex());
                if (!groupId.isEmpty() && cluster.contains(name)) {
                    var summary = summaries.computeIfAbsent(
                            new ShareKey(groupId, topic.topicId(), name.partition()),
                            key -> states.summary(key).toCompletableFuture());
                    entries.add(new Entry(name, answer, summary));
                }
            }
        }
        // The state is read first, so that it cannot be ahead of the high watermark.
        return CompletableFutures.allOf(summaries.values())
                .thenCompose(done -> latest.of(entries.stream()
                        .filter(entry -> hasLag(entry.summary().join()))
                        .map(Entry::name)
                        .collect(Collectors.toCollection(LinkedHashSet::new))))
                .thenAccept(ends -> entries.forEach(entry -> fill(entry, ends.get(entry.name()))));
    }

    private static boolean hasLag(ShareStates.Summary summary) {
        return summary.error() == ErrorCode.NONE
                && summary.startOffset() != ShareStates.NO_OFFSET
                && summary.deliveryCompleteCount() != UNKNOWN_COUNT;
    }

    private static void fill(Entry entry, LatestOffsets.Latest end) {
        var summary = entry.summary().join();
        var error = hasLag(summary) ? end.error() : summary.error();
        if (error == ErrorCode.NONE) {
            entry.answer().startOffset(summary.startOffset()).leaderEpoch(summary.leaderEpoch());
            if (hasLag(summary)) {
                entry.answer().lag(end.offset() - summary.startOffset() - summary.deliveryCompleteCount());
            }
        } else if (summary.error() != ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) {
            // Kafka hides a failure of the share coordinator, so that the group seems to have no offset.
            entry.answer().errorCode(error.code()).errorMessage(error.message());
        }
    }
}
