package io.barnabas.broker.telemetry;

import java.util.List;

import io.barnabas.broker.telemetry.TopicTelemetry.Count;

/** Lists the BrokerTopicMetrics of each topic, and their totals, which include deleted topics. */
record TopicSeries(Telemetry telemetry) implements MetricSource {

    @Override
    public void list(MetricSink sink) {
        for (var name : List.of("ProduceMessageConversionsPerSec", "FetchMessageConversionsPerSec")) {
            sink.add(
                    BeanType.server("BrokerTopicMetrics")
                            .meter(name, "requests", "Always 0: records are never converted"),
                    () -> 0);
        }
        var topics = telemetry.topics();
        for (var count : Count.values()) {
            sink.add(count.metric(), () -> telemetry.totalOfTopics(count), "");
            for (var topic : topics) {
                if (exists(topic, count, sink.isPage())) {
                    sink.add(count.metric(), () -> topic.value(count), topic.topic());
                }
            }
        }
    }

    /** Under Kafka's names, these would double the sums of dashboards, because Kafka has only the totals. */
    List<Family> replication() {
        var in = Family.untyped("barnabas_replication_bytes_in_total", "Bytes copied from leaders", "topic");
        var out = Family.untyped("barnabas_replication_bytes_out_total", "Bytes sent to followers", "topic");
        for (var topic : telemetry.topics()) {
            in.add((double) topic.value(Count.REPLICATION_BYTES_IN), topic.topic());
            out.add((double) topic.value(Count.REPLICATION_BYTES_OUT), topic.topic());
        }
        return List.of(in, out);
    }

    /** As in Kafka, a topic gets a bean when it has something to count. */
    private static boolean exists(TopicTelemetry topic, Count count, boolean isPage) {
        boolean hasCounted = topic.value(count) > 0;
        return count.isByTopic() && (hasCounted || (isPage && !count.isOfShareGroups()));
    }
}
