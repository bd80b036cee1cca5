package io.barnabas.broker.telemetry;

import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.IntConsumer;

import io.barnabas.protocol.wire.Message;

/**
 * Counters of one API (kafka.network:type=RequestMetrics): requests by version, errors by code, bytes, times. Any
 * thread; counting takes no lock and allocates nothing.
 */
public final class RequestTelemetry {

    private static final int VERSIONS = 64;
    private static final int LOWEST_ERROR = -1;
    private static final int ERRORS = 160;
    private static final RequestPhase[] PHASES = RequestPhase.values();

    private final String api;
    private final AtomicReferenceArray<LongAdder> byVersion = new AtomicReferenceArray<>(VERSIONS);
    private final AtomicReferenceArray<LongAdder> byError = new AtomicReferenceArray<>(ERRORS);
    private final LongAdder requestBytes = new LongAdder();
    private final LongAdder responseBytes = new LongAdder();
    private final TimeHistogram total = new TimeHistogram();
    private final TimeHistogram requestSizes = new TimeHistogram();
    private final TimeHistogram[] phases = new TimeHistogram[PHASES.length];
    /** What these count shows here, too, so that a request with two names is counted only once. */
    private final CopyOnWriteArrayList<RequestTelemetry> parts = new CopyOnWriteArrayList<>();
    /** Created only once, because it is used for every response. */
    private final IntConsumer errors = this::error;

    RequestTelemetry(String api) {
        this.api = api;
        for (int i = 0; i < phases.length; i++) {
            phases[i] = new TimeHistogram();
        }
    }

    /**
     * Counts one request and the error codes in its response.
     *
     * @param totalNs from reading the last byte of the request until the response was passed to the socket
     * @param response null if none was sent
     */
    public void answered(short version, long totalNs, long requestSizeBytes, long responseSizeBytes, Message response) {
        if (response != null) {
            response.errorCodes(errors);
        }
        adder(byVersion, Math.min(Math.max(version, 0), VERSIONS - 1)).increment();
        total.record(totalNs);
        requestBytes.add(requestSizeBytes);
        requestSizes.recordSize(requestSizeBytes);
        responseBytes.add(responseSizeBytes);
    }

    /** Counts the phases of a request that was {@link #answered}. */
    public void took(RequestPhase.PhaseTimes times) {
        for (var phase : PHASES) {
            timesOf(phase).record(times.nanosIn(phase));
        }
    }

    /** Counts one error code of a response. Kafka counts every code, including 0 for no error. */
    public void error(int errorCode) {
        adder(byError, Math.min(Math.max(errorCode - LOWEST_ERROR, 0), ERRORS - 1))
                .increment();
    }

    /** The part with this name; null if {@link #include} has not added it. */
    public RequestTelemetry partNamed(String name) {
        for (int i = 0; i < parts.size(); i++) {
            if (parts.get(i).api.equals(name)) {
                return parts.get(i);
            }
        }
        return null;
    }

    /** From now on, these counters also show all requests of a part. A second call for it changes nothing. */
    public void include(RequestTelemetry part) {
        if (parts.addIfAbsent(part)) {
            total.include(part.total);
            requestSizes.include(part.requestSizes);
            for (var phase : PHASES) {
                timesOf(phase).include(part.timesOf(phase));
            }
        }
    }

    String api() {
        return api;
    }

    TimeHistogram total() {
        return total;
    }

    TimeHistogram timesOf(RequestPhase phase) {
        return phases[phase.ordinal()];
    }

    TimeHistogram requestSizes() {
        return requestSizes;
    }

    long requestSizeBytes() {
        return requestBytes.sum()
                + parts.stream().mapToLong(RequestTelemetry::requestSizeBytes).sum();
    }

    long responseSizeBytes() {
        return responseBytes.sum()
                + parts.stream().mapToLong(RequestTelemetry::responseSizeBytes).sum();
    }

    Map<Integer, Long> requestsByVersion() {
        return withParts(counted(byVersion, 0), RequestTelemetry::requestsByVersion);
    }

    Map<Integer, Long> errorsByCode() {
        return withParts(counted(byError, LOWEST_ERROR), RequestTelemetry::errorsByCode);
    }

    private Map<Integer, Long> withParts(
            Map<Integer, Long> counts, Function<RequestTelemetry, Map<Integer, Long>> ofPart) {
        for (var part : parts) {
            ofPart.apply(part).forEach((key, count) -> counts.merge(key, count, Long::sum));
        }
        return counts;
    }

    private static LongAdder adder(AtomicReferenceArray<LongAdder> adders, int index) {
        var known = adders.get(index);
        if (known != null) {
            return known;
        }
        adders.compareAndSet(index, null, new LongAdder());
        return adders.get(index);
    }

    private static Map<Integer, Long> counted(AtomicReferenceArray<LongAdder> adders, int first) {
        var counts = new TreeMap<Integer, Long>();
        for (var i = 0; i < adders.length(); i++) {
            var adder = adders.get(i);
            if (adder != null) {
                counts.put(i + first, adder.sum());
            }
        }
        return counts;
    }
}
