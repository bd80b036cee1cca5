package io.barnabas.broker.web;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.BinaryOperator;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.MirrorAdmin;
import io.barnabas.broker.mirror.MirroredTopicProgress;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.DescribeMirrorResponse;
import io.barnabas.protocol.message.DescribeMirrorResponse.LedPartition;
import io.barnabas.protocol.message.DescribeMirrorResponse.MirrorTopic;
import io.barnabas.protocol.mirror.MirrorFence;
import io.barnabas.protocol.mirror.MirrorTopicState;

/** Reads how far the move of another cluster to this one has come. */
final class MirrorProgressReader {
    private MirrorProgressReader() {}

    static Object read(Parameters parameters, Client client) {
        // Most clusters have no mirror, and one broker can tell that.
        return of(exists(client) ? client.mirror().describe(client.brokerIds(), false) : Map.of());
    }

    private static boolean exists(Client client) {
        try {
            return hasMirror(client.mirror().describe());
        } catch (ApiException e) {
            if (e.error() != ErrorCode.NETWORK_EXCEPTION) {
                throw e;
            }
            // A broker of an earlier release closes the connection, and its cluster cannot have a mirror.
            return false;
        }
    }

    /** A visitor who may not describe the cluster sees none. */
    private static boolean hasMirror(DescribeMirrorResponse response) {
        return response.errorCode() == ErrorCode.NONE.code()
                && !response.sourceClusterId().isEmpty();
    }

    /** Joins the responses of the brokers. */
    static Object of(Map<Integer, DescribeMirrorResponse> responses) {
        var newest = responses.values().stream()
                .max(Comparator.comparingLong(DescribeMirrorResponse::revision))
                .filter(MirrorProgressReader::hasMirror)
                .orElse(null);
        if (newest == null) {
            return Answer.of("exists", false);
        }
        var problems = new ArrayList<Object>();
        new TreeMap<>(responses).forEach((broker, response) -> {
            if (response.sourceProblem() != null) {
                problems.add(Answer.of("broker", broker, "sentence", response.sourceProblem()));
            }
        });
        var led = byTopic(responses.values());
        boolean allLed = newest.topics().stream()
                .filter(topic -> topic.state() == MirrorTopicState.COPYING.code())
                .allMatch(topic -> partitionsOf(topic, led).size() >= topic.partitionCount());
        return Answer.of(
                "exists",
                true,
                "source",
                newest.sourceServers(),
                "lastSyncMs",
                newest.lastSyncMs() < 0 ? null : newest.lastSyncMs(),
                "bytesPerSecond",
                MirrorAdmin.bytesPerSecond(responses.values()),
                "secondsLeft",
                allLed ? MirrorAdmin.secondsLeft(responses.values()) : null,
                "problems",
                problems,
                "topics",
                topics(newest.topics(), led));
    }

    /** A deposed leader may still answer for a partition, and an earlier copy has another id. */
    private static Map<Uuid, Map<Integer, LedPartition>> byTopic(Collection<DescribeMirrorResponse> responses) {
        BinaryOperator<LedPartition> later = BinaryOperator.maxBy(Comparator.comparingInt(LedPartition::leaderEpoch));
        var all = new HashMap<Uuid, Map<Integer, LedPartition>>();
        for (var response : responses) {
            for (var topic : response.topics()) {
                var partitions = all.computeIfAbsent(topic.topicId(), id -> new TreeMap<>());
                topic.led().forEach(led -> partitions.merge(led.index(), led, later));
            }
        }
        return all;
    }

    private static Collection<LedPartition> partitionsOf(MirrorTopic topic, Map<Uuid, Map<Integer, LedPartition>> led) {
        return led.get(topic.topicId()).values();
    }

    private static List<Object> topics(List<MirrorTopic> topics, Map<Uuid, Map<Integer, LedPartition>> led) {
        return topics.stream()
                .map(topic -> topic(topic, partitionsOf(topic, led)))
                .toList();
    }

    private static Object topic(MirrorTopic topic, Collection<LedPartition> partitions) {
        var progress = MirroredTopicProgress.of(topic.state(), partitions);
        int unanswered = Math.max(0, topic.partitionCount() - partitions.size());
        var reason =
                topic.reason().isEmpty() ? progress.waits().stream().findFirst().orElse(null) : topic.reason();
        return Answer.of(
                "name",
                topic.name(),
                "state",
                MirrorTopicState.of(topic.state()).name().toLowerCase(Locale.ROOT),
                "fenced",
                topic.fence() != MirrorFence.NONE.code(),
                "forced",
                topic.forced(),
                "reason",
                reason,
                "unanswered",
                unanswered,
                "lag",
                unanswered > 0 ? null : orNull(progress.lagRecords()),
                "lagMs",
                unanswered > 0 ? null : orNull(progress.lagMs()),
                "skipped",
                progress.skippedRecords(),
                "late",
                progress.lateRecords(),
                "unsure",
                partitions.stream().anyMatch(led -> led.unsureTransaction() >= 0));
    }

    private static Long orNull(OptionalLong value) {
        return value.isPresent() ? value.getAsLong() : null;
    }
}
