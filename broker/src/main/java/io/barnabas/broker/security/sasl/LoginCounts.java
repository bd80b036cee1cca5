package io.barnabas.broker.security.sasl;

import java.util.concurrent.atomic.LongAdder;

import io.barnabas.broker.telemetry.Telemetry;

/** The metrics of the logins on one listener. All but {@link #dropped} are Kafka's. */
public record LoginCounts(
        LongAdder successful,
        LongAdder failed,
        LongAdder successfulAgain,
        LongAdder failedAgain,
        LongAdder withoutReauthentication,
        LongAdder expired,
        LongAdder dropped) {
    private static final String PREFIX = "kafka_server_socket_server_metrics_";

    public static LoginCounts of(Telemetry telemetry, String listenerName) {
        String[] labels = {"listener", listenerName};
        var expired = new LongAdder();
        telemetry.gauge(
                PREFIX + "expired_connections_killed_count",
                "Connections that were closed because they sent a request after the end of their session",
                expired::sum,
                labels);
        return new LoginCounts(
                telemetry.counter(PREFIX + "successful_authentication_total", "Successful authentications", labels),
                telemetry.counter(
                        PREFIX + "failed_authentication_total", "Failed authentications and TLS handshakes", labels),
                telemetry.counter(PREFIX + "successful_reauthentication_total", "Sessions that were renewed", labels),
                telemetry.counter(PREFIX + "failed_reauthentication_total", "Failed renewals of sessions", labels),
                telemetry.counter(
                        PREFIX + "successful_authentication_no_reauth_total",
                        "Successful authentications of clients that are too old to renew a session",
                        labels),
                expired,
                telemetry.counter(
                        "barnabas_connections_dropped_before_login_total",
                        "Connections that were closed because they did not log in in time, or to make room for others",
                        labels));
    }
}
