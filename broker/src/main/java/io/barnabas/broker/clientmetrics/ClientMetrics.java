package io.barnabas.broker.clientmetrics;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.broker.telemetry.BeanType;
import io.barnabas.broker.telemetry.MetricSink;
import io.barnabas.metadata.image.ConfigsImage;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.GetTelemetrySubscriptionsResponse;
import io.barnabas.protocol.message.PushTelemetryRequest;
import io.barnabas.protocol.record.Compression;
import io.barnabas.protocol.record.CorruptRecordsException;
import io.barnabas.protocol.record.OversizedRecordException;
import io.barnabas.storage.runtime.Clock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Answers the two requests of client telemetry. Any thread; nothing here waits. */
public final class ClientMetrics {
    private static final Logger LOG = LoggerFactory.getLogger(ClientMetrics.class);
    private static final BeanType BEAN = BeanType.server("client-metrics");
    /** Clients take the first that they know. */
    private static final List<Byte> CODECS = Stream.of(
                    Compression.ZSTD, Compression.LZ4, Compression.GZIP, Compression.SNAPPY)
            .map(Compression::id)
            .toList();

    private final int nodeId;
    private final int maxBytes;
    private final Supplier<ConfigsImage> configs;
    private final Clock clock;
    private final Supplier<Uuid> newId;
    private final Consumer<byte[]> export;
    private final ClientInstances instances = new ClientInstances();
    private final LongAdder throttled = new LongAdder();
    private final LongAdder unknownSubscriptions = new LongAdder();
    private final LongAdder exported = new LongAdder();
    private final LongAdder unreadable = new LongAdder();

    private ConfigsImage parsedConfigs;
    private MetricsSubscriptions subscriptions = new MetricsSubscriptions(Map.of(), LOG::warn);

    /** Passes each accepted push to {@code export}, as the body of an OTLP request. That must not wait. */
    public ClientMetrics(
            BrokerConfig config,
            Supplier<ConfigsImage> configs,
            Clock clock,
            Supplier<Uuid> newId,
            Consumer<byte[]> export) {
        this.nodeId = config.nodeId();
        this.maxBytes = Math.min(config.intValue("telemetry.max.bytes"), OtlpExporter.MAX_QUEUED_BYTES);
        this.configs = configs;
        this.clock = clock;
        this.newId = newId;
        this.export = export;
    }

    /** Tells a client what to push. A client with the id zero gets a new id. */
    public GetTelemetrySubscriptionsResponse subscribe(RequestContext context, Uuid claimedId) {
        var id = claimedId.equals(Uuid.ZERO) ? newId.get() : claimedId;
        long now = clock.nanoTime();
        var instance = instance(id, context, now);
        if (!instance.admitsQuestion(now)) {
            throttled.increment();
            return new GetTelemetrySubscriptionsResponse().errorCode(ErrorCode.THROTTLING_QUOTA_EXCEEDED.code());
        }
        return new GetTelemetrySubscriptionsResponse()
                .clientInstanceId(id)
                .subscriptionId(instance.subscriptionId())
                .acceptedCompressionTypes(CODECS)
                .pushIntervalMs(instance.wanted().intervalMs())
                .telemetryMaxBytes(maxBytes)
                .deltaTemporality(true)
                .requestedMetrics(instance.wanted().metrics());
    }

    /** Takes the metrics of a client. The result does not depend on the endpoint: most errors stop a client for good. */
    public ErrorCode push(RequestContext context, PushTelemetryRequest request) {
        var id = request.clientInstanceId();
        if (id.equals(Uuid.ZERO) || id.equals(Uuid.ONE)) {
            return ErrorCode.INVALID_REQUEST;
        }
        long now = clock.nanoTime();
        var instance = instance(id, context, now);
        var error = instance.admitPush(request.subscriptionId(), request.terminating(), now);
        switch (error) {
            case NONE -> error = passOn(context, request);
            case THROTTLING_QUOTA_EXCEEDED -> throttled.increment();
            case UNKNOWN_SUBSCRIPTION_ID -> unknownSubscriptions.increment();
            default -> {}
        }
        instance.pushEnded(error);
        return error;
    }

    private ErrorCode passOn(RequestContext context, PushTelemetryRequest request) {
        if (request.compressionType() != Compression.NONE.id() && !CODECS.contains(request.compressionType())) {
            return ErrorCode.UNSUPPORTED_COMPRESSION_TYPE;
        }
        if (request.metrics().remaining() > maxBytes) {
            return ErrorCode.TELEMETRY_TOO_LARGE;
        }
        if (!request.metrics().hasRemaining()) {
            return ErrorCode.NONE;
        }
        try {
            var labels = ClientIdentity.asLabels(request.clientInstanceId(), context, nodeId);
            var body = OtlpMetrics.labelled(unpack(request), labels);
            if (body.length > 0) {
                export.accept(body);
            }
            exported.increment();
            return ErrorCode.NONE;
        } catch (TooLargeException | OversizedRecordException e) {
            unreadable.increment();
            return ErrorCode.TELEMETRY_TOO_LARGE;
        } catch (IOException | CorruptRecordsException e) {
            LOG.debug("The metrics of client instance {} cannot be read", request.clientInstanceId(), e);
            unreadable.increment();
            return ErrorCode.INVALID_RECORD;
        }
    }

    private ByteBuffer unpack(PushTelemetryRequest request) throws IOException {
        try (var in = Compression.of(request.compressionType()).decompress(request.metrics())) {
            var bytes = in.readNBytes(maxBytes + 1);
            if (bytes.length > maxBytes) {
                throw new TooLargeException();
            }
            return ByteBuffer.wrap(bytes);
        }
    }

    /** After any change of the subscriptions, a client starts afresh, so that it can ask for its new one at once. */
    private ClientInstance instance(Uuid id, RequestContext context, long now) {
        var current = subscriptions();
        var known = instances.find(id, now);
        if (known != null && known.isFrom(current)) {
            return known;
        }
        var fresh = new ClientInstance(id, current, current.of(ClientIdentity.of(id, context), clock::nanoTime), now);
        instances.put(context.principal().text(), id, fresh);
        var connection = context.connection();
        connection.thread().execute(() -> connection.whenClosed(instances, () -> instances.forget(id)));
        return fresh;
    }

    @SuppressWarnings("ReferenceEquality") // An image keeps the parts that have not changed.
    private synchronized MetricsSubscriptions subscriptions() {
        var now = configs.get();
        if (now != parsedConfigs) {
            subscriptions = subscriptions.updated(now, LOG::warn);
            parsedConfigs = now;
        }
        return subscriptions;
    }

    /** This broker's metrics about client telemetry. */
    public void listMetrics(MetricSink sink) {
        sink.add(
                BEAN.attribute("instance-count", "Clients whose telemetry this broker follows."),
                () -> instances.count(clock.nanoTime()));
        count(sink, "throttle", "Telemetry requests that came too early.", throttled);
        count(sink, "unknown-subscription-request", "Pushes for an old subscription.", unknownSubscriptions);
        count(sink, "plugin-export", "Pushes that were accepted for the endpoint.", exported);
        count(sink, "plugin-error", "Pushes that could not be unpacked or read.", unreadable);
    }

    private static void count(MetricSink sink, String name, String help, LongAdder count) {
        sink.add(BEAN.total(name + "-count", help), count::sum);
        sink.add(BEAN.rate(name + "-rate", help).onlyInJmx(), count::sum);
    }
}
