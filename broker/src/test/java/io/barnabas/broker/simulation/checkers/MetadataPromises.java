package io.barnabas.broker.simulation.checkers;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

import io.barnabas.broker.simulation.machines.SimulatedCluster;
import io.barnabas.metadata.image.ConfigsImage.ResourceType;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.metadata.image.PartitionImage;
import io.barnabas.protocol.TopicIdPartition;

/**
 * Checks the controller's decisions, which clients read in the metadata. No fenced broker is elected or joins an ISR, and
 * no partition changes in a loop. No leader can commit while its partition has eligible leaders. While only some nodes have a fault, no other is fenced or leaves an ISR.
 */
public final class MetadataPromises {
    private static final int MAX_CHANGES_IN_A_SECOND = 30;

    private static final int MAX_ELECTIONS_FOR_ONE_FAULT = 5;

    private final SimulatedCluster cluster;
    private final Map<TopicIdPartition, Integer> elections = new HashMap<>();
    private final Map<TopicIdPartition, ArrayDeque<Long>> recentChangesMs = new HashMap<>();
    private Optional<Set<Integer>> suspects = Optional.empty();
    private long checkedIndex;

    public MetadataPromises(SimulatedCluster cluster) {
        this.cluster = cluster;
        cluster.destroyed().onChange(this::changed);
        cluster.alwaysCheck(this::checkEligibleLeaders);
        cluster.alwaysCheck(() -> suspects.ifPresent(this::checkBrokers));
    }

    /** From now on, all other nodes and the links between them are in order. */
    public void suspectOnly(Set<Integer> nodeIds) {
        suspects = Optional.of(nodeIds);
        elections.clear();
    }

    public void suspectAll() {
        suspects = Optional.empty();
    }

    /** An eligible leader no longer copies, so it would lack each record that the ISR may commit alone. */
    private void checkEligibleLeaders() {
        var image = cluster.newestImage();
        if (image.index() == checkedIndex) {
            return;
        }
        checkedIndex = image.index();
        DestroyedRecords.partitions(image).forEach((id, partition) -> {
            var minimum = Stream.of(
                            image.configs().of(ResourceType.TOPIC, id.topic()),
                            image.configs().of(ResourceType.BROKER, Integer.toString(partition.leader())))
                    .flatMap(configs -> Stream.ofNullable(configs.get("min.insync.replicas")))
                    .findFirst();
            if (!partition.elr().isEmpty()
                    && minimum.filter(count -> partition.isr().size() >= Integer.parseInt(count))
                            .isPresent()) {
                throw new AssertionError(id + " has eligible leaders, although its ISR is large enough: " + partition);
            }
        });
    }

    private void checkBrokers(Set<Integer> faulty) {
        for (var broker : cluster.newestImage().cluster().brokers()) {
            if (broker.fenced()
                    && !faulty.contains(broker.id())
                    && cluster.living().contains(broker.id())) {
                throw new AssertionError("Broker " + broker.id() + " is fenced for a fault of " + faulty);
            }
        }
    }

    private void changed(MetadataImage image, TopicIdPartition id, PartitionImage was, PartitionImage now) {
        checkElr(image, id, was, now);
        if (now.leader() != was.leader() && now.leader() >= 0 && isFenced(image, now.leader())) {
            throw new AssertionError(id + " has elected the fenced broker " + now.leader());
        }
        for (int member : now.isr()) {
            // One batch of the metadata may have several decisions: an election, and then the fence of the winner.
            if (!was.isr().contains(member)
                    && isFenced(image, member)
                    && isFenced(cluster.destroyed().previous(), member)) {
                throw new AssertionError(id + " has added the fenced broker " + member + " to its ISR");
            }
        }
        for (int member : was.isr()) {
            if (!now.isr().contains(member)
                    && now.replicas().contains(member)
                    && suspects.filter(faulty -> !faulty.contains(member)).isPresent()
                    && !cluster.losses()
                            .excuse("followers behind a slow disk", waitsForSlowDisk(member, was.leader()))) {
                throw new AssertionError(id + " has removed broker " + member + " from its ISR for a fault of "
                        + suspects.orElseThrow());
            }
        }
        if (suspects.isPresent()
                && now.leader() != was.leader()
                && elections.merge(id, 1, Integer::sum) > MAX_ELECTIONS_FOR_ONE_FAULT) {
            throw new AssertionError(
                    id + " changes its leader again and again for a fault of " + suspects.orElseThrow());
        }
        var timesMs = recentChangesMs.computeIfAbsent(id, first -> new ArrayDeque<>());
        timesMs.add(cluster.events().nowMs());
        if (timesMs.size() > MAX_CHANGES_IN_A_SECOND && timesMs.getLast() - timesMs.remove() < 1_000) {
            throw new AssertionError(id + " has changed " + MAX_CHANGES_IN_A_SECOND + " times in a second: " + now);
        }
    }

    /**
     * Only the newest records reach a follower without the leader's disk. As in Kafka, one that needs a closed segment
     * waits for that disk with all its partitions, and leaves their ISRs (decision 10).
     */
    private boolean waitsForSlowDisk(int follower, int leader) {
        var node = cluster.machine(leader).node();
        return node.process().hasHadSlowDisk()
                && node.partitions().stream().anyMatch(led -> {
                    var copy = cluster.machine(follower).node().partition(led.name());
                    return led.leadership().local()
                            && copy != null
                            && copy.log().view().logEndOffset()
                                    < led.log().view().active().baseOffset();
                });
    }

    /** A broker that has stopped cleanly has lost nothing, so its partitions need not wait for the others. */
    private void checkElr(MetadataImage image, TopicIdPartition id, PartitionImage was, PartitionImage now) {
        for (int member : was.elr()) {
            var broker = image.cluster().broker(member);
            if (!now.elr().contains(member)
                    && now.isr().equals(was.isr())
                    && now.replicas().equals(was.replicas())
                    && image.configs().equals(cluster.destroyed().previous().configs())
                    && broker != null
                    && broker.epoch()
                            != cluster.destroyed()
                                    .previous()
                                    .cluster()
                                    .broker(member)
                                    .epoch()
                    && cluster.machine(member).hasStoppedCleanly()
                    && !cluster.committed().injured().mayLackEnd(member)
                    && !cluster.machine(member).node().hasFailingDisk()) {
                throw new AssertionError(id + " has dropped broker " + member + " from its ELR after a clean restart");
            }
        }
    }

    private static boolean isFenced(MetadataImage image, int nodeId) {
        var broker = image.cluster().broker(nodeId);
        return broker == null || broker.fenced();
    }
}
