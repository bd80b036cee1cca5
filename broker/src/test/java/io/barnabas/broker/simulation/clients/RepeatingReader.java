package io.barnabas.broker.simulation.clients;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;

import io.barnabas.broker.client.consumer.AbortedTransactions;
import io.barnabas.broker.simulation.checkers.WatchedTopic;
import io.barnabas.broker.simulation.machines.ClientConnection;
import io.barnabas.broker.simulation.machines.SimulatedCluster;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.FetchResponse;
import io.barnabas.protocol.message.ListOffsetsResponse;
import io.barnabas.protocol.record.EndTransactionMarker;
import io.barnabas.protocol.record.RecordBatch;
import io.barnabas.protocol.record.RecordBatches;

/**
 * Reads a partition from its log start to its end, again and again. It must get every offset, the batches that were
 * uploaded, and aborted transactions that fit their markers. After each pass it searches for a timestamp.
 */
public final class RepeatingReader extends PartitionClient {
    private static final long MAX_PAUSE_MS = 40;
    private static final long MAX_REST_MS = 1_500;

    private record SeenBatch(long offset, long timestampMs) {}

    private final WatchedTopic topic;
    private final BooleanSupplier isLosing;
    private final boolean readsCommitted;
    private final List<SeenBatch> seen = new ArrayList<>();
    /** For each producer with an open transaction, whether its records were said to be aborted. */
    private final Map<Long, Boolean> open = new HashMap<>();

    private int passesLeft;
    private boolean asked;
    private long start;
    private long offset;
    private int storageErrors;
    /** Whether the cluster could lose records during this pass, so that its parts need not fit together. */
    private boolean isTorn;

    public RepeatingReader(
            SimulatedCluster cluster,
            WatchedTopic topic,
            BooleanSupplier isLosing,
            boolean readsCommitted,
            int passes) {
        super(cluster, (readsCommitted ? "committed passes over " : "passes over ") + topic.name(), topic.target());
        this.topic = topic;
        this.isLosing = isLosing;
        this.readsCommitted = readsCommitted;
        this.passesLeft = passes;
    }

    public long offset() {
        return offset;
    }

    public int storageErrors() {
        return storageErrors;
    }

    public void stop() {
        passesLeft = 0;
    }

    /** Called when the cluster may lose records. */
    public void tear() {
        isTorn = true;
    }

    @Override
    public boolean isDone() {
        return passesLeft <= 0;
    }

    /** The last pass must get to the real end. */
    @Override
    boolean mayFollow() {
        return passesLeft > 1;
    }

    @Override
    void disconnected() {
        super.disconnected();
        asked = false;
    }

    @Override
    void stepAtLeader(ClientConnection connection) {
        if (asked) {
            return;
        }
        asked = true;
        isTorn |= isLosing.getAsBoolean();
        var request = target.fetch(leaderEpoch(), offset, (int) events.between(1, 4_000), readsCommitted)
                .maxWaitMs((int) events.between(0, 200))
                .minBytes(1);
        this.<FetchResponse>call(request, Target.FETCH_VERSION, response -> {
            asked = false;
            if (!isDone()) {
                answered(response.responses().get(0).partitions().get(0));
            }
        });
    }

    private void answered(FetchResponse.PartitionData part) {
        var error = ErrorCode.of(part.errorCode());
        if (error == ErrorCode.NONE) {
            var aborted = new AbortedTransactions(part.abortedTransactions());
            for (var batch : new RecordBatches(part.records().buffer())) {
                read(batch, aborted.hides(batch));
            }
            if (offset >= (readsCommitted ? part.lastStableOffset() : part.highWatermark())) {
                endPass();
                return;
            }
        } else if (error == ErrorCode.OFFSET_OUT_OF_RANGE && !isAtFollower()) {
            target.history().check(isTorn || target.history().mayBeDeleted(offset), "does not have offset " + offset);
            findStart();
            return;
        } else {
            log(error + " at " + offset);
            storageErrors += error == ErrorCode.KAFKA_STORAGE_ERROR ? 1 : 0;
            boolean isFatal = error == ErrorCode.OFFSET_MOVED_TO_TIERED_STORAGE
                    || error == ErrorCode.CORRUPT_MESSAGE
                    || error == ErrorCode.UNKNOWN_SERVER_ERROR;
            target.history().check(!isFatal, "answers " + error + " at " + offset);
            leave();
        }
        stepWithin(MAX_PAUSE_MS);
    }

    private void read(RecordBatch batch, boolean isHidden) {
        if (!isTorn) {
            target.history()
                    .check(
                            batch.baseOffset() <= offset && offset < batch.nextOffset() && batch.crcIsValid(),
                            "gives " + this + " the batch at " + batch.baseOffset() + " for offset " + offset);
            compareWithUpload(batch, isHidden);
            if (readsCommitted && batch.isTransactional()) {
                followTransaction(batch, isHidden);
            }
        }
        if (!batch.isControl() && !isTorn) {
            for (var record : batch.records()) {
                target.history()
                        .read(StandardCharsets.UTF_8.decode(record.value()).toString(), record.offset());
            }
        }
        seen.add(new SeenBatch(Math.max(offset, batch.baseOffset()), batch.maxTimestamp()));
        offset = batch.nextOffset();
    }

    private void compareWithUpload(RecordBatch batch, boolean isHidden) {
        var uploaded = topic.uploaded().batchAt(batch.baseOffset());
        boolean isSame = uploaded == null
                || (uploaded.crc() == batch.crc()
                        && uploaded.leaderEpoch() == batch.partitionLeaderEpoch()
                        && (!readsCommitted || batch.isControl() || uploaded.isAborted() == isHidden));
        if (!isSame) {
            throw target.history().failure("gives " + this + " something else than " + uploaded);
        }
    }

    private void followTransaction(RecordBatch batch, boolean isHidden) {
        boolean isAborted = batch.isControl()
                ? !EndTransactionMarker.of(batch).orElseThrow().committed()
                : isHidden;
        var before = batch.isControl() ? open.remove(batch.producerId()) : open.put(batch.producerId(), isAborted);
        target.history()
                .check(
                        before == null || before == isAborted,
                        "has a transaction that is both aborted and committed, at offset " + batch.baseOffset());
    }

    private void findStart() {
        listOffsets(Target.EARLIEST, found -> {
            target.history().check(target.history().mayBeginAt(found), "begins at " + found);
            start = found;
            beginPass();
        });
    }

    private void endPass() {
        var batches = List.copyOf(seen);
        boolean searches = !isTorn && !isAtFollower() && !batches.isEmpty();
        beginPass();
        if (!searches) {
            passesLeft--;
            stepWithin(MAX_REST_MS);
            return;
        }
        long timestampMs = batches.get(events.random().nextInt(batches.size())).timestampMs;
        long expected = batches.stream()
                .filter(batch -> batch.timestampMs >= timestampMs)
                .findFirst()
                .orElseThrow()
                .offset;
        listOffsets(timestampMs, found -> {
            boolean isRight = found == expected
                    || isTorn
                    || target.history().mayBeDeleted(expected)
                    || (found >= 0 && found < batches.get(0).offset);
            target.history().check(isRight, "finds offset " + found + " for the timestamp of offset " + expected);
            passesLeft--;
        });
    }

    private void beginPass() {
        offset = start;
        seen.clear();
        open.clear();
        isTorn = isLosing.getAsBoolean();
    }

    private void listOffsets(long timestampMs, LongConsumer found) {
        asked = true;
        var request = target.listOffsets(leaderEpoch(), timestampMs);
        this.<ListOffsetsResponse>call(request, Target.LIST_VERSION, response -> {
            asked = false;
            var part = response.topics().get(0).partitions().get(0);
            if (part.errorCode() == ErrorCode.NONE.code()) {
                found.accept(part.offset());
            } else {
                moveOn(ErrorCode.of(part.errorCode()));
            }
            stepWithin(timestampMs < 0 ? MAX_PAUSE_MS : MAX_REST_MS);
        });
    }
}
