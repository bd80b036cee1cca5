package io.barnabas.broker.network;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReferenceArray;

import io.barnabas.broker.telemetry.RequestPhase;
import io.barnabas.broker.telemetry.RequestTelemetry;
import io.barnabas.broker.telemetry.Telemetry;
import io.barnabas.broker.telemetry.WaitingRequests;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.wire.Message;

/** The counters of each API and listener. The lookup by API key needs no hashing. Any thread. */
final class RequestCounts {
    private static final int KEYS = ApiKey.values()[ApiKey.values().length - 1].id() + 1;

    private final Telemetry telemetry;
    private final AtomicReferenceArray<RequestTelemetry> byKey = new AtomicReferenceArray<>(KEYS);
    private final Map<String, ListenerTraffic> listeners = new ConcurrentHashMap<>();

    RequestCounts(Telemetry telemetry) {
        this.telemetry = telemetry;
    }

    WaitingRequests waiting() {
        return telemetry.waitingRequests();
    }

    ListenerTraffic ofListener(String name) {
        return listeners.computeIfAbsent(name, key -> {
            var traffic = new ListenerTraffic(name);
            telemetry.declare(sink -> ListenerSeries.list(traffic, sink));
            return traffic;
        });
    }

    /** @param secondName a name under which the request is counted as well, and no other API is; null if there is none */
    void answered(
            RequestPhase.PhaseTimes times,
            ApiKey api,
            short version,
            long totalNs,
            int requestSizeBytes,
            int responseSizeBytes,
            Message response,
            String secondName) {
        var counters = secondName == null ? of(api) : partOf(of(api), secondName);
        counters.answered(version, totalNs, requestSizeBytes, responseSizeBytes, response);
        counters.took(times);
    }

    private RequestTelemetry partOf(RequestTelemetry whole, String name) {
        var part = whole.partNamed(name);
        if (part == null) {
            part = telemetry.request(name);
            whole.include(part);
        }
        return part;
    }

    private RequestTelemetry of(ApiKey api) {
        var known = byKey.get(api.id());
        if (known == null) {
            known = telemetry.request(api.title());
            byKey.set(api.id(), known);
        }
        return known;
    }
}
