package io.barnabas.broker.backup;

import java.util.Optional;
import java.util.concurrent.TimeUnit;

import io.barnabas.broker.tier.TierContext;
import io.barnabas.metadata.image.NewestBackup;

/**
 * Keeps the sweepers from deleting uploads that the newest backup names. The next backup frees them. If none comes, the
 * protection ends after a time, because retention is a promise too.
 */
public record SweepProtection(TierContext context) {
    /** Time to repair what makes the automatic backups fail. */
    private static final long FAILING_MS = TimeUnit.DAYS.toMillis(7);

    /** The index of the metadata up to which no backup needs older pointers. */
    public long backedUpIndex() {
        var config = context.config().get();
        return backedUpIndex(
                context.image().get().tiers().newestBackup(),
                context.clock().nowMs(),
                config.config().longValue(BackupSchedule.INTERVAL_KEY),
                config.deleteDelayMs());
    }

    static long backedUpIndex(Optional<NewestBackup> newest, long nowMs, long intervalMs, long deleteDelayMs) {
        long protectedMs = intervalMs > 0 ? intervalMs + Math.max(FAILING_MS, deleteDelayMs) : deleteDelayMs;
        return newest.filter(backup -> nowMs - backup.timeMs() < protectedMs)
                .map(NewestBackup::metadataIndex)
                .orElse(Long.MAX_VALUE);
    }
}
