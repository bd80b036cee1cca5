package io.barnabas.broker.tier;

import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.protocol.pacing.ExponentialBackoff;

/** The broker's keys for tiered storage. Some may change at run time. */
public record TierConfig(BrokerConfig config) {
    private static final long MAX_TICK_MS = 1_000;
    private static final long MAX_SWEEP_INTERVAL_MS = 6 * 3_600_000;
    private static final long MAX_DELETION_CHECK_MS = 300_000;
    private static final long MAX_RETIRED_CHECK_MS = 3_600_000;

    /** Empty if this broker has no store. */
    public String url() {
        var url = (String) config.value("remote.store.url");
        return url == null ? "" : url.trim();
    }

    /** How often the leaders look for records to upload. */
    long tickMs() {
        return Math.min(MAX_TICK_MS, retentionCheckMs());
    }

    long retentionCheckMs() {
        return config.longValue("remote.log.manager.task.interval.ms");
    }

    ExponentialBackoff backoff() {
        long longestMs = config.longValue("remote.log.manager.task.retry.backoff.max.ms");
        return new ExponentialBackoff(
                Math.min(longestMs, config.longValue("remote.log.manager.task.retry.backoff.ms")), longestMs);
    }

    long uploadIntervalMs() {
        long uploadMs = config.longValue("remote.upload.interval.ms");
        long backupMs = config.longValue("remote.backup.interval.ms");
        // A backup uploads too. With equal intervals, each would come just after an upload, and double the requests.
        return backupMs > 0 && backupMs <= uploadMs ? Math.max(uploadMs, backupMs + backupMs / 5) : uploadMs;
    }

    /** Sets only the pace of this broker, like {@link #deleteDelayMs}. What it deletes follows {@link RetentionNotes}. */
    private long sweepDelayMs() {
        return config.longValue("remote.sweep.delay.ms");
    }

    /** Six hours by default. It shrinks with either delay, because those say how soon the operator wants objects gone. */
    long sweepIntervalMs() {
        return Math.min(MAX_SWEEP_INTERVAL_MS, Math.min(6 * sweepDelayMs(), deleteDelayMs() / 4));
    }

    /** The pause after a failed sweep: five minutes by default. */
    long sweepRetryMs() {
        return sweepIntervalMs() / 72;
    }

    /** The time in which a restore that began just before its backup expired can create its topics: a minute by default. */
    long restoreGraceMs() {
        return sweepIntervalMs() / 360;
    }

    /** The least time between two looks at objects that are not free yet. */
    long deletionCheckMs() {
        return Math.min(MAX_DELETION_CHECK_MS, deleteDelayMs() / 4);
    }

    /** How often the folders of deleted topics are emptied. That reads all backups, and topics may go all the time. */
    long retiredCheckMs() {
        return Math.min(MAX_RETIRED_CHECK_MS, deleteDelayMs() / 4);
    }

    public long deleteDelayMs() {
        return config.longValue("remote.delete.delay.ms");
    }

    long cacheBytes() {
        return config.longValue("remote.store.cache.bytes");
    }

    long copyBytesPerSecond() {
        return config.longValue("remote.log.manager.copy.max.bytes.per.second");
    }

    long verifyBytesPerSecond() {
        return config.longValue("remote.verify.bytes.per.second");
    }

    long fetchBytesPerSecond() {
        return config.longValue("remote.log.manager.fetch.max.bytes.per.second");
    }

    long searchTimeoutMs() {
        return config.longValue("remote.list.offsets.request.timeout.ms");
    }

    boolean skipsUploaded() {
        return config.booleanValue("follower.fetch.last.tiered.offset.enable");
    }

    int copierThreads() {
        return config.intValue("remote.log.manager.copier.thread.pool.size");
    }

    int expirationThreads() {
        return config.intValue("remote.log.manager.expiration.thread.pool.size");
    }

    int followerThreads() {
        return config.intValue("remote.log.manager.follower.thread.pool.size");
    }

    int readerThreads() {
        return config.intValue("remote.log.reader.threads");
    }
}
