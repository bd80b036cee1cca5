package io.barnabas.broker.simulation.checkers;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.LinkedHashSet;
import java.util.Set;

import io.barnabas.broker.simulation.machines.SimulatedStore;
import io.barnabas.protocol.tier.BackupData;
import io.barnabas.protocol.tier.StoreLayout;
import io.barnabas.protocol.tier.TierCodec;
import io.barnabas.protocol.tier.TierPointer;
import io.barnabas.storage.remote.IndexCache;
import io.barnabas.storage.remote.UploadName;
import io.barnabas.storage.remote.UploadedLog;

/** The objects that must stay because of the backups that a cluster has in its store now. */
public final class BackedUpObjects {
    private final SimulatedStore store;
    private final IndexCache indexes = new IndexCache(Long.MAX_VALUE);
    private final Set<TierPointer> pointers = new LinkedHashSet<>();

    public BackedUpObjects(SimulatedStore store, StoreLayout layout) {
        this.store = store;
        store.objects().subMap(layout.backups(), layout.backups() + "~").forEach(this::add);
    }

    private void add(String key, byte[] backup) {
        try {
            TierCodec.decode(key, backup, BackupData::read).topics().stream()
                    .flatMap(topic -> topic.pointers().stream())
                    .map(saved -> TierPointer.first(saved.folder(), saved.startOffset())
                            .endingWith(saved.lastUpload(), saved.endOffset(), saved.lastEpoch(), 0, -1))
                    .filter(TierPointer::hasRecords)
                    .forEach(pointers::add);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public boolean has(String key) {
        return pointers.stream().anyMatch(pointer -> key.startsWith(pointer.folder()) && needs(pointer, key));
    }

    private boolean needs(TierPointer pointer, String key) {
        var name = UploadName.ofKey(pointer.folder(), key).orElse(null);
        if (name == null) {
            return false;
        }
        var log = new UploadedLog(store, indexes, pointer);
        try {
            long indexedStart = log.newest().logStartOffset();
            // No gap may follow what an older backup keeps, as long as the index does not know the log start.
            long start = pointer.startOffset();
            for (var other : pointers) {
                if (other.folder().equals(pointer.folder()) && other.endOffset() > indexedStart) {
                    start = Math.min(start, Math.max(other.startOffset(), indexedStart));
                }
            }
            return log.at(pointer.next(pointer.lastUpload(), start, pointer.endOffset(), -1, 0, -1))
                    .uploadAt(name.firstOffset())
                    .filter(line -> line.name().equals(name.toString()))
                    .isPresent();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
