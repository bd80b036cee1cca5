package io.barnabas.broker.admin;

import io.barnabas.broker.telemetry.CheckResult;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.metadata.image.PartitionImage;

/**
 * Answers /insyncz, for which a rolling restart waits: whether this broker is ready, and its replicas have got in sync
 * since its start. Replicas that fall behind later do not count, because under heavy load that can happen on all
 * brokers at once, and clients would then find none. Any thread.
 */
public final class CatchUp {
    private final int brokerId;
    private final boolean namesTopics;
    private volatile boolean isDone;

    /**
     * Creates the check for one run of a broker.
     *
     * @param namesTopics false on a secured node, because anybody may read the checks
     */
    public CatchUp(int brokerId, boolean namesTopics) {
        this.brokerId = brokerId;
        this.namesTopics = namesTopics;
    }

    /**
     * Checks the replicas, unless the broker is not ready.
     *
     * @param readyz the answer of {@link Health#readyz}
     * @param epoch that of the broker's registration
     */
    public CheckResult insyncz(CheckResult readyz, MetadataImage image, long epoch) {
        if (isDone || !readyz.passes()) {
            return readyz;
        }
        // Older metadata may still list the previous process as in sync.
        var registered = image.cluster().broker(brokerId);
        if (registered == null || registered.epoch() != epoch || !registered.isActive()) {
            return CheckResult.fail("The metadata does not show this broker as active yet.");
        }
        int behind = 0;
        int leaderless = 0;
        var example = "";
        for (var topic : image.topics().all()) {
            for (var partition : topic.partitions()) {
                if (!isMissingFrom(partition)) {
                    continue;
                }
                if (partition.leader() == PartitionImage.NO_LEADER) {
                    leaderless++;
                } else if (behind++ == 0 && namesTopics) {
                    example = ", such as " + topic.name() + "-" + partition.partition();
                }
            }
        }
        if (behind > 0) {
            return CheckResult.fail("Replicas that are not in sync yet: " + behind + example + ".");
        }
        if (leaderless > 0) {
            // Their leader may never return. If it does, they count again.
            return CheckResult.pass(readyz.text() + "\nReplicas that have no leader to copy from: " + leaderless + ".");
        }
        isDone = true;
        return readyz;
    }

    /** A replica that a reassignment adds is not missed, because the partition still has its old ones. */
    private boolean isMissingFrom(PartitionImage partition) {
        return partition.replicas().contains(brokerId)
                && !partition.isr().contains(brokerId)
                && !partition.addingReplicas().contains(brokerId);
    }
}
