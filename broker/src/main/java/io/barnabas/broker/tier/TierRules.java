package io.barnabas.broker.tier;

import io.barnabas.broker.partition.TierSettings;
import io.barnabas.storage.log.LogConfig;
import io.barnabas.storage.remote.UploadSummary;
import io.barnabas.storage.remote.UploadWriter;
import io.barnabas.storage.remote.UploadedPart;

/** Decides what to upload and what to give up, without I/O. */
final class TierRules {
    /** A smaller compacted log is not worth the requests of a new upload. */
    private static final long MIN_REWRITTEN_BYTES = 1 << 20;

    /** New records wait for a rewrite, so a larger log is repaired that way only if it is compacted. */
    static final long MAX_REPAIRED_BYTES = 1 << 30;

    private static final long SHORT_OF_SPACE_MS = 1_000;

    private TierRules() {}

    /**
     * The records from the tiered end on. Precondition: some of them are below the last stable offset.
     *
     * @param hasStableSegment whether their first segment is rolled, and wholly below the last stable offset
     * @param segmentAgeMs since the largest timestamp of that segment; needed only with a copy lag
     * @param bytesAfterSegment the size of the later segments
     * @param stableBytes the size of the records below the last stable offset
     * @param waitedMs since the first of them was seen
     * @param isExpired whether local retention waits for their upload
     * @param isShortOfSpace whether a full disk does
     * @param isAwaited whether a backup does
     */
    record PendingRecords(
            boolean hasStableSegment,
            long segmentAgeMs,
            long bytesAfterSegment,
            long stableBytes,
            long waitedMs,
            boolean isExpired,
            boolean isShortOfSpace,
            boolean isAwaited) {}

    static boolean isUploadDue(TierSettings settings, PendingRecords pending, long uploadIntervalMs) {
        if (settings.copyDisabled()) {
            return false;
        }
        // Not at once, or each record that arrives would be an upload of its own.
        boolean freesSpace = pending.isShortOfSpace
                && (pending.stableBytes >= UploadedPart.MAX_BYTES || pending.waitedMs >= SHORT_OF_SPACE_MS);
        if (pending.isExpired || freesSpace) {
            return true;
        }
        if (hasCopyLag(settings)) {
            return pending.hasStableSegment
                    && (reaches(pending.segmentAgeMs, settings.copyLagMs())
                            || reaches(pending.bytesAfterSegment, settings.copyLagBytes()));
        }
        return pending.hasStableSegment
                || pending.isAwaited
                || pending.stableBytes >= UploadWriter.MAX_BYTES
                || pending.waitedMs >= uploadIntervalMs;
    }

    /** Two lags of -1 are as long as the local retention. If that is unlimited, Kafka never uploads. */
    static boolean hasCopyLag(TierSettings settings) {
        return settings.delaysUploads() || (settings.copyLagMs() < 0 && settings.copyLagBytes() < 0);
    }

    private static boolean reaches(long value, long limit) {
        return limit > 0 && value >= limit;
    }

    /**
     * Total retention at one moment. As in Kafka, time and size each remove the oldest uploads, and only whole ones.
     *
     * @param sizeBytes of the uploads and the local records after them
     */
    record TotalRetention(long retentionMs, long retentionBytes, long sizeBytes, long nowMs) {
        boolean keepsByTime(UploadSummary upload) {
            return retentionMs < 0 || nowMs - upload.retainedFromMs() <= retentionMs;
        }

        boolean keepsBySize(UploadSummary upload, UploadSummary oldest) {
            return retentionBytes < 0 || upload.bytesAfter() - oldest.bytesBefore() > sizeBytes - retentionBytes;
        }
    }

    /**
     * Whether a compacted log is uploaded anew, because the store has much that compaction has removed.
     *
     * @param localBytes of the local log below the tiered end
     * @param uploadedAgoMs since any leader has last uploaded it from its start
     * @param wasCompacted whether compaction has made progress since then
     */
    static boolean isRewriteDue(
            long uploadedBytes, long localBytes, long uploadedAgoMs, boolean wasCompacted, LogConfig config) {
        // A small log is not worth it after each compaction, but its objects must not pile up for years either.
        boolean isWorthIt = uploadedBytes >= MIN_REWRITTEN_BYTES || uploadedAgoMs >= config.segmentMs();
        boolean hasDoubled = uploadedBytes / 2 >= localBytes;
        return wasCompacted && ((hasDoubled && isWorthIt) || uploadedAgoMs >= config.maxCompactionLagMs());
    }
}
