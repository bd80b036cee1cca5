package io.barnabas.broker.tier;

import java.util.concurrent.TimeUnit;

import io.barnabas.storage.file.Throttle;
import io.barnabas.storage.remote.DownloadQuota;

/**
 * {@code remote.log.manager.fetch.max.bytes.per.second}. It counts the downloads and not the responses, because a fetch
 * of one record or a search by time downloads a whole part. Thread-safe.
 */
final class RemoteFetchQuota implements DownloadQuota {
    private final TierContext context;

    private long bytesPerSecond = -1;
    private Throttle throttle;

    RemoteFetchQuota(TierContext context) {
        this.context = context;
    }

    @Override
    public boolean isExhausted() {
        return pauseMs(0) > 0;
    }

    @Override
    public void take(int bytes, Runnable resume) {
        long pauseMs = pauseMs(bytes);
        if (pauseMs > 0) {
            context.timer().schedule(pauseMs + 1, resume);
        }
    }

    private synchronized long pauseMs(int bytes) {
        long limit = context.config().get().fetchBytesPerSecond();
        if (limit != bytesPerSecond) {
            // The pause of a quota that was far too low must not outlast it.
            bytesPerSecond = limit;
            throttle = new Throttle(context.clock()::nanoTime);
        }
        return TimeUnit.NANOSECONDS.toMillis(throttle.take(bytes, (double) limit));
    }
}
