package io.barnabas.broker.admin;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;

import io.barnabas.broker.telemetry.BeanType;
import io.barnabas.broker.telemetry.MetricSink;
import io.barnabas.broker.telemetry.MetricSource;
import io.barnabas.broker.telemetry.RecentDurations;
import io.barnabas.broker.telemetry.TimeHistogram;
import io.barnabas.metadata.controller.ControllerObserver;

/** Measures the calls and commits of this node's controller. Any thread. */
public final class ControllerTimes implements ControllerObserver, MetricSource {
    private final LongSupplier nanoTime;
    private final TimeHistogram waiting = new TimeHistogram();
    private final TimeHistogram deciding = new TimeHistogram();
    private final LongAdder refusals = new LongAdder();
    private final LongAdder failures = new LongAdder();
    private final RecentDurations commits;

    public ControllerTimes(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        commits = new RecentDurations(() -> TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong()));
    }

    @Override
    public long nanoTime() {
        return nanoTime.getAsLong();
    }

    @Override
    public void decided(long arrivedNanos, long beganNanos) {
        waiting.record(beganNanos - arrivedNanos);
        deciding.record(nanoTime() - beganNanos);
    }

    @Override
    public void refused() {
        refusals.increment();
    }

    @Override
    public void committed(long proposedNanos) {
        commits.record((nanoTime() - proposedNanos) / 1e6);
    }

    @Override
    public void failed() {
        failures.increment();
    }

    @Override
    public void list(MetricSink sink) {
        var events = BeanType.of("kafka.controller", "ControllerEventManager");
        sink.histogram(events.histogram("EventQueueTimeMs", "Milliseconds that a call waited"), waiting);
        sink.histogram(events.histogram("EventQueueProcessingTimeMs", "Milliseconds to decide a call"), deciding);
        var controller = BeanType.CONTROLLER;
        sink.add(controller.longGauge("EventQueueOperationsStartedCount", "Calls that were decided"), deciding::count);
        sink.add(
                controller.longGauge("EventQueueOperationsTimedOutCount", "Calls that found the queue full"),
                refusals::sum);
        sink.add(controller.intGauge("MetadataErrorCount", "Unexpected failures of the controller"), failures::sum);
        sink.add(BeanType.RAFT.attribute("commit-latency-avg", "Mean time of recent commits, in ms"), commits::meanMs);
        sink.add(BeanType.RAFT.attribute("commit-latency-max", "Longest recent commit, in ms"), commits::maxMs);
    }
}
