package io.barnabas.broker.backup;

import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

import io.barnabas.broker.tier.StoreProblems;
import io.barnabas.broker.tier.StoreProblems.StoreProblem;
import io.barnabas.metadata.image.BarnabasVersion;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.protocol.tier.StoreLayout;

/** Checks that the cluster can use its store. A new cluster needs a moment to create its folder there. */
record StoreReadiness(BackupContext context, ClusterCalls calls) {
    /** While nothing fails. A busy machine may take long to load the store's client, or to reach the controller. */
    private static final long FOLDER_PATIENCE_MS = 120_000;

    private static final long PATIENCE_MS = 10_000;
    private static final long LOOK_MS = 100;

    /** Completes with the newest metadata. */
    CompletableFuture<MetadataImage> await() {
        if (!BarnabasVersion.TIERED_STORAGE.isEnabled(context.cluster().image())) {
            return CompletableFuture.failedFuture(BackupFailures.refusal(
                    "The cluster's feature level is too low for backups. Run \"barnabas cluster upgrade\" first."));
        }
        return awaitFolder(context.steadyMs() + FOLDER_PATIENCE_MS)
                .thenCompose(done ->
                        calls.retrying(PATIENCE_MS, () -> context.threads().call(this::verify)))
                .thenCompose(layout -> calls.newestImage());
    }

    private CompletableFuture<Void> awaitFolder(long endMs) {
        return hasFolder() || failedCheck().isPresent() || context.steadyMs() >= endMs
                ? CompletableFuture.completedFuture(null)
                : context.after(LOOK_MS).thenCompose(due -> awaitFolder(endMs));
    }

    private StoreLayout verify() throws IOException {
        var problem = failedCheck();
        if (!hasFolder() && problem.isPresent()) {
            throw new IOException(problem.get().sentence());
        }
        return context.tiers().mark().verify();
    }

    private boolean hasFolder() {
        return context.tier().image().get().tiers().layout().isPresent();
    }

    private Optional<StoreProblem> failedCheck() {
        return context.tier().problems().all().stream()
                .filter(problem -> problem.work() == StoreProblems.StoreWork.CHECK)
                .findFirst();
    }
}
