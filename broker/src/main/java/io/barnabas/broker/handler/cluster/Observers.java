package io.barnabas.broker.handler.cluster;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;

import io.barnabas.broker.job.CompletableFutures;
import io.barnabas.broker.request.ControllerCall;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.broker.telemetry.BeanType;
import io.barnabas.broker.telemetry.MetricSink;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.BrokerHeartbeatRequest;
import io.barnabas.protocol.message.BrokerHeartbeatResponse;
import io.barnabas.storage.runtime.Clock;

/**
 * Remembers up to which offset each broker has applied the metadata log, for DescribeQuorum. Brokers send this offset
 * in their heartbeats to the active controller. Any thread.
 */
public final class Observers implements ControllerCall<BrokerHeartbeatRequest, BrokerHeartbeatResponse> {
    /** A broker that has sent no heartbeat for this long is not listed any more. Kafka uses the same time. */
    private static final long FORGET_MS = TimeUnit.MINUTES.toMillis(5);

    private final ControllerCall<BrokerHeartbeatRequest, BrokerHeartbeatResponse> controller;
    private final LongSupplier committedIndex;
    private final Clock clock;
    private final Map<Integer, Observer> observers = new ConcurrentHashMap<>();
    private final LongAdder timeouts = new LongAdder();

    /**
     * A broker's last heartbeat.
     *
     * @param index the last index of the metadata log that it had applied
     * @param heardMs when the heartbeat arrived, in ms since 1970
     * @param caughtUpMs when the broker last had all committed metadata; -1 if it never had
     */
    record Observer(long index, long heardMs, long caughtUpMs) {}

    /**
     * @param controller handles the heartbeats
     * @param committedIndex the index of the newest committed metadata
     */
    public Observers(
            ControllerCall<BrokerHeartbeatRequest, BrokerHeartbeatResponse> controller,
            LongSupplier committedIndex,
            Clock clock) {
        this.controller = controller;
        this.committedIndex = committedIndex;
        this.clock = clock;
    }

    @Override
    public CompletionStage<BrokerHeartbeatResponse> ask(RequestContext context, BrokerHeartbeatRequest request) {
        return controller.ask(context, request).whenComplete(this::countTimeout).thenApply(response -> {
            // Ignore refused heartbeats, because their sender may not be a registered broker.
            if (response.errorCode() == ErrorCode.NONE.code()) {
                note(request.brokerId(), request.currentMetadataOffset());
            }
            return response;
        });
    }

    private void countTimeout(BrokerHeartbeatResponse response, Throwable failure) {
        if (failure != null
                && CompletableFutures.unwrap(failure) instanceof ApiException refusal
                && refusal.error() == ErrorCode.REQUEST_TIMED_OUT) {
            timeouts.increment();
        }
    }

    private void note(int broker, long index) {
        long nowMs = clock.nowMs();
        observers.compute(broker, (id, known) -> {
            long caughtUpMs = index >= committedIndex.getAsLong() ? nowMs : known == null ? -1 : known.caughtUpMs;
            return new Observer(index, nowMs, caughtUpMs);
        });
    }

    /** The brokers that have sent a heartbeat recently, by id. */
    Map<Integer, Observer> recent() {
        long nowMs = clock.nowMs();
        observers.values().removeIf(observer -> nowMs - observer.heardMs > FORGET_MS);
        return new TreeMap<>(observers);
    }

    /** Only the active controller gets heartbeats, so the others list nothing about their senders. */
    public void listMetrics(MetricSink sink, boolean isActive, List<Integer> voters) {
        sink.add(
                BeanType.CONTROLLER.longGauge("TimedOutBrokerHeartbeatCount", "Heartbeats that found the queue full"),
                timeouts::sum);
        if (!isActive) {
            return;
        }
        var silence = BeanType.CONTROLLER
                .by("broker")
                .intGauge("TimeSinceLastHeartbeatReceivedMs", "Age of the last heartbeat, for five minutes");
        var recent = recent();
        recent.forEach((id, last) -> sink.add(
                silence, () -> Math.max(0, clock.nowMs() - observers.getOrDefault(id, last).heardMs), id.toString()));
        sink.add(
                BeanType.RAFT.attribute("number-of-observers", Integer.class, "Brokers without a vote"),
                () -> recent.keySet().stream()
                        .filter(id -> !voters.contains(id))
                        .count());
    }
}
