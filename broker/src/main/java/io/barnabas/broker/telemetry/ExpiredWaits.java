package io.barnabas.broker.telemetry;

import java.util.concurrent.atomic.LongAdder;

/** Counts the requests that waited until their time was up. For the fetches of an idle client, that is normal. */
public record ExpiredWaits(
        LongAdder appends, LongAdder consumerFetches, LongAdder followerFetches, LongAdder shareFetches)
        implements MetricSource {
    public ExpiredWaits() {
        this(new LongAdder(), new LongAdder(), new LongAdder(), new LongAdder());
    }

    @Override
    public void list(MetricSink sink) {
        sink.add(meter(BeanType.server("DelayedProduceMetrics"), "Partitions of Produce requests"), appends::sum);
        var fetches = meter(BeanType.server("DelayedFetchMetrics", "fetcherType"), "Fetches");
        sink.add(fetches, consumerFetches::sum, "consumer");
        sink.add(fetches, followerFetches::sum, "follower");
        sink.add(meter(BeanType.server("DelayedShareFetchMetrics"), "Share fetches"), shareFetches::sum);
    }

    private static KafkaMetric meter(BeanType bean, String subject) {
        return bean.meter("ExpiresPerSec", "requests", subject + " whose wait timed out");
    }
}
