package io.barnabas.broker.quota;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;

import io.barnabas.broker.telemetry.BeanType;
import io.barnabas.broker.telemetry.KafkaMetric;
import io.barnabas.broker.telemetry.MetricSink;

/** Declares Kafka's metrics of one type of quota. Only JMX has them, because /metrics may be open and names no users. */
record QuotaSeries(KafkaMetric used, KafkaMetric throttleTime) {
    static QuotaSeries of(QuotaType type) {
        return switch (type) {
            case PRODUCE -> of("Produce", "byte-rate", "Bytes per second");
            case FETCH -> of("Fetch", "byte-rate", "Bytes per second");
            case REQUEST -> of("Request", "request-time", "Percent of one thread");
            case MUTATION -> of("ControllerMutation", "mutation-rate", "Partitions per second");
        };
    }

    private static QuotaSeries of(String type, String name, String help) {
        var bean = BeanType.server(type, "user", "client-id");
        return new QuotaSeries(
                bean.attribute(name, help).onlyInJmx(),
                bean.attribute("throttle-time", "Mean of the recent pauses, in ms")
                        .onlyInJmx());
    }

    void list(String user, String clientId, QuotaUsage usage, MetricSink sink) {
        // Kafka's beans have the user in percent-encoding, but not the client id.
        var encoded = URLEncoder.encode(user, StandardCharsets.UTF_8)
                .replace("+", "%20")
                .replace("*", "%2A");
        sink.add(used, usage::perSecond, encoded, clientId);
        sink.add(throttleTime, usage::meanPauseMs, encoded, clientId);
    }
}
