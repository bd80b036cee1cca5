package io.barnabas.broker.telemetry;

/** The parts of a request's time, with Kafka's names. All but the throttle time add up to the total. */
public enum RequestPhase {
    REQUEST_QUEUE("RequestQueueTimeMs", "Milliseconds that a request waited for an earlier one or for a thread"),
    LOCAL("LocalTimeMs", "Milliseconds in the handler; for Produce, until this broker had written the records"),
    REMOTE("RemoteTimeMs", "Milliseconds of waiting for replicas, records, a coordinator or the controller"),
    RESPONSE_QUEUE("ResponseQueueTimeMs", "Milliseconds that a response waited for an earlier one or for a thread"),
    RESPONSE_SEND("ResponseSendTimeMs", "Milliseconds to encode a response and to queue it at the socket"),
    THROTTLE("ThrottleTimeMs", "Milliseconds for which a quota paused the client after a request");

    private final String metricName;
    private final String help;

    RequestPhase(String metricName, String help) {
        this.metricName = metricName;
        this.help = help;
    }

    KafkaMetric metricOf(BeanType bean) {
        return bean.histogram(metricName, help);
    }

    /** The times of one request. */
    @FunctionalInterface
    public interface PhaseTimes {
        long nanosIn(RequestPhase phase);
    }
}
