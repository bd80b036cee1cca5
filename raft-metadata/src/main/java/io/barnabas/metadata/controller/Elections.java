package io.barnabas.metadata.controller;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.function.IntPredicate;

import io.barnabas.metadata.image.DirectoryIds;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.metadata.image.NodeAbility;
import io.barnabas.metadata.image.PartitionImage;
import io.barnabas.metadata.image.TopicImage;
import io.barnabas.protocol.metadata.PartitionChangeRecord;

/**
 * Decides the leader, the in-sync replicas and the eligible leader replicas (KIP-966) of a partition when its brokers
 * change. One object serves one decision.
 */
final class Elections {
    /** How a leader is chosen. */
    enum Kind {
        /** Elects the first replica, if it can lead. */
        PREFERRED,
        /** Keeps the current leader, if it can lead. */
        ONLINE,
        /**
         * Like {@link #ONLINE}, but elects a live replica rather than none. May lose records. If there are several,
         * {@link LogEndElections} chooses.
         */
        UNCLEAN
    }

    private static final int NO_LEADER = PartitionImage.NO_LEADER;
    private static final byte RECOVERED = 0;
    private static final byte RECOVERING = 1;

    private final MetadataImage image;
    private final EffectiveConfigs configs;
    private final IntPredicate mayLead;
    /**
     * A broker that crashed or lost the log directory; -1 for none. It may lack records, so it cannot be an eligible
     * leader replica.
     */
    private final int unclean;

    Elections(MetadataImage image, EffectiveConfigs configs, IntPredicate mayLead, int unclean) {
        this.image = image;
        this.configs = configs;
        this.mayLead = mayLead;
        this.unclean = unclean;
    }

    static Elections among(MetadataImage image, EffectiveConfigs configs) {
        return new Elections(image, configs, image.cluster()::isActive, -1);
    }

    /** Like the other {@code change}. The topic's configs decide whether an unclean election is allowed. */
    PartitionChangeRecord change(TopicImage topic, PartitionImage partition, List<Integer> isr, boolean recovering) {
        var kind = configs.allowsUncleanElection(image, topic) ? Kind.UNCLEAN : Kind.ONLINE;
        return change(topic, partition, isr, recovering, kind);
    }

    /**
     * Changes the in-sync replicas of a partition and, if necessary, its leader. If this completes a reassignment, it
     * also changes the replicas.
     *
     * @return null if nothing changes
     */
    PartitionChangeRecord change(
            TopicImage topic, PartitionImage partition, List<Integer> wantedIsr, boolean recovering, Kind kind) {
        var completed = Reassignment.completedBy(partition, wantedIsr, mayLead);
        if (completed != null) {
            return reassign(topic, partition, completed, wantedIsr, recovering, kind);
        }
        var change = new PartitionChangeRecord().topicId(topic.id()).partitionId(partition.partition());
        return elect(change, topic, partition, wantedIsr, recovering, kind) ? change : null;
    }

    /**
     * Removes a replica whose log directory is lost from the in-sync and the eligible replicas, although its broker may
     * be alive. This starts a new leader epoch even if the leader stays, so that the leader forgets how far the replica
     * was. The replica gets in sync again once it has fetched the records.
     *
     * @return null if nothing changes
     */
    PartitionChangeRecord expel(TopicImage topic, PartitionImage partition, int broker) {
        var withoutIt = new Elections(image, configs, mayLead, broker);
        var change = withoutIt.change(topic, partition, without(partition.isr(), broker), partition.recovering());
        if (change != null && change.leader() == PartitionImage.NO_LEADER_CHANGE) {
            change.leader(partition.leader());
        }
        return change;
    }

    /** Changes the replicas of a partition, or only their order. */
    PartitionChangeRecord reassign(TopicImage topic, PartitionImage partition, Reassignment next) {
        var kind = configs.allowsUncleanElection(image, topic) ? Kind.UNCLEAN : Kind.ONLINE;
        return reassign(topic, partition, next, partition.isr(), partition.recovering(), kind);
    }

    private PartitionChangeRecord reassign(
            TopicImage topic,
            PartitionImage partition,
            Reassignment next,
            List<Integer> wantedIsr,
            boolean recovering,
            Kind kind) {
        var change = new PartitionChangeRecord().topicId(topic.id()).partitionId(partition.partition());
        next.writeTo(change, partition, image.cluster());
        var moved = partition.with(change);
        var completed = Reassignment.completedBy(moved, wantedIsr, mayLead);
        if (completed != null) {
            completed.writeTo(change, moved, image.cluster());
            moved = partition.with(change);
        }
        var replicas = moved.replicas();
        var isr = wantedIsr.stream().filter(replicas::contains).toList();
        elect(change, topic, moved, isr, recovering, kind);
        var after = partition.with(change);
        if (!wantedIsr.isEmpty() && after.elr().isEmpty() && Collections.disjoint(after.isr(), replicas)) {
            // After an unclean cancellation, no replica is in sync. The first one leads as soon as it returns.
            change.isr(List.of(replicas.get(0)));
        }
        if (change.leader() == PartitionImage.NO_LEADER_CHANGE && !replicas.containsAll(partition.replicas())) {
            // Start a new leader epoch, so that a removed replica cannot continue as a follower.
            change.leader(moved.leader());
        }
        return change;
    }

    /** @return whether anything changes */
    private boolean elect(
            PartitionChangeRecord change,
            TopicImage topic,
            PartitionImage partition,
            List<Integer> wantedIsr,
            boolean recovering,
            Kind kind) {
        boolean tracksElr = image.features().tracksEligibleLeaders();
        var isr = wantedIsr;
        var elr = tracksElr ? eligible(topic, partition, isr) : without(partition.elr(), unclean);
        boolean changed = false;

        int leader = clean(partition, isr, elr, kind);
        boolean isUnclean = false;
        if (leader == NO_LEADER) {
            leader = unclean(partition, isr, elr, kind);
            isUnclean = leader != NO_LEADER;
        }
        if (leader != partition.leader()) {
            changed = true;
            change.leader(leader);
            if (isUnclean) {
                change.isr(List.of(leader));
                if (!partition.recovering()) {
                    change.leaderRecoveryState(RECOVERING);
                }
            } else if (elr.contains(leader)) {
                isr = List.of(leader);
                // min.insync.replicas may be lower now. If the new leader commits records alone, the others lack them.
                elr = configs.minInsyncReplicas(image, topic, partition, isr) > 1 ? without(elr, leader) : List.of();
            }
            if (tracksElr || leader != NO_LEADER) {
                rememberLastLeader(partition, leader, change);
            }
        }
        // If they are no longer tracked, a partition without a leader still needs those that it has.
        if (isUnclean && leader != partition.leader() || !tracksElr && leader != NO_LEADER) {
            elr = List.of();
        }
        if (!elr.equals(partition.elr())) {
            changed = true;
            change.eligibleLeaderReplicas(elr);
        }
        // Without eligible leader replicas, an empty set is never written: the last in-sync replica must remain known.
        if (change.isr() == null && !isr.equals(partition.isr()) && (tracksElr || !isr.isEmpty())) {
            changed = true;
            change.isr(isr);
        }
        if (!tracksElr
                && leader == NO_LEADER
                && partition.isr().equals(List.of(unclean))
                && (partition.replicas().size() > 1 || image.schemaTopic().protects(topic.name()))) {
            // That replica may have lost records that the others have, so it must not lead just because it returns.
            // The only replica of the schemas does lead again, but by an unclean election, which makes ids skip.
            changed = true;
            change.isr(List.of()).lastKnownElr(List.of(unclean));
        }
        if (recovering != partition.recovering()) {
            changed = true;
            change.leaderRecoveryState(recovering ? RECOVERING : RECOVERED);
        }
        return changed;
    }

    /**
     * Replicas that are not in sync but have every committed record. They count only while fewer replicas are in sync
     * than min.insync.replicas.
     */
    private List<Integer> eligible(TopicImage topic, PartitionImage partition, List<Integer> isr) {
        if (isr.size() >= configs.minInsyncReplicas(image, topic, partition, isr)) {
            return List.of();
        }
        // Clients see the order of a HashSet, as in Apache Kafka.
        var eligible = new HashSet<>(partition.elr());
        eligible.addAll(partition.isr());
        eligible.removeAll(isr);
        eligible.retainAll(partition.replicas());
        eligible.remove(unclean);
        return List.copyOf(eligible);
    }

    private int clean(PartitionImage partition, List<Integer> isr, List<Integer> elr, Kind kind) {
        int preferred = partition.replicas().get(0);
        if (kind == Kind.PREFERRED && canLead(partition, preferred, isr, elr)) {
            return preferred;
        }
        if (canLead(partition, partition.leader(), isr, elr)) {
            return partition.leader();
        }
        for (int replica : partition.replicas()) {
            if (canLead(partition, replica, isr, elr)) {
                return replica;
            }
        }
        return NO_LEADER;
    }

    private boolean canLead(PartitionImage partition, int replica, List<Integer> isr, List<Integer> elr) {
        return (isr.contains(replica) || isr.isEmpty() && elr.contains(replica)) && isAlive(partition, replica);
    }

    private int unclean(PartitionImage partition, List<Integer> isr, List<Integer> elr, Kind kind) {
        boolean hasOnlyOneLog =
                isr.isEmpty() && elr.isEmpty() && partition.replicas().size() == 1;
        if (kind != Kind.UNCLEAN && !hasOnlyOneLog) {
            return NO_LEADER;
        }
        var live = liveReplicas(partition);
        boolean mustCompare = live.size() > 1 && live.stream().anyMatch(this::reportsLogEnds);
        return live.isEmpty() || mustCompare ? NO_LEADER : live.get(0);
    }

    /** The replicas that could lead. Those that a reassignment adds come last, because they may still be empty. */
    List<Integer> liveReplicas(PartitionImage partition) {
        return partition.replicas().stream()
                .filter(replica -> isAlive(partition, replica))
                .sorted(Comparator.comparing(partition.addingReplicas()::contains))
                .toList();
    }

    /** False for a registered broker of a release up to 0.4.0. */
    boolean reportsLogEnds(int broker) {
        return NodeAbility.LOG_ENDS.of(image.cluster().broker(broker)).isPresent();
    }

    private boolean isAlive(PartitionImage partition, int replica) {
        var broker = image.cluster().broker(replica);
        return mayLead.test(replica)
                && broker != null
                && DirectoryIds.isOnline(partition.directoryOf(replica), broker.directories());
    }

    private static void rememberLastLeader(PartitionImage partition, int leader, PartitionChangeRecord change) {
        if (leader == NO_LEADER && partition.lastKnownElr().isEmpty()) {
            change.lastKnownElr(List.of(partition.leader()));
        } else if (leader != NO_LEADER && !partition.lastKnownElr().isEmpty()) {
            change.lastKnownElr(List.of());
        }
    }

    static List<Integer> without(List<Integer> replicas, int broker) {
        var left = new ArrayList<>(replicas);
        left.remove((Integer) broker);
        return List.copyOf(left);
    }
}
