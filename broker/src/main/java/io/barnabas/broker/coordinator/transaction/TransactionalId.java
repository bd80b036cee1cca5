package io.barnabas.broker.coordinator.transaction;

import java.util.Collection;
import java.util.SortedSet;
import java.util.TreeSet;

import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.coordinator.TransactionLogValue;
import io.barnabas.protocol.record.RecordBatch;

/**
 * One transactional id: its producer, and its open or last transaction.
 *
 * <p>Producers use the epochs 0 to {@value #LAST_USABLE_EPOCH}. The next higher epoch is reserved, so that a producer
 * with the last epoch can still be fenced. Then the id gets a new producer id, with epoch 0.
 */
final class TransactionalId {
    static final short LAST_USABLE_EPOCH = Short.MAX_VALUE - 1;
    /** A timeout that never passes: the transaction belongs to a two-phase commit (KIP-939). */
    private static final int NO_TIMEOUT = Integer.MAX_VALUE;

    private static final short VERSION_0 = 0;

    private final String name;
    private long producerId;
    /** The producer id before the last change of the state; usually the same as the current one. */
    private long previousProducerId;
    /** The producer id that replaces the current one when all markers are written; −1 if the current one stays. */
    private long nextProducerId = RecordBatch.NO_PRODUCER_ID;

    private short epoch;
    /** The epoch that the producer had before, if it may still repeat the request that raised it; otherwise −1. */
    private short lastEpoch = RecordBatch.NO_PRODUCER_EPOCH;

    private int timeoutMs;
    private TransactionState state = TransactionState.EMPTY;
    /** The partitions of the open transaction. While it ends, those that still need their marker. */
    private TreeSet<TopicPartition> partitions = new TreeSet<>();

    private long startedMs = -1;
    private long updatedMs;
    private short clientVersion;
    private int owner;
    private long countedBytes;

    /** How the producer in an InitProducerId request relates to the current producer. */
    enum Claim {
        /** The request has no producer id: it comes from a new producer, which fences the current one. */
        NEWCOMER,
        /** The request has the current epoch. */
        CURRENT,
        /** The request has the previous epoch: the producer repeats a request whose response it did not get. */
        REPEATED,
        FENCED
    }

    /** An id that has never been used. */
    TransactionalId(String name, long producerId) {
        this.name = name;
        this.producerId = producerId;
        this.previousProducerId = producerId;
        this.epoch = RecordBatch.NO_PRODUCER_EPOCH;
    }

    /** Restores an id from its record. */
    TransactionalId(String name, TransactionLogValue value) {
        this.name = name;
        this.producerId = value.producerId();
        this.previousProducerId = value.previousProducerId();
        this.nextProducerId = value.nextProducerId();
        this.epoch = value.producerEpoch();
        this.timeoutMs = value.transactionTimeoutMs();
        this.state = TransactionState.of(value.transactionStatus());
        this.partitions = TransactionRecords.partitions(value);
        this.startedMs = value.transactionStartTimestampMs();
        this.updatedMs = value.transactionLastUpdateTimestampMs();
        this.clientVersion = value.clientTransactionVersion();
    }

    static boolean isExhausted(short epoch) {
        return epoch >= LAST_USABLE_EPOCH;
    }

    boolean isExhausted() {
        return isExhausted(epoch);
    }

    Claim claim(long claimedId, short claimedEpoch) {
        if (claimedId == RecordBatch.NO_PRODUCER_ID) {
            return Claim.NEWCOMER;
        }
        if (claimedId == producerId && claimedEpoch == epoch) {
            return Claim.CURRENT;
        }
        long lastOwner = isExhausted(lastEpoch) || epoch == 0 ? previousProducerId : producerId;
        return claimedId == lastOwner && claimedEpoch == lastEpoch ? Claim.REPEATED : Claim.FENCED;
    }

    /** Gives the producer its next epoch. Precondition: no transaction is open. */
    void raiseEpoch(boolean mayRepeat) {
        lastEpoch = mayRepeat ? epoch : RecordBatch.NO_PRODUCER_EPOCH;
        previousProducerId = producerId;
        epoch++;
    }

    /** Replaces the producer id, because it may no longer be used. Precondition: no transaction is open. */
    void replaceProducerId(long next, boolean mayRepeat) {
        lastEpoch = mayRepeat ? epoch : RecordBatch.NO_PRODUCER_EPOCH;
        previousProducerId = producerId;
        producerId = next;
        epoch = 0;
    }

    /** The producer starts, or starts again, without a transaction. */
    void start(int newTimeoutMs, long nowMs) {
        state = TransactionState.EMPTY;
        timeoutMs = newTimeoutMs;
        partitions = new TreeSet<>();
        startedMs = -1;
        updatedMs = nowMs;
    }

    /** Adds partitions to the open transaction, or begins one. */
    void add(Collection<TopicPartition> added, short version, long nowMs) {
        if (state != TransactionState.ONGOING) {
            startedMs = nowMs;
            state = TransactionState.ONGOING;
        }
        partitions.addAll(added);
        previousProducerId = producerId;
        clientVersion = version;
        updatedMs = nowMs;
    }

    /**
     * Fences the producer as Apache Kafka does below transaction version 2. The caller must end the transaction next.
     * Precondition: the epoch is not exhausted.
     */
    void fence() {
        lastEpoch = RecordBatch.NO_PRODUCER_EPOCH;
        epoch++;
    }

    /**
     * Decides how the transaction ends.
     *
     * @param version with 2, the epoch is raised, so that each transaction has its own epoch
     * @param next the next producer id, if the epochs of the current one are used up; −1 if the current one stays
     */
    void prepare(boolean commit, short version, long next, long nowMs) {
        if (version > VERSION_0) {
            lastEpoch = epoch;
            if (epoch < Short.MAX_VALUE) {
                epoch++;
            }
        }
        if (state != TransactionState.ONGOING) {
            startedMs = nowMs;
            partitions = new TreeSet<>();
        }
        state = commit ? TransactionState.PREPARE_COMMIT : TransactionState.PREPARE_ABORT;
        previousProducerId = producerId;
        nextProducerId = next;
        clientVersion = version;
        updatedMs = nowMs;
    }

    /** Notes that these partitions have their marker. */
    void marked(Collection<TopicPartition> written) {
        partitions.removeAll(written);
    }

    /** Completes the transaction, because all markers are written. */
    void complete(long nowMs) {
        state = state == TransactionState.PREPARE_COMMIT
                ? TransactionState.COMPLETE_COMMIT
                : TransactionState.COMPLETE_ABORT;
        previousProducerId = producerId;
        if (nextProducerId != RecordBatch.NO_PRODUCER_ID) {
            producerId = nextProducerId;
            nextProducerId = RecordBatch.NO_PRODUCER_ID;
            epoch = 0;
        }
        partitions = new TreeSet<>();
        updatedMs = nowMs;
    }

    /** The producer id for the next transaction. */
    long followingProducerId() {
        return nextProducerId == RecordBatch.NO_PRODUCER_ID ? producerId : nextProducerId;
    }

    /** The epoch for the next transaction. */
    short followingEpoch() {
        return nextProducerId == RecordBatch.NO_PRODUCER_ID ? epoch : 0;
    }

    boolean mayTimeOut() {
        return timeoutMs != NO_TIMEOUT;
    }

    String name() {
        return name;
    }

    long producerId() {
        return producerId;
    }

    long previousProducerId() {
        return previousProducerId;
    }

    long nextProducerId() {
        return nextProducerId;
    }

    short epoch() {
        return epoch;
    }

    int timeoutMs() {
        return timeoutMs;
    }

    TransactionState state() {
        return state;
    }

    SortedSet<TopicPartition> partitions() {
        return partitions;
    }

    /** −1 if the producer has begun no transaction yet. */
    long startedMs() {
        return startedMs;
    }

    long updatedMs() {
        return updatedMs;
    }

    /** 2 if the current or last transaction has its own epoch (KIP-890); otherwise 0. */
    short clientVersion() {
        return clientVersion;
    }

    /** For whom {@link TransactionAccounts} counts this id. */
    int owner() {
        return owner;
    }

    void owner(int next) {
        owner = next;
    }

    /** What {@link TransactionAccounts} has counted for the open transaction. */
    long countedBytes() {
        return countedBytes;
    }

    void countedBytes(long next) {
        countedBytes = next;
    }
}
