package io.barnabas.broker.tier;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.PartitionId;
import io.barnabas.protocol.message.AlterTierRequest;
import io.barnabas.protocol.message.AlterTierRequest.TierPointerChange;
import io.barnabas.protocol.message.AlterTierResponse;
import io.barnabas.protocol.tier.TierCodec;
import io.barnabas.protocol.tier.TierPointer;

/**
 * Sends the new pointers of this broker's leaders to the controller. There is one request at a time, with all that have
 * come meanwhile. It repeats a pointer until it knows the outcome. Thread-safe.
 */
final class PointerCommits {
    private static final int MAX_POINTERS = 1_000;
    private static final long RETRY_MS = 200;

    private record PendingCommit(
            TierPointerChange change, BooleanSupplier leads, CompletableFuture<ErrorCode> outcome) {}

    private final TierContext context;
    private final ArrayDeque<PendingCommit> waiting = new ArrayDeque<>();
    private boolean isSending;

    PointerCommits(TierContext context) {
        this.context = context;
    }

    /** @param leads once this is false, the outcome is FENCED_LEADER_EPOCH, although the pointer may be committed */
    CompletableFuture<ErrorCode> commit(PartitionId id, int leaderEpoch, TierPointer pointer, BooleanSupplier leads) {
        var change = new TierPointerChange().leaderEpoch(leaderEpoch).pointer(TierCodec.encode(pointer.toRecord(id)));
        var commit = new PendingCommit(change, leads, new CompletableFuture<>());
        synchronized (this) {
            waiting.add(commit);
            if (isSending) {
                return commit.outcome;
            }
            isSending = true;
        }
        sendNext();
        return commit.outcome;
    }

    private void sendNext() {
        var batch = new ArrayList<PendingCommit>();
        synchronized (this) {
            while (!waiting.isEmpty() && batch.size() < MAX_POINTERS) {
                batch.add(waiting.poll());
            }
            isSending = !batch.isEmpty();
        }
        if (!batch.isEmpty()) {
            send(batch);
        }
    }

    private void send(List<PendingCommit> batch) {
        var request = new AlterTierRequest()
                .pointers(batch.stream().map(PendingCommit::change).toList());
        context.ask(request).whenComplete((response, failure) -> {
            if (failure == null && isAnswer(response, batch)) {
                for (int i = 0; i < batch.size(); i++) {
                    batch.get(i)
                            .outcome
                            .complete(ErrorCode.of(response.pointerErrors().get(i)));
                }
                sendNext();
            } else {
                batch.forEach(this::repeat);
                context.timer().schedule(RETRY_MS, this::sendNext);
            }
        });
    }

    private static boolean isAnswer(AlterTierResponse response, List<PendingCommit> batch) {
        return response.errorCode() == ErrorCode.NONE.code()
                && response.pointerErrors().size() == batch.size();
    }

    private void repeat(PendingCommit commit) {
        if (commit.leads.getAsBoolean()) {
            synchronized (this) {
                waiting.add(commit);
            }
        } else {
            commit.outcome.complete(ErrorCode.FENCED_LEADER_EPOCH);
        }
    }
}
