package io.barnabas.storage.recovery;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

import io.barnabas.storage.damage.WholeBatches;
import io.barnabas.storage.epoch.LeaderEpochs;
import io.barnabas.storage.segment.BatchHeaders;
import io.barnabas.storage.segment.Segment;

/**
 * Finds leader epochs that the epoch file of a log does not have, because it is lost, or because the log began later when
 * it was written. After a crash, a log may begin at an earlier offset again. Runs on the thread that loads the log.
 */
final class EpochRebuild {
    /** An epoch that no batch has. The search for it reads a segment to its end. */
    private static final int UNKNOWN = Integer.MAX_VALUE;

    private EpochRebuild() {}

    /**
     * Finds the epochs of all records before an offset. Reads the batch headers of each segment, up to the first batch
     * with the epoch that the next segment begins with.
     *
     * @param epochs empty; receives the epochs
     * @return the indexes of the segments in which damage may hide an epoch
     */
    static List<Integer> rebuild(LeaderEpochs epochs, List<Segment> segments, long endOffset) throws IOException {
        var damaged = new ArrayList<Integer>(0);
        var found = new BatchEpochs(epochs);
        for (int i = 0; i < segments.size() && segments.get(i).baseOffset() < endOffset; i++) {
            int next = i + 1 < segments.size() ? firstEpoch(segments.get(i + 1)) : UNKNOWN;
            if (!read(found, segments.get(i), next, endOffset)) {
                damaged.add(i);
                readBehindDamage(
                        found,
                        segments.get(i),
                        endOffset,
                        i + 1 < segments.size() ? segments.get(i + 1).baseOffset() : Long.MAX_VALUE);
            }
        }
        return damaged;
    }

    private static int firstEpoch(Segment segment) throws IOException {
        try (var headers = headers(segment)) {
            return headers != null && headers.next() ? headers.leaderEpoch() : UNKNOWN;
        }
    }

    /** Returns false if bytes that are no batch end the search. */
    private static boolean read(BatchEpochs epochs, Segment segment, int next, long endOffset) throws IOException {
        try (var headers = headers(segment)) {
            int position = 0;
            while (headers != null && headers.next()) {
                if (headers.baseOffset() < segment.baseOffset()) {
                    return false;
                }
                if (headers.baseOffset() >= endOffset) {
                    return true;
                }
                epochs.add(headers.leaderEpoch(), headers.baseOffset());
                if (headers.leaderEpoch() == next) {
                    return true;
                }
                position = headers.endPosition();
            }
            return position == segment.sizeBytes();
        }
    }

    /** Otherwise a check would take the intact batches of a later epoch for damaged ones. */
    private static void readBehindDamage(BatchEpochs epochs, Segment segment, long endOffset, long nextBase)
            throws IOException {
        var channel = segment.log().acquire();
        try {
            var extent = new WholeBatches.Extent(segment, segment.sizeBytes(), nextBase);
            var batches = new WholeBatches(extent, channel::read, channel.size(), WholeBatches.EpochRule.ANY);
            while (batches.next() && batches.baseOffset() < endOffset) {
                if (!batches.damage().isEmpty()) {
                    epochs.add(batches.batch().partitionLeaderEpoch(), batches.baseOffset());
                }
            }
        } finally {
            segment.log().release();
        }
    }

    /** Returns null if the segment is empty, because it may have no file yet. */
    private static BatchHeaders headers(Segment segment) throws IOException {
        return segment.sizeBytes() == 0 ? null : new BatchHeaders(segment.log(), 0, segment.sizeBytes());
    }
}
