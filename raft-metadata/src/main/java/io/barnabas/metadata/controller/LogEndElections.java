package io.barnabas.metadata.controller;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

import io.barnabas.metadata.controller.decision.Decision;
import io.barnabas.metadata.image.DirectoryIds;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.metadata.image.PartitionImage;
import io.barnabas.metadata.image.TopicImage;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.PartitionId;
import io.barnabas.protocol.message.ReplicaLogEndsRequest;
import io.barnabas.protocol.message.ReplicaLogEndsResponse;
import io.barnabas.protocol.metadata.PartitionChangeRecord;
import io.barnabas.protocol.wire.ApiMessage;

/**
 * Elects the replica with the most complete log when no live one is known to have all committed records (decision 19).
 * Brokers report their logs with ReplicaLogEnds (API 1021, v0), which is our own. One object serves one decision.
 */
final class LogEndElections {
    private final MetadataImage image;
    private final EffectiveConfigs configs;
    private final Sessions sessions;
    private final Elections elections;

    LogEndElections(MetadataImage image, EffectiveConfigs configs, Sessions sessions) {
        this.image = image;
        this.configs = configs;
        this.sessions = sessions;
        this.elections = Elections.among(image, configs);
    }

    Decision<ReplicaLogEndsResponse> report(ReplicaLogEndsRequest request) {
        if (BrokersDecider.staleness(image, request.brokerId(), request.brokerEpoch()) != null) {
            return Decision.nothing(new ReplicaLogEndsResponse().errorCode(ErrorCode.STALE_BROKER_EPOCH.code()));
        }
        var known = sessions.logEnds(image.cluster().broker(request.brokerId()));
        var reported = new LinkedHashSet<PartitionId>();
        for (var log : request.logs()) {
            var id = new PartitionId(log.topicId(), log.partitionIndex());
            var end = ReplicaLogEnd.of(log, request.intact());
            if (end.isCurrent(image, id)) {
                known.put(id, end);
                reported.add(id);
            }
        }
        var records = new ArrayList<ApiMessage>();
        for (var id : reported) {
            var topic = image.topics().byId(id.topicId());
            elect(topic, topic.partition(id.partition()), configs.allowsUncleanElection(image, topic))
                    .ifPresent(records::add);
        }
        var note = "No live replica of " + records.size() + " partitions was known to have all records, so those with"
                + " the most complete logs lead them";
        return Decision.divisible(records, new ReplicaLogEndsResponse(), records.isEmpty() ? null : note);
    }

    /**
     * Elects a leader for a partition that has none; empty if it must wait.
     *
     * @param mayLoseRecords whether the operator allows it to go on without the replicas that are away
     */
    Optional<PartitionChangeRecord> elect(TopicImage topic, PartitionImage partition, boolean mayLoseRecords) {
        var kind = mayLoseRecords ? Elections.Kind.UNCLEAN : Elections.Kind.ONLINE;
        var withoutComparison = elections.change(topic, partition, partition.isr(), partition.recovering(), kind);
        if (withoutComparison != null) {
            return Optional.of(withoutComparison);
        }
        var live = elections.liveReplicas(partition);
        var ends = reportedEnds(topic, partition);
        if (!live.stream().filter(elections::reportsLogEnds).allMatch(ends::containsKey)) {
            return Optional.empty();
        }
        var leader = mayLoseRecords ? bestOfLive(partition, live, ends) : bestOfAll(partition, live, ends);
        return leader.map(chosen -> new Elections(image, configs, chosen::equals, -1)
                .change(topic, partition, partition.isr(), partition.recovering(), Elections.Kind.UNCLEAN));
    }

    private Map<Integer, ReplicaLogEnd> reportedEnds(TopicImage topic, PartitionImage partition) {
        var id = new PartitionId(topic.id(), partition.partition());
        var ends = new HashMap<Integer, ReplicaLogEnd>();
        for (int replica : partition.replicas()) {
            var broker = image.cluster().broker(replica);
            var end = broker == null ? null : sessions.logEnds(broker).get(id);
            if (end != null && end.isCurrent(image, id)) {
                ends.put(replica, end);
            }
        }
        return ends;
    }

    /** Even a replica that left the ISR long ago may be ahead, if the others have lost their disks. */
    private static Optional<Integer> bestOfAll(
            PartitionImage partition, List<Integer> live, Map<Integer, ReplicaLogEnd> ends) {
        boolean awaitsCompleteReplica =
                !partition.isr().isEmpty() || !partition.elr().isEmpty();
        boolean lastLeaderIsIntact =
                partition.lastKnownElr().stream().map(ends::get).anyMatch(end -> end != null && end.intact());
        // A replica that was added while its broker was away will begin empty.
        boolean awaitsReport = partition.replicas().stream()
                .anyMatch(replica -> !ends.containsKey(replica)
                        && !partition.directoryOf(replica).equals(DirectoryIds.LOST));
        if (awaitsCompleteReplica || (awaitsReport && !lastLeaderIsIntact)) {
            return Optional.empty();
        }
        var absent = partition.replicas().stream().filter(replica -> !live.contains(replica));
        return mostComplete(partition, Stream.concat(live.stream(), absent), ends)
                .filter(live::contains)
                .filter(best -> !isDisputed(partition, ends.get(best), ends));
    }

    /**
     * Whether another log has other records that may be the committed ones. A leader after the best log's last epoch may
     * have committed them, unless the last leader's own log goes beyond their epoch.
     */
    private static boolean isDisputed(PartitionImage partition, ReplicaLogEnd best, Map<Integer, ReplicaLogEnd> ends) {
        int confirmedEpoch = partition.lastKnownElr().stream()
                .map(ends::get)
                .filter(end -> end != null && end.reliable())
                .mapToInt(ReplicaLogEnd::lastEpoch)
                .max()
                .orElse(-1);
        boolean mayHaveHadLaterLeader = partition.leaderEpoch() > best.lastEpoch() + 1;
        return mayHaveHadLaterLeader
                && ends.values().stream()
                        .anyMatch(other -> other.lastEpoch() >= confirmedEpoch && other.contradicts(best));
    }

    /** A broker of an earlier release reports nothing, but cannot have less than an empty log. */
    private static Optional<Integer> bestOfLive(
            PartitionImage partition, List<Integer> live, Map<Integer, ReplicaLogEnd> ends) {
        return mostComplete(partition, live.stream(), ends)
                .filter(replica -> ends.get(replica).endOffset() > 0)
                .or(() -> live.stream().min(Comparator.comparing(ends::containsKey)));
    }

    /** The first of equal logs wins. Logs without an epoch come last, so that they only meet the best of the others. */
    private static Optional<Integer> mostComplete(
            PartitionImage partition, Stream<Integer> replicas, Map<Integer, ReplicaLogEnd> ends) {
        var candidates = replicas.filter(ends::containsKey).toList();
        var ofLastLeader = partition.lastKnownElr().stream()
                .filter(candidates::contains)
                .findFirst()
                .map(ends::get);
        return candidates.stream()
                .filter(replica -> ofLastLeader
                        .filter(end -> end.overrules(ends.get(replica)))
                        .isEmpty())
                .sorted(Comparator.comparing(replica -> ends.get(replica).lastEpoch() < 0))
                .reduce((best, next) -> ends.get(next).isAheadOf(ends.get(best)) ? next : best);
    }
}
