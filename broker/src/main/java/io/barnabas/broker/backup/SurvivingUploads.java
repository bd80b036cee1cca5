package io.barnabas.broker.backup;

import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Optional;

import io.barnabas.protocol.tier.TierPointer;
import io.barnabas.storage.remote.NoSuchObjectException;
import io.barnabas.storage.remote.UploadName;
import io.barnabas.storage.remote.UploadSummary;
import io.barnabas.storage.remote.UploadedLog;

/**
 * What the store still has of a partition in a backup.
 *
 * @param pointer begins after the last upload that is not whole, and has its totals
 * @param lostOffsets how many offsets are before that
 * @param isDamaged whether retention cannot explain the loss, because it deletes whole uploads, oldest first
 * @param expiredBytes the size of the uploads that retention will delete at once
 */
record SurvivingUploads(TierPointer pointer, long lostOffsets, boolean isDamaged, long expiredBytes) {
    /**
     * Lists the folder, and reads the indexes of its groups of uploads. Blocks.
     *
     * @param keptFromMs older records are past their retention
     */
    static SurvivingUploads of(UploadedLog saved, long keptFromMs, long retentionBytes) throws IOException {
        var pointer = saved.pointer();
        if (!pointer.hasRecords()) {
            return new SurvivingUploads(pointer, 0, false, 0);
        }
        long existing = saved.firstExistingOffset();
        long start = afterLastGap(saved.at(pointer.startingAt(existing)));
        var rest = saved.at(saved.at(pointer.startingAt(start)).withTotals());
        return new SurvivingUploads(
                rest.pointer(),
                start - pointer.startOffset(),
                start > existing,
                expiredBytes(rest, keptFromMs, retentionBytes));
    }

    private static long afterLastGap(UploadedLog log) throws IOException {
        var pointer = log.pointer();
        var indexed = new HashSet<UploadName>();
        var partBytes = new HashMap<UploadName, Long>();
        log.store().list(pointer.folder(), page -> {
            for (var object : page) {
                var name = UploadName.ofKey(pointer.folder(), object.key()).orElse(null);
                if (name != null && name.firstOffset() >= pointer.endOffset()) {
                    return false;
                } else if (UploadName.isIndex(object.key())) {
                    indexed.add(name);
                } else {
                    partBytes.merge(name, object.sizeBytes(), Long::sum);
                }
            }
            return true;
        });
        long start = pointer.startOffset();
        for (long offset = start; offset < pointer.endOffset(); ) {
            var upload = uploadOrLostGroupAt(log, offset);
            offset = Math.min(pointer.endOffset(), upload.endOffset());
            var name = UploadName.parse(upload.name());
            if (name.filter(known -> indexed.contains(known) && partBytes.getOrDefault(known, 0L) >= upload.sizeBytes())
                    .isEmpty()) {
                start = offset;
            }
        }
        return start;
    }

    /** A group of uploads has the name of its last one, whose index lists the others. */
    private static UploadSummary uploadOrLostGroupAt(UploadedLog log, long offset) throws IOException {
        Optional<UploadSummary> found;
        try {
            found = log.uploadAt(offset);
        } catch (NoSuchObjectException e) {
            found = log.newest().groups().stream()
                    .filter(group -> group.endOffset() > offset)
                    .findFirst();
        }
        return found.orElseThrow(
                () -> new IOException("No upload in " + log.pointer().folder() + " has the offset " + offset));
    }

    private static long expiredBytes(UploadedLog log, long keptFromMs, long retentionBytes) throws IOException {
        var oldest = log.first(upload -> true);
        if (oldest.isEmpty()) {
            return 0;
        }
        long before = oldest.get().bytesBefore();
        long size = log.pointer().sizeBytes();
        long byTime = log.first(upload -> upload.retainedFromMs() >= keptFromMs)
                .map(kept -> kept.bytesBefore() - before)
                .orElse(size);
        long bySize = log.first(upload -> retentionBytes < 0 || upload.bytesAfter() - before > size - retentionBytes)
                .map(kept -> kept.bytesBefore() - before)
                .orElse(size);
        return Math.max(byTime, bySize);
    }
}
