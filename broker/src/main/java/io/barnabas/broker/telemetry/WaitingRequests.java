package io.barnabas.broker.telemetry;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.DoubleSupplier;

import io.barnabas.protocol.message.ApiKey;

/** How many requests of a node wait, and for what, under the names of Kafka's queues and purgatories. Any thread. */
public final class WaitingRequests implements MetricSource {
    private final LongAdder requestQueue = new LongAdder();
    private final LongAdder responseQueue = new LongAdder();
    private final Map<ApiKey, LongAdder> purgatories = new EnumMap<>(ApiKey.class);
    private final Map<String, LongAdder> byName = new TreeMap<>();

    WaitingRequests() {
        addPurgatory("Produce", ApiKey.PRODUCE);
        addPurgatory("Fetch", ApiKey.FETCH);
        addPurgatory("ShareFetch", ApiKey.SHARE_FETCH);
        addPurgatory("DeleteRecords", ApiKey.DELETE_RECORDS);
        addPurgatory("AlterAcls", ApiKey.CREATE_ACLS, ApiKey.DELETE_ACLS);
    }

    private void addPurgatory(String name, ApiKey... apis) {
        var size = new LongAdder();
        byName.put(name, size);
        for (var api : apis) {
            purgatories.put(api, size);
        }
    }

    public LongAdder requestQueue() {
        return requestQueue;
    }

    public LongAdder responseQueue() {
        return responseQueue;
    }

    /** Null if Kafka has no purgatory for this API. */
    public LongAdder purgatoryOf(ApiKey api) {
        return purgatories.get(api);
    }

    @Override
    public void list(MetricSink sink) {
        var channel = BeanType.of("kafka.network", "RequestChannel");
        sink.add(channel.intGauge("RequestQueueSize", "Requests that wait for a request thread"), sizeOf(requestQueue));
        sink.add(
                channel.intGauge("ResponseQueueSize", "Responses that wait for an earlier one or for a thread"),
                sizeOf(responseQueue));
        var purgatory = BeanType.server("DelayedOperationPurgatory", "delayedOperation");
        for (var gauge : List.of("PurgatorySize", "NumDelayedOperations")) {
            var metric = purgatory.intGauge(gauge, "Requests that wait for records, replicas or a write");
            byName.forEach((name, size) -> sink.add(metric, sizeOf(size), name));
        }
    }

    /** A sum is not atomic: it may see that a request has left, but not that it has come. */
    private static DoubleSupplier sizeOf(LongAdder queue) {
        return () -> Math.max(0, queue.sum());
    }
}
