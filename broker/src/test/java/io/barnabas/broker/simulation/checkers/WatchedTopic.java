package io.barnabas.broker.simulation.checkers;

import java.util.List;
import java.util.function.LongPredicate;
import java.util.function.Predicate;

import io.barnabas.broker.partition.Partition;
import io.barnabas.broker.simulation.clients.Target;
import io.barnabas.broker.simulation.machines.SimulatedCluster;
import io.barnabas.metadata.image.PartitionImage;
import io.barnabas.metadata.image.TiersImage;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.storage.log.LogView;
import io.barnabas.storage.log.PartitionLog;

/** A topic of one partition, with or without tiering. After each event, no replica may have given up records too early. */
public final class WatchedTopic {
    private final SimulatedCluster cluster;
    private final Target target;
    private final TopicPartition name;
    private final UploadedRecords uploaded;
    private LongPredicate mayExpireBelow = offset -> false;

    public WatchedTopic(SimulatedCluster cluster, Target target, boolean isCompacted) {
        this.cluster = cluster;
        this.target = target;
        this.name = target.id().topicPartition();
        this.uploaded = new UploadedRecords(cluster, target, isCompacted);
        cluster.alwaysCheck(this::checkStarts);
    }

    public Target target() {
        return target;
    }

    public String name() {
        return target.topic();
    }

    public PartitionHistory history() {
        return target.history();
    }

    public UploadedRecords uploaded() {
        return uploaded;
    }

    /** The rule says whether the brokers may now begin the log at an offset, without a client's request. */
    public void mayExpire(LongPredicate rule) {
        mayExpireBelow = rule;
    }

    /** The partition in the newest metadata; null if that does not have it. */
    public PartitionImage image() {
        var topic = cluster.newestImage().topics().byId(target.topicId());
        return topic == null ? null : topic.partition(target.partition());
    }

    /** −1 if there is none. */
    public int leader() {
        return image() == null ? -1 : image().leader();
    }

    public boolean isTiered() {
        return image() != null && TiersImage.isTiered(cluster.newestImage(), name());
    }

    /** The replica on a node; null unless that runs and has one. */
    public Partition replica(int nodeId) {
        var machine = cluster.machine(nodeId);
        var replica = machine.isUp() ? machine.node().partition(name) : null;
        return replica != null && replica.id().topicId().equals(target.topicId()) ? replica : null;
    }

    /** Whether the log on a node passes a test. It does not if the node has none. */
    public boolean hasLog(int nodeId, Predicate<LogView> test) {
        var replica = nodeId > 0 ? replica(nodeId) : null;
        return replica != null && test.test(replica.log().view());
    }

    /** Whether the elected replica leads, and its log passes a test. */
    public boolean leadsWith(Predicate<LogView> test) {
        return hasLog(leader(), test) && replica(leader()).leadership().local();
    }

    /** Whether the logs of all replicas pass a test. */
    public boolean allHave(Predicate<LogView> test) {
        return image().replicas().stream().allMatch(nodeId -> hasLog(nodeId, test));
    }

    private void checkStarts() {
        for (int nodeId = 1; nodeId <= cluster.size(); nodeId++) {
            var replica = replica(nodeId);
            if (replica != null) {
                var view = replica.log().view();
                checkStart(nodeId, "log", view.logStartOffset());
                if (view.localStartOffset() > uploaded.highestEnd()) {
                    checkStart(nodeId, "local log", view.localStartOffset());
                }
            }
        }
    }

    private void checkStart(int nodeId, String what, long offset) {
        if (offset > 0 && !history().mayBeDeleted(offset - 1) && !isRestarting(nodeId, offset)) {
            history()
                    .check(
                            mayExpireBelow.test(offset),
                            "has its " + what + " begin at " + offset + " on node " + nodeId);
            history().allowDeletion(offset);
        }
    }

    /** A follower that must give up all its records is empty for a moment, at an offset that means nothing. */
    private boolean isRestarting(int nodeId, long offset) {
        var replica = replica(nodeId);
        return history().mayHaveLost()
                && !replica.leadership().local()
                && replica.log().view().logEndOffset() == offset;
    }

    /**
     * Checks that each replica knows the leader epochs and the producers, also of the records that it does not have.
     * Precondition: all are in sync and idle.
     */
    public void checkReplicas() {
        var leader = replica(leader()).log();
        for (int nodeId : image().replicas()) {
            var log = replica(nodeId).log();
            for (var upload : uploaded.chain()) {
                for (var batch : upload.batches()) {
                    long offset = batch.nextOffset() - 1;
                    int epoch = log.epochAt(offset).orElse(-1);
                    if (offset >= uploaded.highestStart() && epoch != batch.leaderEpoch()) {
                        throw history().failure("has epoch " + epoch + " on node " + nodeId + " for " + batch);
                    }
                }
            }
            // A replica that begins after deleted records does not know their producers, with or without tiering.
            history()
                    .check(
                            history().mayBeDeleted(0) || ownProducers(log).equals(ownProducers(leader)),
                            "has " + producers(log) + " on node " + nodeId + ", and on its leader "
                                    + producers(leader));
        }
    }

    /** Only a leader forgets the producers of restored batches. */
    private List<String> ownProducers(PartitionLog log) {
        return producers(log, id -> !uploaded.isOnlyInRestoredBatches(id));
    }

    private static List<String> producers(PartitionLog log) {
        return producers(log, id -> true);
    }

    private static List<String> producers(PartitionLog log, LongPredicate isWanted) {
        return log.activeProducers().stream()
                .filter(producer -> isWanted.test(producer.producerId()))
                .map(producer -> "producer " + producer.producerId() + " in epoch " + producer.producerEpoch() + " at "
                        + producer.lastSequence() + ", open from " + producer.currentTransactionStartOffset())
                .sorted()
                .toList();
    }

    @Override
    public String toString() {
        var text = new StringBuilder(image() + ", " + uploaded.pointer());
        for (int nodeId = 1; nodeId <= cluster.size(); nodeId++) {
            if (replica(nodeId) != null) {
                var view = replica(nodeId).log().view();
                text.append("\n  node " + nodeId + ": log start " + view.logStartOffset() + ", local start "
                        + view.localStartOffset() + ", last stable offset " + view.lastStableOffset()
                        + ", high watermark " + view.highWatermark() + ", log end " + view.logEndOffset());
            }
        }
        return text.toString();
    }
}
