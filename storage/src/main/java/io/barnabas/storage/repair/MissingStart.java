package io.barnabas.storage.repair;

import java.io.IOException;
import java.util.List;

import io.barnabas.protocol.damage.DamageCause;
import io.barnabas.storage.damage.DamagedRange;
import io.barnabas.storage.log.LogView;

/** Finds the holes with which a log begins because its oldest segments were deleted or emptied. Waits for the disk. */
public record MissingStart(BatchWalks walks) {
    /** The holes before the first byte that the log still has, ascending. */
    public List<DamagedRange> holes() {
        var log = walks.log();
        var view = log.view();
        try {
            long firstOffset = firstOffsetWithBytes(view);
            return view.damage().ranges().stream()
                    .map(range -> range.part(Math.max(range.fromOffset(), view.localStartOffset()), range.endOffset()))
                    .filter(range -> !range.isEmpty())
                    .takeWhile(range -> range.endOffset() <= firstOffset && range.cause() != DamageCause.CHANGED_BYTES)
                    .toList();
        } catch (IOException e) {
            // A file that cannot be read may have records.
            return List.of();
        }
    }

    private long firstOffsetWithBytes(LogView view) throws IOException {
        for (var segment : view.segments()) {
            var extent = view.extentAt(segment.baseOffset());
            long fileBytes = extent.endOffset() <= view.localStartOffset() ? 0 : walks.fileBytes(segment);
            if (fileBytes > 0) {
                // A repair may have brought back only the later records of the segment.
                try (var walk = walks.open(extent)) {
                    var batches = walk.batches();
                    return fileBytes == extent.sizeBytes()
                                    && batches.next()
                                    && batches.damage().isEmpty()
                            ? batches.baseOffset()
                            : segment.baseOffset();
                }
            }
        }
        return view.logEndOffset();
    }
}
