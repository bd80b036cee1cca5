package io.barnabas.broker.security.sasl;

import java.util.concurrent.atomic.LongAdder;

import io.barnabas.broker.telemetry.BeanType;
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

    public static LoginCounts of(Telemetry telemetry, String listener) {
        return new LoginCounts(
                withRate(telemetry, "successful-authentication", "Successful authentications", listener),
                withRate(telemetry, "failed-authentication", "Failed authentications and TLS handshakes", listener),
                withRate(telemetry, "successful-reauthentication", "Sessions that were renewed", listener),
                withRate(telemetry, "failed-reauthentication", "Failed renewals of sessions", listener),
                telemetry.counter(
                        BeanType.LISTENER.total(
                                "successful-authentication-no-reauth-total",
                                "Successful authentications of clients that are too old to renew a session"),
                        listener),
                telemetry.counter(
                        BeanType.LISTENER.attribute(
                                "expired-connections-killed-count",
                                "Connections that were closed because they sent a request after the end of their session"),
                        listener),
                telemetry.counter(
                        "barnabas_connections_dropped_before_login_total",
                        "Connections that were closed because they did not log in in time, or to make room for others",
                        "listener",
                        listener));
    }

    private static LongAdder withRate(Telemetry telemetry, String name, String help, String listener) {
        var count = telemetry.counter(BeanType.LISTENER.total(name + "-total", help), listener);
        telemetry.series(
                BeanType.LISTENER.rate(name + "-rate", help + ", per second").onlyInJmx(), count::sum, listener);
        return count;
    }
}
