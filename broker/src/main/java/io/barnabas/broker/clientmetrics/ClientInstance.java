package io.barnabas.broker.clientmetrics;

import java.util.concurrent.TimeUnit;
import java.util.zip.CRC32C;

import io.barnabas.broker.clientmetrics.MetricsSubscriptions.Wanted;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.Uuid;

import static java.nio.charset.StandardCharsets.UTF_8;

/** The subscription of one client, and the rules for when it may ask for it and push. Any thread. */
final class ClientInstance {
    private static final long SHORTEST_MEMORY_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final int REMEMBERED_INTERVALS = 3;

    private final MetricsSubscriptions source;
    private final Wanted wanted;
    private final int subscriptionId;
    private final long intervalNanos;

    private long seenAt;
    private long acceptedAt;
    /** Clients spread their first push over half to one and a half intervals, so that one is never too early. */
    private boolean isFirstPush = true;

    private boolean hasTerminated;
    private ErrorCode lastError = ErrorCode.NONE;

    ClientInstance(Uuid id, MetricsSubscriptions source, Wanted wanted, long now) {
        this.source = source;
        this.wanted = wanted;
        subscriptionId = hash(id, wanted);
        intervalNanos = TimeUnit.MILLISECONDS.toNanos(wanted.intervalMs());
        seenAt = now;
        acceptedAt = now - intervalNanos;
    }

    /** Every broker computes the same id, so a client may push to another broker than the one that it has asked. */
    private static int hash(Uuid id, Wanted wanted) {
        var crc = new CRC32C();
        crc.update((id + "," + wanted.intervalMs() + "," + String.join(",", wanted.metrics())).getBytes(UTF_8));
        return (int) crc.getValue();
    }

    Wanted wanted() {
        return wanted;
    }

    int subscriptionId() {
        return subscriptionId;
    }

    boolean isFrom(MetricsSubscriptions subscriptions) {
        return source.equals(subscriptions);
    }

    synchronized boolean isExpired(long now) {
        return now - seenAt >= Math.max(SHORTEST_MEMORY_NANOS, REMEMBERED_INTERVALS * intervalNanos);
    }

    /** Whether the client may ask for its subscription now. Two errors of a push tell it to ask at once. */
    synchronized boolean admitsQuestion(long now) {
        seenAt = now;
        if (now - acceptedAt >= intervalNanos) {
            acceptedAt = now;
            isFirstPush = true;
        } else if (lastError != ErrorCode.UNKNOWN_SUBSCRIPTION_ID
                && lastError != ErrorCode.UNSUPPORTED_COMPRESSION_TYPE) {
            return false;
        }
        lastError = ErrorCode.NONE;
        return true;
    }

    /** Returns why the client may not push now, or NONE. */
    synchronized ErrorCode admitPush(int claimedId, boolean terminating, long now) {
        seenAt = now;
        boolean isOver = hasTerminated;
        hasTerminated = terminating;
        if (isOver) {
            return ErrorCode.INVALID_REQUEST;
        }
        if (isFirstPush || now - acceptedAt >= intervalNanos) {
            acceptedAt = now;
            isFirstPush = false;
        } else if (!terminating) {
            return ErrorCode.THROTTLING_QUOTA_EXCEEDED;
        }
        return claimedId == subscriptionId ? ErrorCode.NONE : ErrorCode.UNKNOWN_SUBSCRIPTION_ID;
    }

    synchronized void pushEnded(ErrorCode error) {
        lastError = error;
    }
}
