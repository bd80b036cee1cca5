package io.barnabas.metadata.controller;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;

import io.barnabas.metadata.controller.decision.Decision;
import io.barnabas.metadata.image.DirectoryIds;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.metadata.image.PartitionImage;
import io.barnabas.metadata.image.TopicImage;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.PartitionId;
import io.barnabas.protocol.message.FullLogDirsRequest;
import io.barnabas.protocol.message.FullLogDirsResponse;
import io.barnabas.protocol.metadata.PartitionChangeRecord;
import io.barnabas.protocol.wire.ApiMessage;

/**
 * Keeps partitions writable while a disk is full: FullLogDirs (API 1004, v0), which is our own. Replicas that have
 * space take over the leadership. A replica that can write nothing also leaves the in-sync replicas if enough others
 * are in sync, so that producers do not wait for it. If no replica has space, everything stays as it is, and records
 * can still be read. A replica whose disk hangs, and a leader whose log stays damaged, give way likewise.
 */
final class FullDisksDecider {
    private final EffectiveConfigs configs;
    private final Sessions sessions;
    private final PartitionMoves.Replicas replicas;

    FullDisksDecider(EffectiveConfigs configs, Sessions sessions, PartitionMoves.Replicas replicas) {
        this.configs = configs;
        this.sessions = sessions;
        this.replicas = replicas;
    }

    Decision<FullLogDirsResponse> report(MetadataImage image, FullLogDirsRequest request) {
        if (BrokersDecider.staleness(image, request.brokerId(), request.brokerEpoch()) != null) {
            return Decision.nothing(new FullLogDirsResponse().errorCode(ErrorCode.STALE_BROKER_EPOCH.code()));
        }
        int broker = request.brokerId();
        sessions.full(image.cluster().broker(broker), request.almostFullLogDirs(), request.fullLogDirs());
        sessions.damaged(
                image.cluster().broker(broker),
                request.damagedReplicas().stream()
                        .map(each -> new PartitionId(each.topicId(), each.partitionIndex()))
                        .collect(Collectors.toCollection(LinkedHashSet::new)));
        sessions.waiting(image.cluster().broker(broker), request.slowLogDirs(), request.hungLogDirs());
        var records = new ArrayList<ApiMessage>();
        if (!request.almostFullLogDirs().isEmpty()
                || !request.fullLogDirs().isEmpty()
                || !request.hungLogDirs().isEmpty()) {
            replicas.forEach(image, broker, (topic, partition) -> {
                var change = relieve(image, topic, partition, request);
                if (change != null) {
                    records.add(change);
                }
            });
        }
        var trouble = request.hungLogDirs().isEmpty() ? " is full" : " hangs";
        return Decision.divisible(
                records,
                new FullLogDirsResponse(),
                records.isEmpty()
                        ? null
                        : "A disk of broker " + broker + trouble + ", so " + records.size()
                                + " partitions continue on other brokers");
    }

    /** Lets whole replicas lead in place of those that a broker has reported as damaged. It has no side effects. */
    Decision<Void> replaceDamagedLeaders(MetadataImage image, int broker) {
        var records = new ArrayList<ApiMessage>();
        var reporter = image.cluster().broker(broker);
        for (var id : reporter == null ? Set.<PartitionId>of() : sessions.damaged(reporter)) {
            var topic = image.topics().byId(id.topicId());
            var partition = topic == null ? null : topic.partition(id.partition());
            if (partition != null && partition.leader() == broker) {
                int next = successor(image, partition, broker, replica -> !sessions.damaged(
                                image.cluster().broker(replica))
                        .contains(id));
                if (next != PartitionImage.NO_LEADER) {
                    records.add(new PartitionChangeRecord()
                            .topicId(topic.id())
                            .partitionId(id.partition())
                            .leader(next));
                }
            }
        }
        return Decision.divisible(
                records,
                null,
                records.isEmpty()
                        ? null
                        : "Broker " + broker + " has damaged logs, so other brokers lead " + records.size()
                                + " partitions");
    }

    /** @return null if the partition stays as it is */
    private PartitionChangeRecord relieve(
            MetadataImage image, TopicImage topic, PartitionImage partition, FullLogDirsRequest report) {
        int broker = report.brokerId();
        if (partition.leader() == PartitionImage.NO_LEADER || !partition.isr().contains(broker)) {
            return null;
        }
        var directory = partition.directoryOf(broker);
        boolean isFull = report.fullLogDirs().contains(directory);
        if (isFull || report.almostFullLogDirs().contains(directory)) {
            return giveWay(image, topic, partition, broker, isFull, replica -> true);
        }
        // The disks of one storage system hang together, but their brokers do not report that at the same moment.
        IntPredicate isPrompt = replica -> takesRecords(image, partition, replica)
                && !sessions.isSlow(image.cluster().broker(replica), partition.directoryOf(replica));
        return sessions.hangs(image.cluster().broker(broker), directory)
                ? giveWay(image, topic, partition, broker, true, isPrompt)
                : null;
    }

    /** @return null if the partition stays as it is */
    private PartitionChangeRecord giveWay(
            MetadataImage image,
            TopicImage topic,
            PartitionImage partition,
            int broker,
            boolean writesNothing,
            IntPredicate isFit) {
        boolean leads = partition.leader() == broker;
        int next = leads ? successor(image, partition, broker, isFit) : partition.leader();
        var others = Elections.without(partition.isr(), broker);
        boolean leaves = writesNothing && others.size() >= configs.minInsyncReplicas(image, topic, partition, others);
        if (next == PartitionImage.NO_LEADER || !isFit.test(next) || !leads && !leaves) {
            return null;
        }
        // Even if the leader stays, this starts a new leader epoch, in which the leader does not know yet how far this
        // replica is. The replica gets in sync again when its disk lets it fetch records.
        var change = new PartitionChangeRecord()
                .topicId(topic.id())
                .partitionId(partition.partition())
                .leader(next);
        return leaves ? change.isr(others) : change;
    }

    private int successor(MetadataImage image, PartitionImage partition, int broker, IntPredicate isFit) {
        for (int replica : partition.replicas()) {
            if (replica != broker
                    && partition.isr().contains(replica)
                    && image.cluster().isActive(replica)
                    && takesRecords(image, partition, replica)
                    && isFit.test(replica)) {
                return replica;
            }
        }
        return PartitionImage.NO_LEADER;
    }

    private boolean takesRecords(MetadataImage image, PartitionImage partition, int replica) {
        var broker = image.cluster().broker(replica);
        var directory = partition.directoryOf(replica);
        return DirectoryIds.isOnline(directory, broker.directories()) && sessions.takesRecords(broker, directory);
    }
}
