package io.barnabas.broker.controlplane.publisher;

import java.util.function.Function;

import io.barnabas.broker.logging.Logging;
import io.barnabas.metadata.image.BrokerImage;
import io.barnabas.metadata.image.MetadataChange;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.metadata.image.PartitionImage;
import io.barnabas.metadata.image.TopicImage;
import org.slf4j.Logger;

/**
 * Logs how brokers, and the leaders, ISRs and replicas of partitions change. INFO has the partitions with a replica on
 * this broker. DEBUG adds all others, and the state at the start. Called on the thread that applies the images.
 */
public final class StateChangeLog {
    private static final Logger LOG = Logging.bulkLogger(Logging.STATE_CHANGES);

    /** On a broker with more, consecutive partitions that change in the same way share a line, except at DEBUG. */
    private static final int MAX_REPLICAS_WITH_OWN_LINES = 10_000;

    private final int brokerId;

    public StateChangeLog(int brokerId) {
        this.brokerId = brokerId;
    }

    @SuppressWarnings("ReferenceEquality") // Only the first change begins with this very image.
    public void apply(MetadataChange change) {
        if (!(change.before() == MetadataImage.EMPTY ? LOG.isDebugEnabled() : LOG.isInfoEnabled())) {
            return;
        }
        for (int id : change.brokerIds()) {
            var before = state(change.before().cluster().broker(id));
            var after = state(change.after().cluster().broker(id));
            if (!before.equals(after)) {
                LOG.info("[Broker id={}] Broker {}: {} -> {}", brokerId, id, before, after);
            }
        }
        for (var topic : change.deletedTopics()) {
            LOG.info("[Broker id={}] Topic {} with id {} is deleted", brokerId, topic.name(), topic.id());
        }
        boolean joins =
                change.after().topics().replicasOn(brokerId) > MAX_REPLICAS_WITH_OWN_LINES && !LOG.isDebugEnabled();
        for (var topic : change.topics()) {
            logPartitions(change, topic, joins);
        }
    }

    private void logPartitions(MetadataChange change, TopicImage topic, boolean joins) {
        var known = change.before().topics().byId(topic.id());
        PartitionStep first = null;
        int last = -1;
        for (var after : change.partitions(topic)) {
            var before = known == null ? null : known.partition(after.partition());
            if (before != null && before.partitionEpoch() == after.partitionEpoch()) {
                continue;
            }
            var step = new PartitionStep(before == null ? after : before, after);
            if (first == null) {
                first = step;
            } else if (!joins || after.partition() != last + 1 || !step.looksLike(first)) {
                log(topic.name(), first, last);
                first = step;
            }
            last = after.partition();
        }
        if (first != null) {
            log(topic.name(), first, last);
        }
    }

    private record PartitionStep(PartitionImage before, PartitionImage after) {
        boolean looksLike(PartitionStep other) {
            return lookAlike(before, other.before) && lookAlike(after, other.after);
        }

        private static boolean lookAlike(PartitionImage one, PartitionImage other) {
            return one.leader() == other.leader()
                    && one.leaderEpoch() == other.leaderEpoch()
                    && one.partitionEpoch() == other.partitionEpoch()
                    && one.recovering() == other.recovering()
                    && one.isr().equals(other.isr())
                    && one.elr().equals(other.elr())
                    && one.replicas().equals(other.replicas());
        }
    }

    private void log(String topic, PartitionStep first, int last) {
        if (first.before.replicas().contains(brokerId) || first.after.replicas().contains(brokerId)) {
            LOG.info(line(topic, first.before, first.after, last));
        } else if (LOG.isDebugEnabled()) {
            LOG.debug(line(topic, first.before, first.after, last));
        }
    }

    private String line(String topic, PartitionImage before, PartitionImage after, int last) {
        return "[Broker id=" + brokerId + "] Partition " + topic + "-" + after.partition()
                + (last == after.partition() ? "" : " to " + topic + "-" + last)
                + ": leader " + shown(before, after, PartitionImage::leader)
                + ", ISR " + shown(before, after, PartitionImage::isr)
                + ", ELR " + shown(before, after, PartitionImage::elr)
                + ", replicas " + shown(before, after, PartitionImage::replicas)
                + ", leader epoch " + after.leaderEpoch()
                + ", partition epoch " + after.partitionEpoch()
                + (after.recovering() ? ", after an unclean election" : "");
    }

    private static String shown(PartitionImage before, PartitionImage after, Function<PartitionImage, Object> field) {
        var old = field.apply(before);
        var now = field.apply(after);
        return old.equals(now) ? now.toString() : old + " -> " + now;
    }

    private static String state(BrokerImage broker) {
        if (broker == null) {
            return "unregistered";
        }
        if (broker.fenced()) {
            return "fenced";
        }
        return broker.inControlledShutdown() ? "in controlled shutdown" : "active";
    }
}
