package io.barnabas.broker.tier;

import java.io.IOException;
import java.util.TreeSet;

import io.barnabas.protocol.tier.TierPointer;
import io.barnabas.storage.remote.UploadIndex;
import io.barnabas.storage.remote.UploadName;
import io.barnabas.storage.remote.UploadedLog;

/** Finds what an outdated pointer should be, from the uploads in its folder. */
final class PointerSearch {
    /** The youngest uploads may belong to an unfinished rewrite, which ends below older ones. */
    private static final int YOUNGEST = 64;

    private final UploadedLog outdated;
    private final TreeSet<UploadName> youngest = new TreeSet<>(UploadName.BY_AGE.thenComparing(UploadName::random));
    private UploadName highest;

    private PointerSearch(UploadedLog outdated) {
        this.outdated = outdated;
    }

    /** Returns the next pointer. Blocks. */
    static TierPointer find(UploadedLog outdated) throws IOException {
        return new PointerSearch(outdated).find();
    }

    private TierPointer find() throws IOException {
        var old = outdated.pointer();
        outdated.store().list(old.folder(), page -> {
            page.stream().filter(object -> UploadName.isIndex(object.key())).forEach(object -> UploadName.ofKey(
                            old.folder(), object.key())
                    .ifPresent(this::consider));
            return true;
        });
        var best = furthest();
        var found = old;
        if (best != null
                && best.summary().endOffset() >= old.endOffset()
                && best.summary().endOffset() > old.startOffset()) {
            long start = Math.max(old.startOffset(), best.logStartOffset());
            found = old.next(best.summary().name(), start, best.summary().endOffset(), best.lastEpoch(), 0, -1);
        }
        // The lost metadata may have had a higher log start, below which the uploads are deleted.
        long start = outdated.at(found).firstExistingOffset();
        return start >= found.endOffset()
                ? old.startingAt(found.endOffset())
                : outdated.at(old.next(found.lastUpload(), start, found.endOffset(), found.lastEpoch(), 0, -1))
                        .withTotals();
    }

    /** The listing is in the order of the first offsets. */
    private void consider(UploadName name) {
        highest = name;
        youngest.add(name);
        if (youngest.size() > YOUNGEST) {
            youngest.pollFirst();
        }
    }

    /** Of those that end equally far, the youngest. Null if the folder has none. */
    private UploadIndex furthest() throws IOException {
        if (highest != null) {
            youngest.add(highest);
        }
        UploadIndex best = null;
        for (var name : youngest) {
            var index = outdated.index(name.toString());
            if (best == null || index.summary().endOffset() >= best.summary().endOffset()) {
                best = index;
            }
        }
        return best;
    }
}
