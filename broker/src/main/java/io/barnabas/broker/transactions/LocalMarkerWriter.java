package io.barnabas.broker.transactions;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

import io.barnabas.broker.job.CompletableFutures;
import io.barnabas.broker.partition.Partition;
import io.barnabas.broker.partition.Partitions;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.storage.log.AppendOrigin;
import io.barnabas.storage.log.AppendResult;
import io.barnabas.storage.producer.ProducerLedger;

/**
 * Writes transaction markers to the partitions that this broker leads. A marker that was written already may be written
 * again; it then changes nothing.
 */
public final class LocalMarkerWriter implements MarkerWriter {
    private final Partitions partitions;
    private final String offsetsTopic;
    private final OffsetsWriter offsets;

    /** Writes markers to the partitions of the offsets topic, because the group coordinator must apply them, too. */
    @FunctionalInterface
    public interface OffsetsWriter {
        CompletionStage<ErrorCode> write(int partition, TransactionMarker marker);
    }

    public LocalMarkerWriter(Partitions partitions, String offsetsTopic, OffsetsWriter offsets) {
        this.partitions = partitions;
        this.offsetsTopic = offsetsTopic;
        this.offsets = offsets;
    }

    /**
     * {@inheritDoc}
     *
     * <p>INVALID_PRODUCER_EPOCH and TRANSACTION_COORDINATOR_FENCED are final: a newer epoch has taken over. After any
     * other error, the marker is missing and must be written again.
     */
    @Override
    public CompletionStage<Map<TopicPartition, ErrorCode>> write(
            TransactionMarker marker, Collection<TopicPartition> targets) {
        var results = new LinkedHashMap<TopicPartition, CompletableFuture<ErrorCode>>();
        for (var target : targets) {
            results.computeIfAbsent(target, name -> write(marker, name));
        }
        return CompletableFutures.allOf(results.values()).thenApply(done -> {
            var errors = new LinkedHashMap<TopicPartition, ErrorCode>();
            results.forEach((name, result) -> errors.put(name, result.join()));
            return errors;
        });
    }

    private CompletableFuture<ErrorCode> write(TransactionMarker marker, TopicPartition name) {
        var partition = partitions.find(name);
        if (partition == null || partition.isOffline()) {
            return CompletableFuture.completedFuture(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
        }
        if (name.topic().equals(offsetsTopic)) {
            return offsets.write(name.partition(), marker).toCompletableFuture();
        }
        var result = new CompletableFuture<ErrorCode>();
        partition.worker().execute(() -> {
            try {
                append(partition, marker, result);
            } catch (RuntimeException | Error e) {
                result.complete(ErrorCode.UNKNOWN_SERVER_ERROR);
                throw e;
            }
        });
        return result;
    }

    private static void append(Partition partition, TransactionMarker marker, CompletableFuture<ErrorCode> result) {
        long nowMs = partition.clock().nowMs();
        var appended = partition.append(
                marker.toBatch(nowMs),
                AppendOrigin.COORDINATOR,
                true,
                ProducerLedger.NO_GUARD,
                marker.transactionVersion(),
                nowMs,
                result::complete);
        if (appended instanceof AppendResult.Rejected rejected) {
            result.complete(rejected.error());
        }
    }
}
