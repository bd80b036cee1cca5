package io.barnabas.broker.handler.data;

import java.nio.ByteBuffer;
import java.util.List;

import io.barnabas.broker.partition.Completion;
import io.barnabas.broker.partition.Partition;
import io.barnabas.broker.telemetry.ExpiredWaits;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.ProduceResponse.PartitionProduceResponse;
import io.barnabas.protocol.record.RecordBatch;
import io.barnabas.storage.log.AppendOrigin;
import io.barnabas.storage.log.AppendResult;
import io.barnabas.storage.log.RecordError;
import io.barnabas.storage.producer.ProducerLedger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The part of a Produce request that concerns one partition: a task for the partition's worker. */
final class ProduceAppend implements Runnable, Completion {
    private static final Logger LOG = LoggerFactory.getLogger(ProduceAppend.class);
    private static final short NO_MARKER = 0;

    private final ProduceCall call;
    private final Partition partition;
    private final ByteBuffer batches;
    private final PartitionProduceResponse response;
    /** Null if the batch belongs to no transaction. */
    private TransactionalAppends transaction;

    /** Whether the log may have the batch. */
    private boolean begun;
    /** Whether this part of the response is complete. Then the network may reuse the buffer of the batch. */
    private boolean finished;

    ProduceAppend(ProduceCall call, Partition partition, ByteBuffer batches, PartitionProduceResponse response) {
        this.call = call;
        this.partition = partition;
        this.batches = batches;
        this.response = response;
    }

    Partition partition() {
        return partition;
    }

    /** The batch, which passed {@link ProduceChecks#check}. */
    ByteBuffer batch() {
        return batches;
    }

    /** Makes this append part of a transaction. Called before the append runs. */
    void joinTransaction(TransactionalAppends itsTransaction) {
        transaction = itsTransaction;
    }

    /** Must not throw, because the request would get no response. */
    @Override
    public void run() {
        if (transaction == null) {
            run(ProducerLedger.NO_GUARD);
            return;
        }
        try {
            transaction.run(this);
        } catch (RuntimeException | Error e) {
            failed(e);
        }
    }

    /** Appends the batch, unless the request has timed out. Worker only. Must not throw, like {@link #run()}. */
    void run(long verificationGuard) {
        if (finished) {
            return;
        }
        try {
            append(verificationGuard);
        } catch (RuntimeException | Error e) {
            failed(e);
        }
    }

    private void failed(Throwable cause) {
        LOG.error(
                "An append to {} for client {} failed",
                partition,
                call.context().clientId(),
                cause);
        finishLater(ErrorCode.UNKNOWN_SERVER_ERROR);
    }

    private void append(long verificationGuard) {
        var earlier = errorOfOvertakenBatch();
        if (earlier != ErrorCode.NONE) {
            finish(earlier);
            return;
        }
        begun = true;
        int sizeBytes = batches.remaining();
        var result = partition.append(
                batches,
                AppendOrigin.CLIENT,
                call.allInsync(),
                verificationGuard,
                NO_MARKER,
                partition.clock().nowMs(),
                this);
        // Rewind the buffer, because RefusedBatches reads the batch header if the append fails later.
        batches.position(batches.limit() - sizeBytes);
        if (result instanceof AppendResult.Rejected rejected) {
            count(rejected, sizeBytes);
            refuse(rejected);
            finish(ErrorCode.NONE);
        } else if (result instanceof AppendResult.Appended appended) {
            partition.telemetry().appended(appended.lastOffset() - appended.baseOffset() + 1, sizeBytes);
            accept(appended.baseOffset(), appended.appendTimeMs(), appended.logStartOffset());
        } else if (result instanceof AppendResult.Duplicate known) {
            accept(known.baseOffset(), known.appendTimeMs(), known.logStartOffset());
        }
        if (!finished && !call.allInsync() && partition.isHandingOver()) {
            call.limitWait(List.of(this));
        }
    }

    private ErrorCode errorOfOvertakenBatch() {
        long producerId = ProduceChecks.producerId(batches);
        return producerId == RecordBatch.NO_PRODUCER_ID || partition.log().knowsProducer(producerId)
                ? ErrorCode.NONE
                : call.refusedBatches().errorBefore(call.context(), partition.id(), batches);
    }

    private void count(AppendResult.Rejected rejected, int sizeBytes) {
        var telemetry = partition.telemetry();
        telemetry.appendFailed(rejected.error(), sizeBytes);
        telemetry.recordsWithoutKey(
                rejected.recordErrors().stream().filter(RecordError::lacksKey).count());
        switch (rejected.defect()) {
            case CHECKSUM -> telemetry.invalidCrc();
            case OFFSET_OR_SEQUENCE -> telemetry.invalidOffsetOrSequence();
            case OTHER -> {}
        }
    }

    private void accept(long baseOffset, long appendTimeMs, long logStartOffset) {
        response.baseOffset(baseOffset).logAppendTimeMs(appendTimeMs).logStartOffset(logStartOffset);
    }

    private void refuse(AppendResult.Rejected rejected) {
        if (rejected.error() == ErrorCode.NOT_LEADER_OR_FOLLOWER) {
            call.reject(response, partition.name(), rejected.error());
            return;
        }
        call.reject(response, rejected.error(), rejected.message());
        if (hasLogStart(rejected.error())) {
            response.logStartOffset(rejected.logStartOffset());
        }
        call.explain(response, rejected.recordErrors());
    }

    /**
     * Whether the response contains the log start offset. It does not for errors that Kafka finds before it accesses
     * the log.
     */
    private static boolean hasLogStart(ErrorCode error) {
        return switch (error) {
            case CORRUPT_MESSAGE, MESSAGE_TOO_LARGE, RECORD_LIST_TOO_LARGE, KAFKA_STORAGE_ERROR -> false;
            default -> true;
        };
    }

    /** Worker only. */
    boolean isFinished() {
        return finished;
    }

    /**
     * Responds with an error for an append that was not made, unless the request has timed out. Worker only.
     *
     * @param message null if the error code is enough
     */
    void refuse(ErrorCode error, String message) {
        if (finished) {
            return;
        }
        call.reject(response, error, message);
        finish(ErrorCode.NONE);
    }

    /**
     * Responds with REQUEST_TIMED_OUT, unless the append is finished. If it still waits for the transaction coordinator,
     * it is never made. Any thread.
     */
    void expire(ExpiredWaits expired) {
        partition.worker().execute(() -> {
            if (!finished) {
                expired.appends().increment();
            }
            if (begun) {
                finishLater(ErrorCode.REQUEST_TIMED_OUT);
            } else {
                finish(ErrorCode.REQUEST_TIMED_OUT);
            }
        });
    }

    /**
     * Finishes this append in the worker's next drain. At the end of the current one, the log may still write the batch
     * from the buffer of the request, which is reused after the response. Worker only.
     */
    private void finishLater(ErrorCode error) {
        partition.worker().execute(() -> finish(error));
    }

    @Override
    public void awaitsFollowers() {
        call.answer().awaitsReplicasFrom(partition.clock().nanoTime());
    }

    @Override
    public void complete(ErrorCode error) {
        finish(error);
    }

    /**
     * Finishes this append, at most once. If an exception follows after the log has accepted the batch, the client gets
     * that error, and the later call of {@link #complete} is ignored.
     */
    private void finish(ErrorCode error) {
        if (finished) {
            return;
        }
        finished = true;
        try {
            if (error != ErrorCode.NONE) {
                call.reject(response, partition.name(), error);
            }
            if (response.errorCode() != ErrorCode.NONE.code()) {
                call.refusedBatches().add(call.context(), partition.id(), batches, ErrorCode.of(response.errorCode()));
            }
        } finally {
            call.finishedOne();
        }
    }
}
