package io.barnabas.broker.groups;

import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.barnabas.broker.coordinator.group.GroupShard;
import io.barnabas.broker.partition.Partitions;
import io.barnabas.broker.shard.TransactionalProducer;
import io.barnabas.broker.transactions.PartitionVerifier;
import io.barnabas.broker.transactions.TransactionSupport;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.message.OffsetCommitRequest;
import io.barnabas.protocol.message.OffsetCommitResponse;
import io.barnabas.protocol.record.RecordBatch;
import io.barnabas.storage.producer.ProducerLedger;

/**
 * Commits offsets in a producer's transaction. Before the first commit of a transaction, the transaction coordinator
 * confirms that the group's partition of {@code __consumer_offsets} belongs to it (KIP-890). Any thread.
 */
public final class TransactionalCommits {
    private final GroupCoordinator groups;
    private final Partitions partitions;
    private final PartitionVerifier verifier;

    public TransactionalCommits(GroupCoordinator groups, Partitions partitions, PartitionVerifier verifier) {
        this.groups = groups;
        this.partitions = partitions;
        this.verifier = verifier;
    }

    /**
     * The producer that commits.
     *
     * @param support whether the broker adds the partition to the transaction, or only verifies it
     */
    public record Producer(
            String principal, String transactionalId, long id, short epoch, TransactionSupport support) {}

    /** @param request the TxnOffsetCommit in the form of an OffsetCommit, with the names and ids of its topics */
    public CompletableFuture<OffsetCommitResponse> commit(Producer producer, OffsetCommitRequest request) {
        var partition = new TopicPartition(GroupCoordinator.TOPIC, groups.partitionOf(request.groupId()));
        if (!verifier.isNeededFor(producer.support())) {
            return commit(producer, ProducerLedger.NO_GUARD, request);
        }
        return CompletableFuture.supplyAsync(
                        () -> startVerification(producer, partition), partitions.ownerOf(partition))
                .thenCompose(guard -> verified(producer, guard, partition, request));
    }

    /** Called on the partition's worker. */
    private long startVerification(Producer producer, TopicPartition name) {
        var partition = partitions.find(name);
        return partition == null || !partition.leadership().local()
                ? ProducerLedger.NO_GUARD
                : partition.startVerification(
                        producer.id(),
                        producer.epoch(),
                        RecordBatch.NO_SEQUENCE,
                        producer.support().addsPartitions(),
                        partition.clock().nowMs());
    }

    private CompletableFuture<OffsetCommitResponse> verified(
            Producer producer, long guard, TopicPartition partition, OffsetCommitRequest request) {
        if (guard == ProducerLedger.STALE_EPOCH) {
            return CompletableFuture.completedFuture(refused(request, ErrorCode.INVALID_PRODUCER_EPOCH));
        }
        if (guard == ProducerLedger.NO_GUARD) {
            return commit(producer, guard, request);
        }
        return verifier.ask(
                        producer.support(),
                        producer.transactionalId(),
                        producer.id(),
                        producer.epoch(),
                        List.of(partition))
                .thenCompose(errors -> errors.get(partition) == ErrorCode.NONE
                        ? commit(producer, guard, request)
                        : CompletableFuture.completedFuture(refused(request, errors.get(partition))))
                .toCompletableFuture();
    }

    private CompletableFuture<OffsetCommitResponse> commit(Producer producer, long guard, OffsetCommitRequest request) {
        return groups.askInTransaction(
                request.groupId(),
                new TransactionalProducer(producer.id(), producer.epoch(), guard),
                (shard, now, pending) -> shard.commitOffsetsInTransaction(now, producer.principal(), request, pending),
                error -> refused(request, error));
    }

    /** Translates the error of a partition to one that clients expect from a coordinator. */
    private static OffsetCommitResponse refused(OffsetCommitRequest request, ErrorCode error) {
        return GroupShard.refused(
                request,
                switch (error) {
                    case NETWORK_EXCEPTION -> ErrorCode.COORDINATOR_LOAD_IN_PROGRESS;
                    case UNKNOWN_TOPIC_OR_PARTITION, NOT_ENOUGH_REPLICAS, REQUEST_TIMED_OUT ->
                        ErrorCode.COORDINATOR_NOT_AVAILABLE;
                    case NOT_LEADER_OR_FOLLOWER, KAFKA_STORAGE_ERROR -> ErrorCode.NOT_COORDINATOR;
                    case MESSAGE_TOO_LARGE, RECORD_LIST_TOO_LARGE -> ErrorCode.UNKNOWN_SERVER_ERROR;
                    default -> error;
                });
    }
}
