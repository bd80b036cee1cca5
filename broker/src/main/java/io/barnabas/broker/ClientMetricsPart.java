package io.barnabas.broker;

import java.util.List;

import io.barnabas.broker.clientmetrics.ClientMetrics;
import io.barnabas.broker.clientmetrics.OtlpExporter;
import io.barnabas.broker.clientmetrics.OtlpHttpEndpoint;
import io.barnabas.broker.config.OtlpUrl;
import io.barnabas.broker.controlplane.Cluster;
import io.barnabas.broker.handler.client.GetTelemetrySubscriptionsHandler;
import io.barnabas.broker.handler.client.PushTelemetryHandler;
import io.barnabas.broker.request.Handler;
import org.slf4j.LoggerFactory;

/** Puts client telemetry together. Without an endpoint it has no handlers, so that clients do not collect metrics. */
final class ClientMetricsPart implements BrokerPart {
    private final BrokerContext context;
    private final Cluster cluster;
    private OtlpExporter exporter;

    ClientMetricsPart(BrokerContext context, Cluster cluster) {
        this.context = context;
        this.cluster = cluster;
    }

    @Override
    public List<Handler<?>> handlers(HandlerContext shared) {
        var url = OtlpUrl.of(context.config());
        if (url.isEmpty()) {
            return List.of();
        }
        LoggerFactory.getLogger(ClientMetricsPart.class).info("The metrics of clients go to {}", url.get());
        var environment = context.environment();
        exporter = new OtlpExporter(
                new OtlpHttpEndpoint(url.get()),
                environment.threads(),
                environment.timer(),
                environment.clock(),
                () -> Integer.toUnsignedLong(environment.newId().hashCode()) / 0x1p32,
                context.telemetry());
        var metrics = new ClientMetrics(
                context.config(),
                () -> cluster.image().configs(),
                environment.clock(),
                environment::newId,
                exporter::offer);
        context.telemetry().declareFixed(metrics::listMetrics);
        return List.of(new GetTelemetrySubscriptionsHandler(metrics), new PushTelemetryHandler(metrics));
    }

    @Override
    public void close() {
        if (exporter != null) {
            exporter.close();
        }
    }
}
