package io.barnabas.broker.tier;

import java.io.IOException;

import io.barnabas.broker.tier.StoreProblems.StoreWork;
import io.barnabas.protocol.tier.StoreLayout;

/** Keeps this broker's {@link RetentionNote} in the store, although it may never delete anything itself. */
final class RetentionRounds {
    private final TierContext context;
    private final DeletionGuard guard;
    private final RetriedJob job;
    /** Null before the first note. A cluster without uploads may take another folder. */
    private volatile StoreLayout notedIn;

    private volatile long nextMs;

    RetentionRounds(TierContext context, DeletionGuard guard) {
        this.context = context;
        this.guard = guard;
        job = new RetriedJob(context, StoreWork.CHECK, "the store for this broker's note of its retention");
    }

    void tick() {
        var layout = guard.mark().layout().orElse(null);
        if (layout == null) {
            job.idle();
        } else if (!layout.equals(notedIn) || context.clock().steadyMs() >= nextMs) {
            job.begin(() -> guard.threads().call(this::note), () -> {});
        }
    }

    private Void note() throws IOException {
        var layout = guard.mark().verify();
        guard.retention().read(layout);
        nextMs = context.clock().steadyMs() + RetentionNotes.CHECK_MS;
        notedIn = layout;
        return null;
    }
}
