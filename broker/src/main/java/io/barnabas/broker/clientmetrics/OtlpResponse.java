package io.barnabas.broker.clientmetrics;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.concurrent.TimeUnit;

/**
 * What an OTLP endpoint has answered.
 *
 * @param retryAfter the header Retry-After; null if there is none
 * @param rejectedDataPoints how many a successful request has lost all the same
 * @param message why they were rejected, or a warning; empty if there is none. It is the endpoint's text
 */
public record OtlpResponse(int status, String retryAfter, long rejectedDataPoints, String message) {
    /** An endpoint that asks for more by mistake would otherwise get no metrics until the broker restarts. */
    static final long LONGEST_RETRY_AFTER_MS = TimeUnit.HOURS.toMillis(1);

    private static final int MAX_MESSAGE_CHARS = 300;
    // The fields of ExportMetricsServiceResponse and ExportMetricsPartialSuccess.
    private static final int PARTIAL_SUCCESS = 1;
    private static final int REJECTED_DATA_POINTS = 1;
    private static final int ERROR_MESSAGE = 2;

    /** A body that is not OTLP's says nothing, as that of a proxy. */
    static OtlpResponse of(int status, String retryAfter, byte[] body) {
        try {
            long rejected = 0;
            var message = "";
            for (var response = new ProtobufFields(ByteBuffer.wrap(body)); status / 100 == 2 && response.next(); ) {
                if (response.is(PARTIAL_SUCCESS)) {
                    var partial = new ProtobufFields(response.value());
                    while (partial.nextOfAnyKind()) {
                        if (partial.is(REJECTED_DATA_POINTS)) {
                            rejected = partial.integer();
                        } else if (partial.is(ERROR_MESSAGE)) {
                            message = StandardCharsets.UTF_8
                                    .decode(partial.value())
                                    .toString();
                        }
                    }
                }
            }
            return new OtlpResponse(
                    status,
                    retryAfter,
                    Math.max(0, rejected),
                    message.substring(0, Math.min(message.length(), MAX_MESSAGE_CHARS)));
        } catch (IOException e) {
            return new OtlpResponse(status, retryAfter, 0, "");
        }
    }

    /** How long the endpoint wants no further request; 0 if it does not say. The header has seconds or a date. */
    long retryAfterMs(long nowMs) {
        var text = retryAfter == null ? "" : retryAfter.strip();
        if (text.matches("\\d+")) {
            return (long) Math.min(
                    (double) LONGEST_RETRY_AFTER_MS,
                    Double.parseDouble(text) * Duration.ofSeconds(1).toMillis());
        }
        try {
            var time = ZonedDateTime.parse(text, DateTimeFormatter.RFC_1123_DATE_TIME);
            return Math.max(0, Math.min(LONGEST_RETRY_AFTER_MS, time.toInstant().toEpochMilli() - nowMs));
        } catch (DateTimeParseException e) {
            return 0;
        }
    }
}
