package io.barnabas.compat.hostile;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;

import io.barnabas.compat.differential.SampleRequest;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.GetTelemetrySubscriptionsRequestData;
import org.apache.kafka.common.message.GetTelemetrySubscriptionsResponseData;
import org.apache.kafka.common.message.PushTelemetryRequestData;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.telemetry.internals.ClientTelemetryUtils;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.Metric;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.MetricsData;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.ResourceMetrics;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.ScopeMetrics;

import static org.junit.jupiter.api.Assertions.assertNotNull;

/** The two APIs of client telemetry. They need no permission, so the table of guarded requests lacks them. */
final class GreedyTelemetry {
    /** A few bytes that unpack to almost {@code telemetry.max.bytes}. */
    private static final ByteBuffer METRICS = compressedMetric("m".repeat(1_000_000));

    private GreedyTelemetry() {}

    static List<SampleRequest> samples() {
        var push = new PushTelemetryRequestData().setClientInstanceId(new Uuid(7, 7));
        return List.of(
                new SampleRequest(
                        "ask for subscriptions", new GetTelemetrySubscriptionsRequestData(), (short) 0, false),
                new SampleRequest("push metrics", push, (short) 0, false));
    }

    static List<StateHoard> hoards() {
        return List.of(
                new StateHoard(
                        "clients of telemetry",
                        20_000,
                        (user, n) -> user.errorOf(new GetTelemetrySubscriptionsRequestData(), 0)),
                new StateHoard(
                        "pushes that the collector does not take",
                        200,
                        (user, n) -> user.errorOf(pushOfNewClient(user), 0)));
    }

    /** Each client may push once in an interval, so a greedy user poses as ever new ones. */
    static PushTelemetryRequestData pushOfNewClient(PlainLogin user) {
        GetTelemetrySubscriptionsResponseData subscription = user.ask(new GetTelemetrySubscriptionsRequestData(), 0);
        assertNotNull(subscription, "the node did not answer GetTelemetrySubscriptions");
        return new PushTelemetryRequestData()
                .setClientInstanceId(subscription.clientInstanceId())
                .setSubscriptionId(subscription.subscriptionId())
                .setCompressionType(CompressionType.ZSTD.id)
                .setMetrics(METRICS.duplicate());
    }

    private static ByteBuffer compressedMetric(String name) {
        var data = MetricsData.newBuilder()
                .addResourceMetrics(ResourceMetrics.newBuilder()
                        .addScopeMetrics(ScopeMetrics.newBuilder()
                                .addMetrics(Metric.newBuilder().setName(name))))
                .build();
        try {
            return ClientTelemetryUtils.compress(data, CompressionType.ZSTD);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
