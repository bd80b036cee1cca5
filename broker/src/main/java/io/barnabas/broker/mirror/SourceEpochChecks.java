package io.barnabas.broker.mirror;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.message.OffsetForLeaderEpochRequest;
import io.barnabas.protocol.message.OffsetForLeaderEpochRequest.OffsetForLeaderPartition;
import io.barnabas.protocol.message.OffsetForLeaderEpochRequest.OffsetForLeaderTopic;
import io.barnabas.protocol.message.OffsetForLeaderEpochResponse;
import io.barnabas.protocol.message.OffsetForLeaderEpochResponse.EpochEndOffset;

/**
 * Finds a divergence at a leader that has only version 11 of Fetch, with OffsetForLeaderEpoch. One check holds for the
 * leader's whole epoch, and a Fetch that names this epoch is refused afterwards. Used in the {@link MirrorMailbox}.
 */
final class SourceEpochChecks {
    private static final int CONSUMER = -1;

    private record Check(
            MirrorCopy copy, MirrorRules.Position at, MirrorVerdict.FetchFrom leader, Consumer<MirrorVerdict> done) {}

    private final SourceCluster source;
    private final MirrorMailbox mailbox;
    private final Map<Integer, List<Check>> unsent = new HashMap<>();

    SourceEpochChecks(SourceCluster source, MirrorMailbox mailbox) {
        this.source = source;
        this.mailbox = mailbox;
    }

    /** Passes the leader to {@code done} if the busy copy may fetch from it, and else what to do instead. */
    void check(MirrorCopy copy, MirrorVerdict.FetchFrom leader, Consumer<MirrorVerdict> done) {
        var checks = unsent.computeIfAbsent(leader.brokerId(), broker -> new ArrayList<>());
        checks.add(new Check(copy, copy.position(), leader, done));
        if (checks.size() == 1) {
            // In a later task, so that one request has all partitions that an election has moved.
            mailbox.post(() -> send(leader.brokerId(), unsent.remove(leader.brokerId())));
        }
    }

    private void send(int brokerId, List<Check> checks) {
        var topics = new LinkedHashMap<String, OffsetForLeaderTopic>();
        checks.removeIf(check -> check.copy.ended);
        for (var check : checks) {
            var name = check.copy.name();
            topics.computeIfAbsent(name.topic(), topic -> new OffsetForLeaderTopic().topic(topic))
                    .partitions()
                    .add(new OffsetForLeaderPartition()
                            .partition(name.partition())
                            .currentLeaderEpoch(check.leader.leaderEpoch())
                            .leaderEpoch(check.at.epoch()));
        }
        var request = new OffsetForLeaderEpochRequest().replicaId(CONSUMER).topics(List.copyOf(topics.values()));
        mailbox.await(
                source.<OffsetForLeaderEpochResponse>ask(brokerId, request),
                response -> judge(checks, response),
                reason -> checks.forEach(check -> check.done.accept(new MirrorVerdict.Wait(reason))));
    }

    private static void judge(List<Check> checks, OffsetForLeaderEpochResponse response) {
        var ends = new HashMap<TopicPartition, EpochEndOffset>();
        response.topics().forEach(topic -> topic.partitions()
                .forEach(end -> ends.put(new TopicPartition(topic.topic(), end.partition()), end)));
        for (var check : checks) {
            var end = ends.get(check.copy.name());
            check.done.accept(
                    end == null
                            ? new MirrorVerdict.Wait("The source does not tell where its leader epochs end.")
                            : check.copy.rules.judgeEpochEnd(check.at, end, check.leader));
        }
    }
}
