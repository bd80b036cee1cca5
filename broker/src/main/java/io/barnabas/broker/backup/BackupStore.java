package io.barnabas.broker.backup;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

import io.barnabas.broker.text.Size;
import io.barnabas.protocol.heap.HeapShare;
import io.barnabas.protocol.tier.BackupData;
import io.barnabas.protocol.tier.BackupName;
import io.barnabas.protocol.tier.GroupOffsetsData;
import io.barnabas.protocol.tier.StoreLayout;
import io.barnabas.protocol.tier.TierCodec;
import io.barnabas.storage.remote.ObjectStore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The objects of the backups. Its methods block. */
record BackupStore(ObjectStore store) {
    /** Making or reading a backup takes up to four times as much heap. */
    static final int MAX_BYTES = (int) Math.min(256 << 20, HeapShare.BACKUP.bytes());

    private static final Logger LOG = LoggerFactory.getLogger(BackupStore.class);
    private static final long MAX_HEAP_BYTES = 3L * MAX_BYTES;
    private static final int MAX_LISTED = 100_000;
    private static final int MAX_DOWNLOADS = 4;

    private static final byte[] ORDER_TEXT =
            "The name of this object says where a backup stands among the others, because a clock has gone back.\n"
                    .getBytes(StandardCharsets.UTF_8);

    record StoredBackup(BackupName name, long sizeBytes, List<BackupOrderNote> notes) {
        /** Rises in the order in which a cluster has made its backups. It is their time, unless a clock was wrong. */
        long orderMs() {
            return notes.stream().mapToLong(BackupOrderNote::orderMs).reduce(name.timeMs(), Math::min);
        }
    }

    /** The backups of all clusters, by cluster and then oldest first. */
    List<StoredBackup> list() throws IOException {
        return list(StoreLayout.BACKUPS);
    }

    /** The backups of one cluster, oldest first. */
    List<StoredBackup> list(StoreLayout layout) throws IOException {
        return list(layout.backups());
    }

    private List<StoredBackup> list(String folder) throws IOException {
        var sizes = new LinkedHashMap<BackupName, Long>();
        var notes = new ArrayList<BackupOrderNote>();
        store.list(folder, page -> {
            for (var object : page) {
                BackupName.ofKey(object.key()).ifPresent(name -> sizes.put(name, object.sizeBytes()));
                BackupOrderNote.ofKey(object.key()).ifPresent(notes::add);
            }
            if (Math.max(sizes.size(), notes.size()) > MAX_LISTED) {
                throw new IOException(
                        "The store has more than " + MAX_LISTED + " backups. Delete those of clusters that are gone");
            }
            return true;
        });
        var notesOf = notes.stream().collect(Collectors.groupingBy(BackupOrderNote::backup));
        return sizes.entrySet().stream()
                .map(each -> new StoredBackup(
                        each.getKey(), each.getValue(), notesOf.getOrDefault(each.getKey(), List.of())))
                .sorted(Comparator.comparing((StoredBackup each) -> each.name.cluster())
                        .thenComparingLong(StoredBackup::orderMs))
                .toList();
    }

    /** Makes all backups of a cluster sort before one with this time. A failure leaves them in their order. */
    void sortBefore(StoreLayout layout, long timeMs) throws IOException {
        var listed = list(layout);
        for (int i = 0; i < listed.size(); i++) {
            long latestMs = timeMs - listed.size() + i;
            if (listed.get(listed.size() - 1).orderMs() >= timeMs
                    && listed.get(i).orderMs() > latestMs) {
                store.put(new BackupOrderNote(listed.get(i).name, latestMs).key(), ORDER_TEXT);
            }
        }
    }

    void delete(StoredBackup backup) throws IOException {
        // Without its notes, a backup could pass for the newest.
        store.delete(List.of(backup.name.key()));
        for (var note : backup.notes) {
            store.delete(List.of(note.key()));
        }
    }

    void write(BackupName name, BackupData backup) throws IOException {
        var bytes = TierCodec.encode(backup.keepsUploads(true));
        requireFits(bytes.length);
        // A backup that this heap cannot read again would be worse than none.
        decode(name, bytes);
        store.put(name.key(), bytes);
        // Nothing else reads it before the day on which it is needed, and it lets the one before expire.
        if (!Arrays.equals(bytes, store.get(name.key(), MAX_BYTES))) {
            store.delete(List.of(name.key()));
            throw new IOException("The store has changed the content of " + name.key());
        }
    }

    static void requireFits(long bytes) {
        if (bytes > MAX_BYTES) {
            throw tooLarge("");
        }
    }

    static RuntimeException tooLarge(String cause) {
        return BackupFailures.refusal("The backup has more than " + new Size(MAX_BYTES)
                + " of topics, offsets and settings. The limit is a sixteenth of the broker's heap, and at most 256 MiB."
                + cause);
    }

    BackupData read(StoredBackup backup) throws IOException {
        requireFits(backup.sizeBytes);
        return decode(backup.name, store.get(backup.name.key(), MAX_BYTES));
    }

    /** Empty if the backup is damaged, or if this broker cannot decode it. Throws only if the store fails. */
    Optional<BackupData> readIfIntact(StoredBackup backup) throws IOException {
        // A download may be garbled on its way, so only the same wrong bytes twice in a row show damage.
        long lastChecksum = -1;
        for (int tries = 0; backup.sizeBytes <= MAX_BYTES; tries++) {
            if (tries == MAX_DOWNLOADS) {
                throw new IOException("The store returns other bytes for each download of " + backup.name.key());
            }
            var bytes = store.get(backup.name.key(), MAX_BYTES);
            long checksum = Integer.toUnsignedLong(Arrays.hashCode(bytes));
            if (checksum == lastChecksum) {
                break;
            }
            lastChecksum = checksum;
            try {
                return Optional.of(decode(backup.name, bytes));
            } catch (IOException e) {
                LOG.debug("Cannot decode a backup: {}", e.getMessage());
            }
        }
        return Optional.empty();
    }

    private static BackupData decode(BackupName name, byte[] bytes) throws IOException {
        return TierCodec.decode("The backup " + name.key(), bytes, MAX_HEAP_BYTES, BackupData::read);
    }

    static GroupOffsetsData offsets(byte[] page) {
        try {
            return TierCodec.decode("A page of offsets", page, MAX_HEAP_BYTES, GroupOffsetsData::read);
        } catch (IOException e) {
            throw BackupFailures.refusal(e.getMessage());
        }
    }
}
