package io.barnabas.broker.transactions;

import io.barnabas.broker.telemetry.BeanType;
import io.barnabas.broker.telemetry.MetricSink;
import io.barnabas.broker.telemetry.MetricSource;

/**
 * Metrics of transactions, named after Kafka's beans (kafka.server:type=transaction-coordinator-metrics and
 * type=AddPartitionsToTxnManager).
 */
public final class TransactionFamilies implements MetricSource {
    private static final BeanType COORDINATOR = BeanType.server("transaction-coordinator-metrics");

    private final TransactionCoordinator coordinator;
    private final PartitionVerifier verifier;

    public TransactionFamilies(TransactionCoordinator coordinator, PartitionVerifier verifier) {
        this.coordinator = coordinator;
        this.verifier = verifier;
    }

    @Override
    public void list(MetricSink sink) {
        var loads = coordinator.loads();
        sink.add(
                COORDINATOR.attribute("partition-load-time-max", "Longest load in the last minute, in ms"),
                loads::longestMs);
        sink.add(
                COORDINATOR.attribute("partition-load-time-avg", "Mean load time in the last minute, in ms"),
                loads::meanMs);
        var failures = BeanType.server("AddPartitionsToTxnManager")
                .meter(
                        "VerificationFailureRate",
                        "failures",
                        "Partitions that the coordinator refused to add to a transaction or to verify");
        sink.add(failures, verifier::failures);
    }
}
