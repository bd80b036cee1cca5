package io.barnabas.broker.tier;

import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.AlterTierRequest;
import io.barnabas.protocol.tier.TierPointer;
import io.barnabas.storage.remote.LogChangedException;

/**
 * Tells whoever deletes uploads which of them backups and restores need. It reads the backups once for many folders. The
 * answer holds only for uploads that the partition's pointer had dropped before the question.
 */
record DeletionGuard(
        TierContext context, ClusterMark mark, RetentionNotes retention, StoreThreads threads, SavedPointers backups) {
    /** Deletes in one folder. Blocks. */
    @FunctionalInterface
    interface FolderDeletion {
        void run(String folder, NeededUploads needed) throws IOException;
    }

    /**
     * Runs a deletion for each folder. If one fails, so does the stage, but the others still run. While a backup is being
     * made, none runs, and the failure is a {@link LogChangedException}.
     */
    CompletableFuture<Void> inEach(Collection<String> folders, FolderDeletion deletion) {
        return context.ask(new AlterTierRequest())
                .handle((response, failure) ->
                        failure == null && response.errorCode() == ErrorCode.NONE.code() && !response.backupUnderWay())
                .thenCompose(areAllListed -> areAllListed
                        ? inPortions(List.copyOf(folders), deletion)
                        : CompletableFuture.<Void>failedFuture(new LogChangedException("A backup may be under way")))
                .toCompletableFuture();
    }

    private CompletableFuture<Void> inPortions(List<String> folders, FolderDeletion deletion) {
        if (folders.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        return threads.call(() -> read(folders)).thenCompose(saved -> {
            var rest = folders.stream()
                    .filter(folder -> !saved.containsKey(folder))
                    .toList();
            var portion =
                    context.after(context.config().get().restoreGraceMs()).thenCompose(due -> run(saved, deletion));
            return CompletableFuture.allOf(
                    portion, portion.exceptionally(failure -> null).thenCompose(done -> inPortions(rest, deletion)));
        });
    }

    private Map<String, Set<TierPointer>> read(List<String> folders) throws IOException {
        var layout = mark.verify();
        retention.read(layout);
        var saved = backups.into(layout, folders);
        // A directory that is not mounted any more lists no backups.
        mark.verify();
        return saved;
    }

    private CompletableFuture<Void> run(Map<String, Set<TierPointer>> saved, FolderDeletion deletion) {
        return CompletableFuture.allOf(saved.keySet().stream()
                .map(folder -> threads.inTurn(() -> threads.call(() -> {
                    deletion.run(
                            folder,
                            new NeededUploads(context::uploaded, saved.get(folder), () -> restoringEnd(folder)));
                    return null;
                })))
                .toArray(CompletableFuture<?>[]::new));
    }

    private long restoringEnd(String folder) {
        var tiers = context.image().get().tiers();
        return tiers.restored().keySet().stream()
                .flatMap(topicId -> tiers.of(topicId).values().stream())
                .filter(pointer -> pointer.sourceFolder().equals(folder))
                .mapToLong(TierPointer::restoredEndOffset)
                .max()
                .orElse(0);
    }
}
