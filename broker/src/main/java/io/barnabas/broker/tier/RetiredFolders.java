package io.barnabas.broker.tier;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.zip.CRC32C;

import io.barnabas.broker.tier.StoreProblems.StoreWork;
import io.barnabas.broker.tier.StoreRetention.RetentionKey;
import io.barnabas.protocol.message.AlterTierRequest;
import io.barnabas.protocol.tier.StoreLayout;
import io.barnabas.protocol.tier.TierPointer;
import io.barnabas.storage.remote.NoSuchObjectException;
import io.barnabas.storage.remote.ObjectStore;
import io.barnabas.storage.remote.ObjectStore.StoredObject;

/**
 * Empties the folders of topics that were deleted or are no longer tiered, after {@code remote.delete.delay.ms}. Their
 * names wait in the store and not in the metadata, where a client could pile them up. A folder with uploads that
 * backups or restores need is noted again. One broker does this.
 */
final class RetiredFolders {
    private static final long MIN_KEPT_MS = 1_000;
    private static final int MAX_NOTE_BYTES = 4 << 20;

    private final TierContext context;
    private final DeletionGuard guard;
    private final ClusterMark mark;
    private final StoreThreads threads;
    private final RetriedJob noting;
    private final RetriedJob emptying;
    private volatile long nextCheckMs = Long.MIN_VALUE;

    RetiredFolders(TierContext context, DeletionGuard guard) {
        this.context = context;
        this.guard = guard;
        mark = guard.mark();
        threads = guard.threads();
        noting = new RetriedJob(context, StoreWork.DELETE, "topics that were just deleted");
        emptying = new RetriedJob(context, StoreWork.DELETE, "deleted topics");
    }

    void tick() {
        var retired = context.image().get().tiers().retired();
        boolean isDue = context.clock().steadyMs() >= nextCheckMs;
        var layout = mark.layout().orElse(null);
        if ((retired.isEmpty() && !isDue) || layout == null || !context.isFirstActiveBroker()) {
            noting.idle();
            emptying.idle();
            return;
        }
        if (!retired.isEmpty()) {
            var folders = retired.stream().limit(ObjectStore.MAX_KEYS).toList();
            noting.begin(() -> note(layout, folders), () -> {});
        }
        if (isDue) {
            emptying.begin(() -> threads.call(this::readDue).thenCompose(this::empty), () -> {});
        }
    }

    /** If the controller does not learn of it, the folders are noted twice, which does no harm. */
    private CompletableFuture<?> note(StoreLayout layout, List<String> folders) {
        return threads.call(() -> {
                    write(layout, context.clock().nowMs(), folders);
                    return mark.verify();
                })
                .thenCompose(stored -> context.ask(new AlterTierRequest().notedFolders(folders))
                        .exceptionally(failure -> null));
    }

    private void write(StoreLayout layout, long timeMs, Collection<String> folders) throws IOException {
        var note = String.join("\n", folders).getBytes(StandardCharsets.UTF_8);
        var key =
                timeKey(layout, timeMs) + "-" + StoreLayout.suffix(context.ids().get());
        context.store().put(key + checksum(note), note);
    }

    /** The end of a note's key. After a garbled download, the note would go and its folders would stay for ever. */
    private static String checksum(byte[] note) {
        var crc = new CRC32C();
        crc.update(note);
        return "-" + HexFormat.of().toHexDigits((int) crc.getValue());
    }

    private static String timeKey(StoreLayout layout, long timeMs) {
        return layout.retired() + String.format(Locale.ROOT, "%020d", Math.max(0, timeMs));
    }

    /** As many of the notes that are due as one pass takes. A damaged one must not hold up the later ones. */
    private record DueNotes(
            StoreLayout layout, long delayMs, List<String> keys, Set<String> folders, List<String> damaged) {
        boolean isFull() {
            return Math.max(keys.size(), folders.size()) >= ObjectStore.MAX_KEYS;
        }
    }

    private DueNotes readDue() throws IOException {
        var layout = mark.verify();
        long delayMs = guard.retention()
                .settle(layout)
                .map(retention -> retention.get(RetentionKey.DELETE_DELAY_MS))
                .orElse(Long.MAX_VALUE);
        var due = new DueNotes(layout, delayMs, new ArrayList<>(), new TreeSet<>(), new ArrayList<>());
        var dueKey = timeKey(layout, context.clock().expiryMs() - delayMs);
        context.store().list(due.layout.retired(), page -> {
            for (var note : page) {
                if (note.key().compareTo(dueKey) >= 0 || due.isFull()) {
                    return false;
                }
                read(note.key(), due);
            }
            return true;
        });
        return due;
    }

    private void read(String key, DueNotes due) throws IOException {
        byte[] note;
        try {
            note = context.store().get(key, MAX_NOTE_BYTES);
        } catch (NoSuchObjectException e) {
            return;
        }
        if (key.endsWith(checksum(note))) {
            due.keys.add(key);
            new String(note, StandardCharsets.UTF_8)
                    .lines()
                    .filter(due.layout::isPartition)
                    .forEach(due.folders::add);
        } else {
            due.damaged.add(key);
        }
    }

    private CompletableFuture<Void> empty(DueNotes due) {
        var unused = new TreeSet<>(due.folders);
        // Metadata from a backup may have the topic again.
        context.image()
                .get()
                .tiers()
                .all()
                .forEach(each -> unused.remove(each.getValue().folder()));
        var kept = new ConcurrentSkipListSet<String>();
        var emptied = unused.isEmpty()
                ? CompletableFuture.<Void>completedFuture(null)
                : guard.inEach(unused, (folder, needed) -> empty(folder, needed, kept));
        return emptied.thenCompose(done -> threads.call(() -> replace(due, List.copyOf(kept))));
    }

    private void empty(String folder, NeededUploads needed, Set<String> kept) throws IOException {
        context.store().list(folder, page -> {
            var uploads = new ListedUploads(folder, page);
            int count = uploads.names().size();
            needed.removeFrom(uploads.names(), TierPointer.NONE);
            if (uploads.names().size() == count) {
                context.store().delete(page.stream().map(StoredObject::key).toList());
            } else {
                kept.add(folder);
                uploads.delete(context.store(), () -> {});
            }
            return true;
        });
    }

    private Void replace(DueNotes due, List<String> kept) throws IOException {
        var config = context.config().get();
        long againMs = context.clock().nowMs() + Math.max(config.sweepIntervalMs(), MIN_KEPT_MS);
        for (int from = 0; from < kept.size(); from += ObjectStore.MAX_KEYS) {
            var folders = kept.subList(from, Math.min(kept.size(), from + ObjectStore.MAX_KEYS));
            write(due.layout, againMs - due.delayMs, folders);
        }
        if (!due.keys.isEmpty()) {
            context.store().delete(due.keys);
        }
        if (!due.damaged.isEmpty()) {
            throw new IOException(
                    "The object " + due.damaged.get(0) + " is damaged: its content does not match its checksum");
        }
        nextCheckMs = context.clock().steadyMs() + (due.isFull() ? 0 : config.retiredCheckMs());
        return null;
    }
}
