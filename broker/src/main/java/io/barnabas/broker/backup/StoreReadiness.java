package io.barnabas.broker.backup;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;

import io.barnabas.broker.tier.StoreProblems;
import io.barnabas.metadata.image.BarnabasVersion;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.protocol.tier.StoreLayout;

/** Checks that the cluster can use its store. A new cluster needs a moment to create its folder there. */
record StoreReadiness(BackupContext context, ClusterCalls calls) {
    private static final long PATIENCE_MS = 10_000;

    /** Completes with the newest metadata. */
    CompletableFuture<MetadataImage> await() {
        if (!BarnabasVersion.TIERED_STORAGE.isEnabled(context.cluster().image())) {
            return CompletableFuture.failedFuture(BackupFailures.refusal(
                    "The cluster's feature level is too low for backups. Run \"barnabas cluster upgrade\" first."));
        }
        return calls.retrying(PATIENCE_MS, () -> context.threads().call(this::verify))
                .thenCompose(layout -> calls.newestImage());
    }

    private StoreLayout verify() throws IOException {
        if (context.tier().image().get().tiers().layout().isEmpty()) {
            for (var problem : context.tier().problems().all()) {
                if (problem.work() == StoreProblems.StoreWork.CHECK) {
                    throw new IOException(problem.sentence());
                }
            }
        }
        return context.tiers().mark().verify();
    }
}
