package io.barnabas.broker.mirror;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.message.ListOffsetsRequest;
import io.barnabas.protocol.message.ListOffsetsRequest.ListOffsetsPartition;
import io.barnabas.protocol.message.ListOffsetsRequest.ListOffsetsTopic;
import io.barnabas.protocol.message.ListOffsetsResponse;
import io.barnabas.protocol.mirror.MirrorTopicState;
import io.barnabas.storage.runtime.Clock;

/** Asks the source where its logs begin and end. Used in the {@link MirrorMailbox}. */
final class SourceOffsets {
    private static final long LATEST = -1;
    private static final long EARLIEST = -2;
    private static final int CONSUMER = -1;
    /** This reader gets the log end instead of the high watermark, which falls behind after an election. */
    private static final int DEBUGGING_CONSUMER = -2;

    private final SourceCluster source;
    private final MirrorMailbox mailbox;
    private final Clock clock;
    /** The brokers whose high watermarks are on their way. */
    private final Set<Integer> watched = new HashSet<>();

    private record Question(MirrorCopy copy, int sourceEpoch) {}

    SourceOffsets(SourceCluster source, MirrorMailbox mailbox, Clock clock) {
        this.source = source;
        this.mailbox = mailbox;
        this.clock = clock;
    }

    /** Finds out why this leader has answered OFFSET_OUT_OF_RANGE. */
    void explainRefusal(MirrorCopy copy, MirrorVerdict.FetchFrom leader, Consumer<MirrorVerdict> done) {
        var at = copy.position();
        int refusals = ++copy.refusals;
        var question = List.of(new Question(copy, leader.leaderEpoch()));
        var starts = list(leader.brokerId(), question, CONSUMER, EARLIEST);
        // Not every source serves that reader. The high watermark will do once the refusal has proven to last.
        var ends = list(leader.brokerId(), question, DEBUGGING_CONSUMER, LATEST)
                .thenCompose(found -> found.isEmpty() && refusals >= MirrorRules.REFUSALS_TO_STOP
                        ? list(leader.brokerId(), question, CONSUMER, LATEST)
                        : CompletableFuture.completedFuture(found));
        var name = copy.name();
        var verdict = starts.thenCombine(
                ends,
                (start, end) -> start.containsKey(name) && end.containsKey(name)
                        ? copy.rules.judgeRange(at, start.get(name), end.get(name), refusals)
                        : new MirrorVerdict.Wait("The source does not tell where its log begins and ends."));
        mailbox.await(verdict, done, reason -> done.accept(new MirrorVerdict.Wait(reason)));
    }

    /**
     * Learns the source's high watermarks. They show the lag of partitions that are not fetched now, and writes that came
     * after a topic has moved.
     */
    void watchEnds(Collection<MirrorCopy> copies) {
        var byBroker = new TreeMap<Integer, List<Question>>();
        for (var copy : copies) {
            if (source.locate(copy) instanceof MirrorVerdict.FetchFrom leader && !watched.contains(leader.brokerId())) {
                byBroker.computeIfAbsent(leader.brokerId(), broker -> new ArrayList<>())
                        .add(new Question(copy, leader.leaderEpoch()));
            }
        }
        byBroker.forEach((brokerId, questions) -> {
            watched.add(brokerId);
            mailbox.await(
                    list(brokerId, questions, CONSUMER, LATEST),
                    ends -> takeEnds(brokerId, questions, ends),
                    reason -> takeEnds(brokerId, questions, Map.of()));
        });
    }

    private void takeEnds(int brokerId, List<Question> questions, Map<TopicPartition, Long> ends) {
        watched.remove(brokerId);
        for (var question : questions) {
            var copy = question.copy;
            var end = ends.get(copy.name());
            if (end == null) {
                source.refreshSoon();
            } else if (copy.writtenBack != null) {
                takeEndAfterWriteBack(copy, new MirrorVerdict.FetchFrom(brokerId, question.sourceEpoch), end);
            } else if (end >= copy.sourceEnd || copy.state != MirrorTopicState.COPYING) {
                // A Fetch may have overtaken this answer, so it does not lower the end of a running copy.
                copy.heard(end, clock.nowMs());
            }
        }
    }

    private void takeEndAfterWriteBack(MirrorCopy copy, MirrorVerdict.FetchFrom leader, long end) {
        if (!copy.busy) {
            copy.busy = true;
            Runnable searched = () -> {
                copy.busy = false;
                copy.heard(end, clock.nowMs());
            };
            new WrittenBackSearch(new SourceBatchProbe(source, mailbox, copy, leader), copy.writtenBack, searched)
                    .upTo(end);
        }
    }

    /** The result lacks the partitions for which the source has an error. */
    private CompletionStage<Map<TopicPartition, Long>> list(
            int brokerId, List<Question> questions, int replicaId, long timestamp) {
        var topics = new LinkedHashMap<String, ListOffsetsTopic>();
        for (var question : questions) {
            var name = question.copy.name();
            topics.computeIfAbsent(name.topic(), topic -> new ListOffsetsTopic().name(topic))
                    .partitions()
                    .add(new ListOffsetsPartition()
                            .partitionIndex(name.partition())
                            .currentLeaderEpoch(question.sourceEpoch)
                            .timestamp(timestamp));
        }
        var request = new ListOffsetsRequest().replicaId(replicaId).topics(List.copyOf(topics.values()));
        return source.<ListOffsetsResponse>ask(brokerId, request).thenApply(SourceOffsets::offsetsIn);
    }

    private static Map<TopicPartition, Long> offsetsIn(ListOffsetsResponse response) {
        var offsets = new HashMap<TopicPartition, Long>();
        for (var topic : response.topics()) {
            for (var partition : topic.partitions()) {
                if (partition.errorCode() == ErrorCode.NONE.code() && partition.offset() >= 0) {
                    offsets.put(new TopicPartition(topic.name(), partition.partitionIndex()), partition.offset());
                }
            }
        }
        return offsets;
    }
}
