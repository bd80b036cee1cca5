package io.barnabas.broker.network;

import io.barnabas.broker.telemetry.BeanType;
import io.barnabas.broker.telemetry.KafkaMetric;
import io.barnabas.broker.telemetry.MetricSink;

/** Declares Kafka's metrics of a {@link ListenerTraffic}. */
final class ListenerSeries {
    private static final BeanType BEAN = BeanType.LISTENER;
    /** The page has this name already, for the sum of all listeners. */
    private static final KafkaMetric CONNECTIONS =
            BEAN.attribute("connection-count", "Open connections").onlyInJmx();

    private static final KafkaMetric BY_SOFTWARE = BEAN.by(
                    "clientSoftwareName", "clientSoftwareVersion", "listener", "networkProcessor=0")
            .attribute("connections", Integer.class, "Open connections, by the software that their clients name");
    private static final KafkaMetric ACCEPTED =
            BEAN.by("listener").rate("connection-accept-rate", "Accepted connections per second");
    private static final KafkaMetric BLOCKED = BeanType.of("kafka.network", "Acceptor", "listener")
            .meter("AcceptorBlockedPercent", "blocked time", "Always 0: connections are accepted without waiting");

    private ListenerSeries() {}

    static void list(ListenerTraffic traffic, MetricSink sink) {
        var listener = traffic.listener;
        sink.add(CONNECTIONS, traffic::connections, listener);
        sink.add(ACCEPTED, traffic.opened::sum, listener);
        sink.add(BLOCKED, () -> 0, listener);
        sink.totalAndRate(BEAN, "connection-creation", "Accepted connections", traffic.opened::sum, listener);
        sink.totalAndRate(BEAN, "connection-close", "Closed connections", traffic.closed::sum, listener);
        // Kafka names these two as a client would, also in a broker.
        sink.totalAndRate(BEAN, "request", "Messages sent", traffic.responses::sum, listener);
        sink.totalAndRate(BEAN, "response", "Messages received", traffic.requests::sum, listener);
        sink.totalAndRate(BEAN, "incoming-byte", "Bytes of requests", traffic.bytesIn::sum, listener);
        sink.totalAndRate(BEAN, "outgoing-byte", "Bytes of responses", traffic.bytesOut::sum, listener);
        for (var software : traffic.countSoftware()) {
            sink.add(BY_SOFTWARE, () -> traffic.connectionsOf(software), software.name(), software.version(), listener);
        }
    }
}
