package io.barnabas.broker.controlplane.publisher;

import java.util.function.Function;

import io.barnabas.broker.logging.Logging;
import io.barnabas.metadata.image.BrokerImage;
import io.barnabas.metadata.image.MetadataChange;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.metadata.image.PartitionImage;
import org.slf4j.Logger;

/**
 * Logs how brokers, and the leaders, ISRs and replicas of partitions change. INFO has the partitions with a replica on
 * this broker. DEBUG adds all others, and the state at the start. Called on the thread that applies the images.
 */
public final class StateChangeLog {
    private static final Logger LOG = Logging.bulkLogger(Logging.STATE_CHANGES);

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
        for (var topic : change.topics()) {
            var known = change.before().topics().byId(topic.id());
            for (var after : change.partitions(topic)) {
                var before = known == null ? null : known.partition(after.partition());
                if (before == null || before.partitionEpoch() != after.partitionEpoch()) {
                    log(topic.name(), before == null ? after : before, after);
                }
            }
        }
    }

    private void log(String topic, PartitionImage before, PartitionImage after) {
        if (before.replicas().contains(brokerId) || after.replicas().contains(brokerId)) {
            LOG.info(line(topic, before, after));
        } else if (LOG.isDebugEnabled()) {
            LOG.debug(line(topic, before, after));
        }
    }

    private String line(String topic, PartitionImage before, PartitionImage after) {
        return "[Broker id=" + brokerId + "] Partition " + topic + "-" + after.partition()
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
