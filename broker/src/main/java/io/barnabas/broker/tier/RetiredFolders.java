package io.barnabas.broker.tier;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.zip.CRC32C;

import io.barnabas.broker.tier.StoreProblems.StoreWork;
import io.barnabas.protocol.message.AlterTierRequest;
import io.barnabas.protocol.tier.StoreLayout;
import io.barnabas.protocol.tier.TierPointer;
import io.barnabas.storage.remote.NoSuchObjectException;
import io.barnabas.storage.remote.ObjectStore;
import io.barnabas.storage.remote.ObjectStore.StoredObject;

/**
 * Empties the folders of topics that were deleted or are no longer tiered, after {@code remote.delete.delay.ms}. Their
 * names wait in the store and not in the metadata, where a client could pile them up. One broker does this.
 */
final class RetiredFolders {
    private static final long MAX_CHECK_MS = 300_000;
    private static final int MAX_NOTE_BYTES = 4 << 20;

    private final TierContext context;
    private final ClusterMark mark;
    private final StoreThreads threads;
    private final RetriedJob noting;
    private final RetriedJob emptying;
    private volatile long nextCheckMs = Long.MIN_VALUE;

    RetiredFolders(TierContext context, ClusterMark mark, StoreThreads threads) {
        this.context = context;
        this.mark = mark;
        this.threads = threads;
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
            long pauseMs = Math.min(MAX_CHECK_MS, context.config().get().deleteDelayMs() / 4);
            emptying.begin(
                    () -> threads.call(this::emptyDue),
                    () -> nextCheckMs = context.clock().steadyMs() + pauseMs);
        }
    }

    /** If the controller does not learn of it, the folders are noted twice, which does no harm. */
    private CompletableFuture<?> note(StoreLayout layout, List<String> folders) {
        return threads.call(() -> {
                    var note = String.join("\n", folders).getBytes(StandardCharsets.UTF_8);
                    var key = timeKey(layout, context.clock().nowMs()) + "-"
                            + StoreLayout.suffix(context.ids().get());
                    context.store().put(key + checksum(note), note);
                    return mark.verify();
                })
                .thenCompose(stored -> context.ask(new AlterTierRequest().notedFolders(folders))
                        .exceptionally(failure -> null));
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

    private Void emptyDue() throws IOException {
        var layout = mark.verify();
        var dueKey =
                timeKey(layout, context.clock().nowMs() - context.config().get().deleteDelayMs());
        var damaged = new ArrayList<String>();
        context.store().list(layout.retired(), page -> {
            for (var note : page) {
                if (note.key().compareTo(dueKey) >= 0) {
                    return false;
                }
                if (!empty(layout, note.key())) {
                    damaged.add(note.key());
                }
            }
            return true;
        });
        if (!damaged.isEmpty()) {
            throw new IOException(
                    "The object " + damaged.get(0) + " is damaged: its content does not match its checksum");
        }
        return null;
    }

    /** Returns false if the note is damaged, which must not hold up the later ones. */
    private boolean empty(StoreLayout layout, String noteKey) throws IOException {
        byte[] note;
        try {
            note = context.store().get(noteKey, MAX_NOTE_BYTES);
        } catch (NoSuchObjectException e) {
            return true;
        }
        if (!noteKey.endsWith(checksum(note))) {
            return false;
        }
        var folders = new String(note, StandardCharsets.UTF_8).lines().toList();
        var pointers =
                context.image().get().tiers().all().map(Map.Entry::getValue).toList();
        // Metadata from a backup may have the topic again.
        var inUse = pointers.stream().map(TierPointer::folder).collect(Collectors.toSet());
        var sources = pointers.stream().map(TierPointer::sourceFolder).collect(Collectors.toSet());
        for (var folder : folders) {
            if (layout.isPartition(folder) && !inUse.contains(folder) && !sources.contains(folder)) {
                context.store().list(folder, page -> {
                    context.store().delete(page.stream().map(StoredObject::key).toList());
                    return true;
                });
            }
        }
        if (folders.stream().noneMatch(sources::contains)) {
            context.store().delete(List.of(noteKey));
        }
        return true;
    }
}
