package io.barnabas.broker.handler.transaction;

import java.util.List;

import io.barnabas.broker.controlplane.Cluster;
import io.barnabas.broker.controlplane.channel.ProducerIds;
import io.barnabas.broker.groups.GroupCoordinator;
import io.barnabas.broker.pattern.PatternQueue;
import io.barnabas.broker.request.Handler;
import io.barnabas.broker.transactions.MarkerWriter;
import io.barnabas.broker.transactions.TransactionCoordinator;
import io.barnabas.storage.runtime.Clock;

/** All handlers of this package. */
public final class TransactionHandlers {
    private TransactionHandlers() {}

    /** @param maxTimeoutMs {@code transaction.max.timeout.ms} */
    public static List<Handler<?>> all(
            TransactionCoordinator coordinator,
            MarkerWriter markers,
            ProducerIds producerIds,
            GroupCoordinator groups,
            Cluster cluster,
            int maxTimeoutMs,
            PatternQueue patterns,
            Clock clock) {
        return List.of(
                new InitProducerIdHandler(producerIds, coordinator, maxTimeoutMs),
                new AddPartitionsToTxnHandler(coordinator, cluster),
                new AddOffsetsToTxnHandler(coordinator, groups),
                new EndTxnHandler(coordinator),
                new WriteTxnMarkersHandler(markers),
                new DescribeTransactionsHandler(coordinator),
                new ListTransactionsHandler(coordinator, patterns, clock));
    }
}
