package io.barnabas.broker.telemetry;

import java.util.Set;

import io.barnabas.protocol.ErrorCode;

/** Declares Kafka's RequestMetrics. An API has series from its first request on, which keeps a scrape short. */
final class RequestSeries {
    private static final BeanType BEAN = BeanType.of("kafka.network", "RequestMetrics", "request");
    private static final KafkaMetric REQUESTS =
            BEAN.by("request", "version").meter("RequestsPerSec", "requests", "Requests answered");
    private static final KafkaMetric ERRORS = BEAN.by("request", "error")
            .meter("ErrorsPerSec", "requests", "Error codes in responses; NONE means no error");
    private static final KafkaMetric TOTAL_TIME = BEAN.histogram(
            "TotalTimeMs",
            "Milliseconds from reading a request's last byte until its response is passed to the socket");
    private static final KafkaMetric SIZES =
            BEAN.sizeHistogram("RequestBytes", "Sizes of requests").onlyInJmx();
    private static final KafkaMetric CONVERSION_TIME = BEAN.histogram(
                    "MessageConversionsTimeMs", "Always 0: records are never converted")
            .onlyInJmx();

    private RequestSeries() {}

    static void list(RequestTelemetry request, MetricSink sink) {
        var api = request.api();
        for (var version : request.requestsByVersion().keySet()) {
            sink.add(REQUESTS, () -> request.requestsByVersion().get(version), api, version.toString());
        }
        for (var code : request.errorsByCode().keySet()) {
            sink.add(
                    ERRORS,
                    () -> request.errorsByCode().get(code),
                    api,
                    ErrorCode.of(code.shortValue()).name());
        }
        sink.histogram(TOTAL_TIME, request.total(), api);
        sink.histogram(SIZES, request.requestSizes(), api);
        for (var phase : RequestPhase.values()) {
            sink.histogram(phase.metricOf(BEAN), request.timesOf(phase), api);
        }
        if (Set.of("Produce", "Fetch").contains(api)) {
            sink.add(CONVERSION_TIME, request.total()::count, api);
        }
    }
}
