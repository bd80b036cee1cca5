package io.barnabas.broker.controlplane;

import java.util.function.IntSupplier;

import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.config.TopicConfigs;
import io.barnabas.metadata.image.ConfigsImage;
import io.barnabas.metadata.image.ConfigsImage.ResourceType;
import io.barnabas.protocol.record.RecordBatch;

/**
 * The size of the largest record that a coordinator's topic takes now. A record that the log rejects makes the shard
 * load again, so the coordinator must know the limit when {@code message.max.bytes} changes at run time. Any thread.
 */
public final class CoordinatorRecordLimit implements IntSupplier {
    private final NodeConfig nodeConfig;
    private final Cluster cluster;
    private final String topic;
    private volatile KnownLimit known = new KnownLimit(null, 0);

    private record KnownLimit(ConfigsImage configs, int bytes) {}

    public CoordinatorRecordLimit(BrokerConfig file, Cluster cluster, String topic) {
        // The broker's own NodeConfig reports the values that are ignored.
        this.nodeConfig = new NodeConfig(file, ignored -> {});
        this.cluster = cluster;
        this.topic = topic;
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // An image keeps the parts that have not changed.
    public int getAsInt() {
        var image = cluster.image();
        var limit = known;
        if (limit.configs() != image.configs()) {
            var values =
                    TopicConfigs.resolved(nodeConfig.at(image), image.configs().of(ResourceType.TOPIC, topic));
            int batchBytes = Integer.parseInt(values.get("max.message.bytes").trim());
            limit = new KnownLimit(image.configs(), Math.max(0, batchBytes - RecordBatch.HEADER_SIZE_BYTES));
            known = limit;
        }
        return limit.bytes();
    }
}
