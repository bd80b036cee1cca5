package io.barnabas.broker.admin;

import java.util.function.LongSupplier;

import io.barnabas.broker.telemetry.BeanType;
import io.barnabas.broker.telemetry.KafkaMetric;
import io.barnabas.broker.telemetry.MetricSink;
import io.barnabas.broker.telemetry.MetricSource;
import io.barnabas.storage.store.LogMove;
import io.barnabas.storage.store.LogStore;

/**
 * The metrics of replicas that move between brokers or log directories.
 *
 * @param throttledOut bytes of throttled partitions that this broker has sent
 * @param throttledIn those that it has fetched
 * @param unconfirmed replicas whose directory the controller has yet to record
 */
public record ReplicaMoveSeries(
        LogStore logs, LongSupplier throttledOut, LongSupplier throttledIn, LongSupplier unconfirmed)
        implements MetricSource {
    @Override
    public void list(MetricSink sink) {
        sink.add(byteRate("LeaderReplication"), throttledOut::getAsLong);
        // As in Kafka, a follower has this bean only once it has been throttled.
        if (throttledIn.getAsLong() > 0) {
            sink.add(byteRate("FollowerReplication"), throttledIn::getAsLong);
        }
        sink.add(
                BeanType.server("ReplicaAlterLogDirsManager", "clientId")
                        .longGauge("MaxLag", "Largest lag of a copy in another log directory, in records"),
                () -> logs.moves().stream().mapToLong(LogMove::lag).reduce(0, Math::max),
                "ReplicaAlterLogDirs");
        sink.add(queued("kafka.server"), unconfirmed::getAsLong);
        sink.add(queued("org.apache.kafka.server").onlyInJmx(), unconfirmed::getAsLong);
    }

    private static KafkaMetric byteRate(String type) {
        return BeanType.server(type).rate("byte-rate", "Bytes per second of throttled replicas");
    }

    private static KafkaMetric queued(String domain) {
        return BeanType.of(domain, "AssignmentsManager")
                .intGauge("QueuedReplicaToDirAssignments", "Replicas whose directory the controller lacks");
    }
}
