package io.barnabas.broker.tier;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

import io.barnabas.broker.objectstore.StoreCheck;
import io.barnabas.broker.tier.StoreProblems.StoreWork;
import io.barnabas.metadata.image.BarnabasVersion;
import io.barnabas.protocol.message.AlterTierRequest;
import io.barnabas.protocol.tier.StoreLayout;
import io.barnabas.storage.remote.NoSuchObjectException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes sure that this broker's store is that of the cluster, by an object with a random name. The first broker creates
 * it. Otherwise a broker could upload to a store that the others cannot see, and they would delete their records.
 */
public final class ClusterMark {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterMark.class);
    private static final long CHECK_MS = 60_000;
    private static final int MAX_BYTES = 4_096;

    private final TierContext context;
    private final StoreThreads threads;
    private final RetriedJob job;

    /** Null until the mark was found, and when it was last missing. */
    private volatile StoreLayout found;

    private volatile boolean isNeeded;
    private volatile long nextCheckMs = Long.MIN_VALUE;

    /** Callers share it, so that they cannot hold up the job. Guarded by this object. */
    private CompletableFuture<Void> probe = CompletableFuture.completedFuture(null);

    // Of the one thread, which runs the job and the probes.
    private boolean isProbed;
    /** A mark of this broker that the controller may not have yet; else null. */
    private AlterTierRequest proposal;
    /** Whether the store has confirmed it. A put that fails may have its effect, so the next try keeps the name. */
    private boolean isWritten;

    ClusterMark(TierContext context, StoreThreads threads) {
        this.context = context;
        this.threads = threads;
        var url = context.config().get().url();
        this.job = new RetriedJob(context, StoreWork.CHECK, url.isEmpty() ? "tiered storage" : "the store " + url);
    }

    /** The cluster's keys; empty unless this broker has found the mark. */
    public Optional<StoreLayout> layout() {
        return context.image().get().tiers().layout().filter(layout -> layout.equals(found));
    }

    /** Whether the last check has failed. */
    boolean isFailing() {
        return job.hasFailed();
    }

    /** A partition waits for its first pointer. If no other has one, the cluster may take this broker's store. */
    void need() {
        isNeeded = true;
    }

    /** Asks the store now. Blocks. */
    public StoreLayout verify() throws IOException {
        var tiers = context.image().get().tiers();
        var layout = tiers.layout().orElseThrow(() -> new IOException("The cluster has no folder in the store yet"));
        try {
            context.store().get(layout.mark(), MAX_BYTES);
            return layout;
        } catch (NoSuchObjectException e) {
            found = null;
            throw new ForeignStoreException(layout, tiers.storeUrl(), e);
        }
    }

    /** Tries all calls of the store now, because a permission may have been withdrawn since the start. */
    public synchronized CompletableFuture<Void> probe() {
        if (probe.isDone()) {
            probe = threads.call(() -> {
                if (context.image().get().tiers().layout().isPresent()) {
                    StoreCheck.run(context.store(), verify().probe(context.brokerId()));
                } else if (proposal != null) {
                    written();
                }
                return null;
            });
        }
        return probe;
    }

    void tick() {
        boolean isDue = layout().isEmpty() || context.clock().steadyMs() >= nextCheckMs;
        if (isDue && BarnabasVersion.TIERED_STORAGE.isEnabled(context.image().get())) {
            job.begin(() -> threads.call(this::check).thenCompose(this::propose), () -> {});
        }
    }

    /** Returns what to ask the controller, if the cluster needs a folder. */
    private Optional<AlterTierRequest> check() throws IOException {
        var tiers = context.image().get().tiers();
        if (proposal != null && proposal.replacedStoreName().equals(tiers.storeName())) {
            return Optional.of(written());
        }
        if (proposal != null && !proposal.storeName().equals(tiers.storeName())) {
            context.store().delete(List.of(new StoreLayout(proposal.storeName()).mark()));
        }
        proposal = null;
        try {
            if (tiers.layout().isPresent()) {
                confirm(verify());
                return Optional.empty();
            }
        } catch (ForeignStoreException e) {
            if (!isNeeded || tiers.pointerCount() > 0) {
                throw e;
            }
        }
        var layout = StoreLayout.random(context.clusterId(), context.ids().get());
        isWritten = false;
        proposal = new AlterTierRequest()
                .storeName(layout.name())
                .replacedStoreName(tiers.storeName())
                .storeUrl(context.config().get().url());
        return Optional.of(written());
    }

    private AlterTierRequest written() throws IOException {
        if (!isWritten) {
            var text = "The brokers of Barnabas know their store by this object. Without it, they upload nothing.\n";
            context.store().put(new StoreLayout(proposal.storeName()).mark(), text.getBytes(StandardCharsets.UTF_8));
            isWritten = true;
        }
        return proposal;
    }

    private void confirm(StoreLayout layout) throws IOException {
        if (!isProbed) {
            StoreCheck.run(context.store(), layout.probe(context.brokerId()));
            isProbed = true;
            LOG.info(
                    "The store {} works. The folder of this cluster is {}",
                    context.config().get().url(),
                    layout.name());
        }
        found = layout;
        isNeeded = false;
        nextCheckMs = context.clock().steadyMs() + CHECK_MS;
    }

    /** The metadata tells the outcome, so the answer does not matter. */
    private CompletableFuture<Void> propose(Optional<AlterTierRequest> request) {
        return request.isEmpty()
                ? CompletableFuture.completedFuture(null)
                : context.ask(request.get())
                        .<Void>handle((response, failure) -> null)
                        .toCompletableFuture();
    }

    private static final class ForeignStoreException extends IOException {
        private static final long serialVersionUID = 1;

        ForeignStoreException(StoreLayout layout, String firstUrl, IOException cause) {
            super(
                    "This is not the cluster's store, because it has no object " + layout.mark()
                            + ". That was created in " + firstUrl
                            + ". All brokers need the same bucket and prefix, or one shared directory"
                            + (firstUrl.matches("(?i)file:[^/].*")
                                    ? ". A relative path depends on the working directory, now "
                                            + Path.of("").toAbsolutePath()
                                    : "")
                            + ". If the store is the right one, stop what deletes its objects, such as a lifecycle rule."
                            + " Then create an empty object with that key, and run \"barnabas backup --verify\"",
                    cause);
        }
    }
}
