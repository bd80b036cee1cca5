package io.barnabas.broker.quota;

import java.math.BigDecimal;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;

import io.barnabas.broker.telemetry.Telemetry;
import io.barnabas.protocol.pacing.LogRateLimit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Shows throttling in the metrics, whose labels name no client, and warns of quotas that were probably set too low by
 * mistake. Any thread.
 */
final class ThrottleReport {
    private static final Logger LOG = LoggerFactory.getLogger(ThrottleReport.class);
    private static final int LONG_PAUSE_MS = 60_000;
    private static final long BETWEEN_WARNINGS_MS = 10_000;
    private static final int MAX_NAME_CHARS = 100;

    private final Map<QuotaType, LongAdder> requests = new EnumMap<>(QuotaType.class);
    private final Map<QuotaType, LongAdder> milliseconds = new EnumMap<>(QuotaType.class);
    private final LongAdder workedMicros;
    private final LogRateLimit warnings;

    ThrottleReport(Telemetry telemetry, IntSupplier pausedConnections, LongSupplier nowMs) {
        warnings = LogRateLimit.every(BETWEEN_WARNINGS_MS, () -> nowMs.getAsLong() * 1_000_000);
        for (var type : QuotaType.values()) {
            requests.put(
                    type,
                    telemetry.counter(
                            "barnabas_quota_throttled_requests_total",
                            "Requests after which a client had to pause, by the quota that it exceeded",
                            "quota",
                            type.key()));
            milliseconds.put(
                    type,
                    telemetry.counter(
                            "barnabas_quota_throttle_milliseconds_total",
                            "The sum of the throttle times that clients were given",
                            "quota",
                            type.key()));
        }
        workedMicros = telemetry.counter(
                "barnabas_quota_request_microseconds_total",
                "The time of threads that counted against request_percentage");
        telemetry.gauge(
                "barnabas_quota_paused_connections",
                "Connections that are not served now because of a quota",
                pausedConnections::getAsInt);
    }

    void worked(long nanos) {
        workedMicros.add(nanos / 1_000);
    }

    void throttled(ThrottleTime pause) {
        requests.get(pause.type()).increment();
        milliseconds.get(pause.type()).add(pause.ms());
        if (pause.ms() > LONG_PAUSE_MS && Double.isFinite(pause.limit()) && warnings.tryTake()) {
            LOG.warn(
                    "{} must pause for {} s because of {}. If this quota is a mistake, change it and restart the client: a"
                            + " Java client keeps the pause even when the quota is lifted",
                    client(pause),
                    pause.ms() / 1_000,
                    quota(pause));
        }
    }

    /** Reports a response to a consumer that is over the quota even after any pause. */
    void neverFits(ThrottleTime pause, int bytes) {
        if (warnings.tryTake()) {
            LOG.warn(
                    "{} gets no records: the next response has {} bytes, which is more than {} allows in all quota"
                            + " windows together. Raise the quota. A Java client keeps its pause of {} s unless it is"
                            + " restarted",
                    client(pause),
                    bytes,
                    quota(pause),
                    pause.ms() / 1_000);
        }
    }

    private static String client(ThrottleTime pause) {
        return "The client " + printable(pause.clientId()) + " of the user " + printable(pause.user());
    }

    private static String quota(ThrottleTime pause) {
        return pause.type().key() + "="
                + BigDecimal.valueOf(pause.limit()).stripTrailingZeros().toPlainString();
    }

    /** A client's text must neither forge log lines nor fill the log. */
    private static String printable(String name) {
        var shown = name.length() > MAX_NAME_CHARS ? name.substring(0, MAX_NAME_CHARS) + "…" : name;
        return '"' + shown.replaceAll("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]", "?") + '"';
    }
}
