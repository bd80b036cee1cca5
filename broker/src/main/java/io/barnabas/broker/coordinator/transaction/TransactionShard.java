package io.barnabas.broker.coordinator.transaction;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

import io.barnabas.broker.coordinator.CoordinatorRecord;
import io.barnabas.broker.coordinator.Deadlines;
import io.barnabas.broker.coordinator.Deadlines.Deadline;
import io.barnabas.broker.coordinator.Decision;
import io.barnabas.broker.coordinator.DecisionBuilder;
import io.barnabas.broker.coordinator.Moment;
import io.barnabas.broker.coordinator.Pending;
import io.barnabas.broker.coordinator.Shard;
import io.barnabas.broker.coordinator.StateOwners;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.coordinator.TransactionLogKey;
import io.barnabas.protocol.coordinator.TransactionLogValue;
import io.barnabas.protocol.message.AddPartitionsToTxnRequest.AddPartitionsToTxnTransaction;
import io.barnabas.protocol.message.AddPartitionsToTxnResponse;
import io.barnabas.protocol.message.DescribeTransactionsResponse;
import io.barnabas.protocol.message.EndTxnRequest;
import io.barnabas.protocol.message.EndTxnResponse;
import io.barnabas.protocol.message.InitProducerIdRequest;
import io.barnabas.protocol.message.InitProducerIdResponse;
import io.barnabas.protocol.message.ListTransactionsResponse;
import io.barnabas.protocol.record.RecordBatch;

/**
 * The transactional ids of one partition of {@code __transaction_state}.
 *
 * <p>The version of a request determines how its transaction ends. EndTxn v5 raises the producer's epoch, so that each
 * transaction has an epoch of its own (transaction version 2, KIP-890). Older versions keep the epoch. The finalised
 * {@code transaction.version} only matters for the format of the records, and for transactions that the coordinator
 * aborts itself.
 *
 * <p>The error codes are those of the newest API versions. The caller translates them for older clients.
 */
public final class TransactionShard implements Shard {
    /** The tombstones of a million ids would not fit into the heap beside them. */
    private static final int MAX_EXPIRED_AT_ONCE = 10_000;

    private static final short RAISES_EPOCH = 2;
    private static final short KEEPS_EPOCH = 0;

    private final TransactionConfig config;
    private final Supplier<Short> transactionVersion;
    private final LongSupplier producerIds;
    private final LongSupplier firstProducerId;
    private final TransactionAccounts accounts;
    private final Map<String, TransactionalId> ids = new HashMap<>();
    private final Deadlines<Consumer<DecisionBuilder>> deadlines = new Deadlines<>();
    private final Endings endings = new Endings(deadlines, this::complete);
    /** The timeouts of open transactions. As in Apache Kafka, they are checked only at intervals. */
    private final Deadlines<TransactionalId> timeouts = new Deadlines<>();

    private final Map<String, Deadline<TransactionalId>> timeoutOf = new HashMap<>();
    private final Deadline<Consumer<DecisionBuilder>> timeoutCheck = deadlines.timer("timeouts", this::abortOverdue);
    private final Deadline<Consumer<DecisionBuilder>> expiryCheck = deadlines.timer("expiry", this::removeUnused);

    /**
     * @param transactionVersion the finalised {@code transaction.version}
     * @param producerIds takes a new producer id; −1 if there is none at the moment
     * @param firstProducerId a producer that starts gives up a lower id, which the batches that a mirror copies may have
     */
    public TransactionShard(
            TransactionConfig config,
            Supplier<Short> transactionVersion,
            LongSupplier producerIds,
            LongSupplier firstProducerId,
            TransactionAccounts accounts) {
        this.accounts = accounts;
        this.config = config;
        this.transactionVersion = transactionVersion;
        this.producerIds = producerIds;
        this.firstProducerId = firstProducerId;
    }

    @Override
    public void replay(CoordinatorRecord record, long producerId) {
        String name = ((TransactionLogKey) record.key()).transactionalId();
        accounts.remove(ids.remove(name));
        if (!record.isTombstone()) {
            var id = new TransactionalId(name, (TransactionLogValue) record.value());
            ids.put(name, id);
            accounts.add(id, StateOwners.ANONYMOUS);
        }
    }

    @Override
    public int ownerOf(CoordinatorRecord record) {
        var id = idOf(record);
        return id == null ? StateOwners.ANONYMOUS : id.owner();
    }

    @Override
    public void replayOwner(CoordinatorRecord record, int owner) {
        var id = idOf(record);
        if (id != null) {
            accounts.transfer(id, owner);
        }
    }

    private TransactionalId idOf(CoordinatorRecord record) {
        return ids.get(((TransactionLogKey) record.key()).transactionalId());
    }

    /** Does nothing, because the records of this shard are never part of a transaction. */
    @Override
    public void endTransaction(long producerId, boolean committed) {}

    @Override
    public Decision loaded(Moment now) {
        var builder = new DecisionBuilder(now);
        for (var id : ids.values()) {
            if (id.state().isPrepared()) {
                // Some markers may be written already. A partition ignores the second one.
                endings.begin(id, builder);
            } else if (id.state() == TransactionState.ONGOING) {
                long openMs = Math.max(0, builder.epochMs() - id.startedMs());
                startTimeout(id, Math.max(0, id.timeoutMs() - openMs), builder);
            }
        }
        deadlines.schedule(expiryCheck, builder.steadyMsIn(config.expirationCheckIntervalMs()));
        return builder.decision();
    }

    @Override
    public Decision tick(Moment now) {
        var builder = new DecisionBuilder(now);
        builder.allowSplit();
        for (var due = deadlines.poll(now.steadyMs()); due != null; due = deadlines.poll(now.steadyMs())) {
            due.task().accept(builder);
        }
        return builder.decision();
    }

    @Override
    public long nextDeadlineMs() {
        return deadlines.next();
    }

    /**
     * Handles an InitProducerId that names a transactional id. If a transaction is open, it is aborted first.
     * Precondition: the request's timeout is allowed.
     */
    public Decision initProducerId(Moment now, String principal, InitProducerIdRequest request, Pending pending) {
        var builder = new DecisionBuilder(now);
        initProducerId(principal, request, pending, builder);
        return builder.decision();
    }

    private void initProducerId(
            String principal, InitProducerIdRequest request, Pending pending, DecisionBuilder builder) {
        var id = ids.get(request.transactionalId());
        var error =
                id == null ? create(principal, request, builder) : restart(id, principal, request, pending, builder);
        if (error == ErrorCode.NONE) {
            id = ids.get(request.transactionalId());
            builder.reply(
                    pending,
                    new InitProducerIdResponse().producerId(id.producerId()).producerEpoch(id.epoch()));
        } else if (error != null) {
            builder.reply(pending, refusedInit(error));
        }
    }

    public boolean hasOpenTransaction(String transactionalId) {
        var id = ids.get(transactionalId);
        return id != null && id.state() == TransactionState.ONGOING;
    }

    /** A response to InitProducerId that has no producer id. */
    public static InitProducerIdResponse refusedInit(ErrorCode error) {
        return new InitProducerIdResponse()
                .errorCode(error.code())
                .producerId(RecordBatch.NO_PRODUCER_ID)
                .producerEpoch(RecordBatch.NO_PRODUCER_EPOCH);
    }

    private ErrorCode create(String principal, InitProducerIdRequest request, DecisionBuilder builder) {
        if (!accounts.admitsId(request.transactionalId(), principal)) {
            return ErrorCode.POLICY_VIOLATION;
        }
        long producerId = producerIds.getAsLong();
        if (producerId == RecordBatch.NO_PRODUCER_ID) {
            return ErrorCode.COORDINATOR_LOAD_IN_PROGRESS;
        }
        var id = new TransactionalId(request.transactionalId(), producerId);
        ids.put(id.name(), id);
        accounts.add(id, StateOwners.of(principal));
        id.raiseEpoch(false);
        id.start(request.transactionTimeoutMs(), builder.epochMs());
        write(id, builder);
        return ErrorCode.NONE;
    }

    /** Returns null if the response has to wait. */
    private ErrorCode restart(
            TransactionalId id,
            String principal,
            InitProducerIdRequest request,
            Pending pending,
            DecisionBuilder builder) {
        if (id.state().isPrepared()) {
            endings.await(
                    id,
                    later -> initProducerId(principal, request, pending, later),
                    later -> later.reply(pending, refusedInit(ErrorCode.CONCURRENT_TRANSACTIONS)),
                    builder);
            return null;
        }
        var claim = id.claim(request.producerId(), request.producerEpoch());
        boolean open = id.state() == TransactionState.ONGOING;
        // A repeated request is outdated if a transaction is open, because the producer has already used its new epoch.
        if (claim == TransactionalId.Claim.FENCED || open && claim == TransactionalId.Claim.REPEATED) {
            return ErrorCode.PRODUCER_FENCED;
        }
        if (open) {
            return abortByCoordinator(id, builder)
                    ? restart(id, principal, request, pending, builder)
                    : ErrorCode.COORDINATOR_LOAD_IN_PROGRESS;
        }
        boolean mayRepeat = claim == TransactionalId.Claim.CURRENT;
        if (claim != TransactionalId.Claim.REPEATED) {
            if (id.isExhausted() || id.producerId() < firstProducerId.getAsLong()) {
                long next = producerIds.getAsLong();
                if (next == RecordBatch.NO_PRODUCER_ID) {
                    return ErrorCode.COORDINATOR_LOAD_IN_PROGRESS;
                }
                id.replaceProducerId(next, mayRepeat);
            } else {
                id.raiseEpoch(mayRepeat);
            }
        }
        accounts.transactionEnded(id);
        accounts.use(id, principal);
        id.start(request.transactionTimeoutMs(), builder.epochMs());
        write(id, builder);
        return ErrorCode.NONE;
    }

    /**
     * Adds partitions to the producer's transaction, which begins if none is open, or only checks that they belong to it
     * ({@code verifyOnly}). The response has the form of version 4, with one transaction.
     *
     * @param raisesEpoch whether the producer uses transaction version 2
     * @param mayWait whether to wait for a moment while the last transaction of the producer ends
     */
    public Decision addPartitions(
            Moment now, AddPartitionsToTxnTransaction request, boolean raisesEpoch, boolean mayWait, Pending pending) {
        var builder = new DecisionBuilder(now);
        if (request.verifyOnly()) {
            builder.reply(pending, verify(request));
        } else {
            add(request, raisesEpoch ? RAISES_EPOCH : KEEPS_EPOCH, mayWait, pending, builder);
        }
        return builder.decision();
    }

    private void add(
            AddPartitionsToTxnTransaction request,
            short version,
            boolean mayWait,
            Pending pending,
            DecisionBuilder builder) {
        var id = ids.get(request.transactionalId());
        if (id != null && id.state().isPrepared()) {
            Consumer<DecisionBuilder> refusal =
                    later -> later.reply(pending, added(request, ErrorCode.CONCURRENT_TRANSACTIONS));
            if (mayWait) {
                endings.await(id, later -> add(request, version, true, pending, later), refusal, builder);
            } else {
                refusal.accept(builder);
            }
            return;
        }
        var error = check(id, request.producerId(), request.producerEpoch());
        if (error == ErrorCode.NONE) {
            error = add(id, PartitionLists.of(request), version, builder);
        }
        builder.reply(pending, added(request, error));
    }

    private ErrorCode add(
            TransactionalId id, Collection<TopicPartition> partitions, short version, DecisionBuilder builder) {
        boolean begins = id.state() != TransactionState.ONGOING;
        if (!begins && id.partitions().containsAll(partitions)) {
            return ErrorCode.NONE;
        }
        if (!TransactionRecords.fits(id, partitions, config.maxRecordBytes())) {
            return ErrorCode.UNKNOWN_SERVER_ERROR;
        }
        if (!accounts.tryAdd(id, partitions)) {
            return ErrorCode.COORDINATOR_NOT_AVAILABLE;
        }
        id.add(partitions, version, builder.epochMs());
        write(id, builder);
        if (begins) {
            startTimeout(id, id.timeoutMs(), builder);
        }
        return ErrorCode.NONE;
    }

    /** A response that has the same result for each partition of the request. */
    public static AddPartitionsToTxnResponse added(AddPartitionsToTxnTransaction request, ErrorCode error) {
        return PartitionLists.response(request, partition -> error);
    }

    private AddPartitionsToTxnResponse verify(AddPartitionsToTxnTransaction request) {
        var id = ids.get(request.transactionalId());
        var error = check(id, request.producerId(), request.producerEpoch());
        if (error == ErrorCode.NONE && id.state().isPrepared()) {
            error = ErrorCode.CONCURRENT_TRANSACTIONS;
        }
        return error != ErrorCode.NONE
                ? added(request, error)
                : PartitionLists.response(
                        request,
                        partition ->
                                id.partitions().contains(partition) ? ErrorCode.NONE : ErrorCode.TRANSACTION_ABORTABLE);
    }

    /** @param id null if it is unknown */
    private static ErrorCode check(TransactionalId id, long producerId, short epoch) {
        if (id == null || id.producerId() != producerId) {
            return ErrorCode.INVALID_PRODUCER_ID_MAPPING;
        }
        return id.epoch() == epoch ? ErrorCode.NONE : ErrorCode.PRODUCER_FENCED;
    }

    /**
     * Commits or aborts a transaction. The response is sent when all partitions have their marker, or after 100 ms. The
     * transaction has ended in either case.
     *
     * @param raisesEpoch whether the producer uses transaction version 2, with EndTxn v5. The response then has the
     *     producer id and epoch for the next transaction
     */
    public Decision endTransaction(Moment now, EndTxnRequest request, boolean raisesEpoch, Pending pending) {
        var builder = new DecisionBuilder(now);
        end(request, raisesEpoch, pending, builder);
        return builder.decision();
    }

    private void end(EndTxnRequest request, boolean raisesEpoch, Pending pending, DecisionBuilder builder) {
        var id = ids.get(request.transactionalId());
        var error =
                raisesEpoch || id == null ? ErrorCode.NONE : check(id, request.producerId(), request.producerEpoch());
        if (error == ErrorCode.NONE && id != null && id.state().isPrepared()) {
            endings.await(
                    id,
                    later -> end(request, raisesEpoch, pending, later),
                    later -> later.reply(pending, refusedEnd(ErrorCode.CONCURRENT_TRANSACTIONS)),
                    builder);
            return;
        }
        if (error == ErrorCode.NONE) {
            error = id == null
                    ? ErrorCode.INVALID_PRODUCER_ID_MAPPING
                    : raisesEpoch ? endRaising(id, request, builder) : endKeeping(id, request, builder);
        }
        if (error != ErrorCode.NONE) {
            builder.reply(pending, refusedEnd(error));
            return;
        }
        var response = raisesEpoch
                ? new EndTxnResponse().producerId(id.followingProducerId()).producerEpoch(id.followingEpoch())
                : refusedEnd(ErrorCode.NONE);
        if (id.state().isPrepared()) {
            Consumer<DecisionBuilder> answer = later -> later.reply(pending, response);
            endings.await(id, answer, answer, builder);
        } else {
            builder.reply(pending, response);
        }
    }

    /** A response to EndTxn that has no producer id. */
    public static EndTxnResponse refusedEnd(ErrorCode error) {
        return new EndTxnResponse()
                .errorCode(error.code())
                .producerId(RecordBatch.NO_PRODUCER_ID)
                .producerEpoch(RecordBatch.NO_PRODUCER_EPOCH);
    }

    /** EndTxn v0–4. Precondition: the producer has the current epoch. */
    private ErrorCode endKeeping(TransactionalId id, EndTxnRequest request, DecisionBuilder builder) {
        if (id.state() == TransactionState.ONGOING) {
            return prepare(id, request.committed(), KEEPS_EPOCH, builder);
        }
        return id.state() == completed(request) ? ErrorCode.NONE : ErrorCode.INVALID_TXN_STATE;
    }

    /** EndTxn v5. The epoch shows whether the producer repeats a request or ends its next transaction. */
    private ErrorCode endRaising(TransactionalId id, EndTxnRequest request, DecisionBuilder builder) {
        boolean acrossIds = request.producerId() == id.previousProducerId()
                && request.producerEpoch() == TransactionalId.LAST_USABLE_EPOCH
                && id.epoch() == 0;
        if (request.producerId() != id.producerId() && !acrossIds) {
            return ErrorCode.INVALID_PRODUCER_ID_MAPPING;
        }
        boolean ended = id.state() == TransactionState.COMPLETE_COMMIT || id.state() == TransactionState.COMPLETE_ABORT;
        if (ended && (acrossIds || request.producerEpoch() + 1 == id.epoch())) {
            return id.state() == completed(request) ? ErrorCode.NONE : ErrorCode.INVALID_TXN_STATE;
        }
        if (request.producerEpoch() != id.epoch()) {
            return ErrorCode.PRODUCER_FENCED;
        }
        if (id.state() != TransactionState.ONGOING && request.committed()) {
            return ErrorCode.INVALID_TXN_STATE;
        }
        return prepare(id, request.committed(), RAISES_EPOCH, builder);
    }

    private static TransactionState completed(EndTxnRequest request) {
        return request.committed() ? TransactionState.COMPLETE_COMMIT : TransactionState.COMPLETE_ABORT;
    }

    /** Commits or aborts a transaction. If it has partitions, they then need markers. */
    private ErrorCode prepare(TransactionalId id, boolean commit, short version, DecisionBuilder builder) {
        long next = RecordBatch.NO_PRODUCER_ID;
        if (version == RAISES_EPOCH && id.isExhausted()) {
            next = producerIds.getAsLong();
            if (next == RecordBatch.NO_PRODUCER_ID) {
                return ErrorCode.COORDINATOR_LOAD_IN_PROGRESS;
            }
        }
        stopTimeout(id);
        id.prepare(commit, version, next, builder.epochMs());
        if (id.partitions().isEmpty()) {
            complete(id, builder);
        } else {
            write(id, builder);
            endings.begin(id, builder);
        }
        return ErrorCode.NONE;
    }

    /**
     * Aborts an open transaction so that its producer is fenced. Returns false if there is no producer id left.
     *
     * <p>After the last epoch, the id always changes its producer id, whatever {@code transaction.version} is.
     * Otherwise a producer that repeats its EndTxn would get an epoch that no producer may use.
     */
    private boolean abortByCoordinator(TransactionalId id, DecisionBuilder builder) {
        if (transactionVersion.get() >= RAISES_EPOCH || id.isExhausted()) {
            return prepare(id, false, RAISES_EPOCH, builder) == ErrorCode.NONE;
        }
        id.fence();
        return prepare(id, false, KEEPS_EPOCH, builder) == ErrorCode.NONE;
    }

    /**
     * Handles the result of writing the markers that this shard requested.
     *
     * @param written the partitions that have their marker, or were deleted. The markers of the others are requested
     *     again
     */
    public Decision markersWritten(Moment now, MarkersDue due, Collection<TopicPartition> written) {
        var builder = new DecisionBuilder(now);
        builder.allowSplit();
        endings.written(due, written, builder);
        return builder.decision();
    }

    private void complete(TransactionalId id, DecisionBuilder builder) {
        id.complete(builder.epochMs());
        accounts.transactionEnded(id);
        write(id, builder);
    }

    private void startTimeout(TransactionalId id, long leftMs, DecisionBuilder builder) {
        if (!id.mayTimeOut()) {
            return;
        }
        timeouts.schedule(
                timeoutOf.computeIfAbsent(id.name(), name -> timeouts.timer(name, id)), builder.steadyMsIn(leftMs));
        if (timeoutCheck.dueMs() == Deadlines.NEVER) {
            deadlines.schedule(timeoutCheck, builder.steadyMsIn(config.timeoutCheckIntervalMs()));
        }
    }

    private void stopTimeout(TransactionalId id) {
        var running = timeoutOf.remove(id.name());
        if (running != null) {
            timeouts.cancel(running);
        }
    }

    private void abortOverdue(DecisionBuilder builder) {
        var postponed = new ArrayList<Deadline<TransactionalId>>(0);
        for (var due = timeouts.poll(builder.steadyMs()); due != null; due = timeouts.poll(builder.steadyMs())) {
            var id = due.task();
            var timedOut = new TimedOut(
                    id.name(), id.producerId(), id.timeoutMs(), id.partitions().size());
            if (abortByCoordinator(id, builder)) {
                builder.effect(timedOut);
            } else {
                postponed.add(due);
            }
        }
        postponed.forEach(due -> timeouts.schedule(due, builder.steadyMs()));
        if (timeouts.size() > 0) {
            deadlines.schedule(timeoutCheck, builder.steadyMsIn(config.timeoutCheckIntervalMs()));
        }
    }

    /**
     * Removes the transactional ids that have not been used for a long time. A producer that returns gets another
     * producer id.
     */
    private void removeUnused(DecisionBuilder builder) {
        long unusedSinceMs = builder.expiryMs() - config.expirationMs();
        var unused = ids.values().stream()
                .filter(id ->
                        id.state() != TransactionState.ONGOING && !id.state().isPrepared())
                .filter(id -> id.updatedMs() <= unusedSinceMs)
                .limit(MAX_EXPIRED_AT_ONCE)
                .toList();
        for (var id : unused) {
            builder.record(TransactionRecords.tombstone(id.name()));
            accounts.remove(ids.remove(id.name()));
        }
        boolean hasMore = unused.size() == MAX_EXPIRED_AT_ONCE;
        deadlines.schedule(expiryCheck, builder.steadyMsIn(hasMore ? 1 : config.expirationCheckIntervalMs()));
    }

    private void write(TransactionalId id, DecisionBuilder builder) {
        builder.record(TransactionRecords.of(id, transactionVersion.get()));
    }

    /** A transactional id as of the last decision. The caller may send it only once that decision is committed. */
    public DescribeTransactionsResponse.TransactionState describe(String transactionalId) {
        var described = new DescribeTransactionsResponse.TransactionState().transactionalId(transactionalId);
        var id = ids.get(transactionalId);
        return id == null
                ? described.errorCode(ErrorCode.TRANSACTIONAL_ID_NOT_FOUND.code())
                : described
                        .transactionState(id.state().text())
                        .transactionTimeoutMs(id.timeoutMs())
                        .transactionStartTimeMs(id.startedMs())
                        .producerId(id.producerId())
                        .producerEpoch(id.epoch())
                        .topics(PartitionLists.described(id.partitions()));
    }

    /** Transactional ids as of the last decision. The caller may send them only once that decision is committed. */
    public List<ListTransactionsResponse.TransactionState> list(TransactionFilter filter, long nowMs) {
        var found = new ArrayList<ListTransactionsResponse.TransactionState>();
        for (var id : ids.values()) {
            if (filter.passes(id, nowMs)) {
                found.add(new ListTransactionsResponse.TransactionState()
                        .transactionalId(id.name())
                        .producerId(id.producerId())
                        .transactionState(id.state().text()));
            }
        }
        return found;
    }
}
