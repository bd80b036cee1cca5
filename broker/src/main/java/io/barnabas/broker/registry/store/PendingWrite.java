package io.barnabas.broker.registry.store;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

import io.barnabas.broker.registry.state.RegistryDecision;
import io.barnabas.broker.registry.state.RegistryImage;
import io.barnabas.broker.registry.state.RegistryRecord;
import io.barnabas.broker.registry.store.RegistryStoreException.Reason;

/** One call of {@link RegistryStore#write}, with its latest decision. Only {@link #abort} may come from another thread. */
final class PendingWrite<T> {
    private final Function<RegistryImage, RegistryDecision<T>> rule;
    private final CompletableFuture<T> result = new CompletableFuture<>();
    private RegistryDecision<T> decision;
    private Throwable refusal;

    // These are guarded by this object, so that a write is never sent after its caller was told that it is not stored.
    private boolean isAborted;
    private boolean isSent;
    private String obstacle = "The leader of _schemas or the active controller has not answered in time.";

    PendingWrite(Function<RegistryImage, RegistryDecision<T>> rule) {
        this.rule = rule;
    }

    CompletionStage<T> result() {
        return result;
    }

    boolean isDone() {
        return result.isDone();
    }

    /** Returns the records to store. A refusal is kept like an answer, because the image may not be committed yet. */
    List<RegistryRecord> decide(RegistryImage image) {
        try {
            decision = rule.apply(image);
            refusal = null;
            return decision.records();
        } catch (RuntimeException | StackOverflowError e) {
            refusal = e;
            return List.of();
        }
    }

    /** Returns false if the records must not be sent any more. */
    synchronized boolean markSent() {
        isSent = !isAborted;
        return isSent;
    }

    synchronized boolean isSent() {
        return isSent;
    }

    synchronized void markNotStored(String why) {
        isSent = false;
        obstacle = why;
    }

    void answer() {
        if (refusal == null) {
            result.complete(decision.answer());
        } else {
            result.completeExceptionally(refusal);
        }
    }

    void fail(Throwable failure) {
        result.completeExceptionally(failure);
    }

    void abort() {
        fail(markAborted());
    }

    private synchronized RegistryStoreException markAborted() {
        isAborted = true;
        return isSent
                ? new RegistryStoreException(
                        Reason.TIMEOUT,
                        "The leader of _schemas has not confirmed the change, which may or may not be stored. Try again.")
                : new RegistryStoreException(Reason.NO_LEADER, "Nothing was changed. " + obstacle);
    }
}
