package io.barnabas.broker.replication;

import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

import io.barnabas.broker.telemetry.BeanType;
import io.barnabas.broker.telemetry.KafkaMetric;
import io.barnabas.broker.telemetry.MetricSink;
import io.barnabas.broker.telemetry.MetricSource;

/**
 * The lag of each follower on this broker. /metrics has only the largest.
 *
 * @param copies by the name that Kafka gives the thread of their fetcher
 */
record FollowerLagSeries(Supplier<Map<String, List<FollowedPartition>>> copies) implements MetricSource {
    private static final KafkaMetric LAG = BeanType.server("FetcherLagMetrics", "clientId", "topic", "partition")
            .longGauge("ConsumerLag", "Committed records that this follower lacks")
            .onlyInJmx();

    @Override
    public Object version() {
        return copies.get();
    }

    @Override
    public void list(MetricSink sink) {
        copies.get().forEach((fetcher, followed) -> {
            for (var copy : followed) {
                var name = copy.partition.name();
                sink.add(LAG, copy::lag, fetcher, name.topic(), Integer.toString(name.partition()));
            }
        });
    }
}
