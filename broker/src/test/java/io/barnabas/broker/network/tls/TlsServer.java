package io.barnabas.broker.network.tls;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Supplier;

import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.network.ConnectionLimits;
import io.barnabas.broker.network.IoThreads;
import io.barnabas.broker.network.ListenerGuards;
import io.barnabas.broker.network.NetworkServer;
import io.barnabas.broker.network.NetworkSettings;
import io.barnabas.broker.quota.QuotaManager;
import io.barnabas.broker.request.Access;
import io.barnabas.broker.request.Authorizer;
import io.barnabas.broker.request.Cost;
import io.barnabas.broker.request.Declaration;
import io.barnabas.broker.request.FailureLog;
import io.barnabas.broker.request.Handler;
import io.barnabas.broker.request.HandlerRegistry;
import io.barnabas.broker.request.Ordering;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.broker.security.sasl.SaslListeners;
import io.barnabas.broker.telemetry.Telemetry;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.MetadataResponse;
import io.barnabas.protocol.wire.ApiMessage;
import io.barnabas.storage.runtime.Clock;
import io.netty.buffer.ByteBufAllocatorMetricProvider;

/**
 * A node's network layer with the listener SSL, without a broker behind it. A Metadata response has the client's
 * principal as its cluster id. The test answers Fetch requests.
 */
final class TlsServer implements AutoCloseable {
    final NodeTls tls;
    final IoThreads threads = new IoThreads("io", 1);
    final int port;
    volatile Supplier<CompletionStage<? extends ApiMessage>> fetches;

    private final BrokerConfig config;
    private final NetworkServer server;

    /** The two implementations of TLS. */
    enum Engine {
        BORING_SSL(Map.of()),
        JDK(Map.of("ssl.provider", "SunJSSE"));

        final Map<String, String> settings;

        Engine(Map<String, String> settings) {
            this.settings = settings;
        }
    }

    @SafeVarargs
    TlsServer(Map<String, String>... settings) throws IOException {
        var all = new HashMap<String, String>();
        for (var some : settings) {
            all.putAll(some);
        }
        config = config(all);
        var telemetry = new Telemetry();
        tls = NodeTls.start(config, telemetry, System::currentTimeMillis);
        server = new NetworkServer(
                threads,
                NetworkSettings.DEFAULTS,
                new ConnectionLimits(Integer.MAX_VALUE, System::nanoTime),
                new ListenerGuards(tls, SaslListeners.of(config, telemetry, Clock.SYSTEM), QuotaManager.NONE));
        port = server.listen("SSL", "127.0.0.1", 0);
        List<Handler<?>> handlers = List.of(
                new Answer(
                        ApiKey.METADATA,
                        (context, request) -> CompletableFuture.completedFuture(new MetadataResponse()
                                .clusterId(context.principal().text()))),
                new Answer(ApiKey.FETCH, (context, request) -> fetches.get()));
        server.serve(new HandlerRegistry(handlers, Authorizer.ALLOW_ALL), new FailureLog(), telemetry);
    }

    /** A node whose listener SSL is for clients, unless {@code inter.broker.listener.name} names it. */
    static BrokerConfig config(Map<String, String> settings) {
        var all = new HashMap<>(Map.of(
                "process.roles", "broker,controller",
                "node.id", "1",
                "controller.quorum.voters", "1@localhost:0",
                "controller.listener.names", "CONTROLLER",
                "listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SSL:SSL",
                "listeners", "PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0,SSL://127.0.0.1:0"));
        all.putAll(settings);
        return BrokerConfig.of(all);
    }

    /** The answer to a request for these dynamic configs, which is only to be validated. */
    Optional<String> refusalOf(Map<String, String> change) {
        return new RequestedRenewals(tls, List.of())
                .refusal(config.withDynamic(Map.of(), change), change.keySet(), true);
    }

    /** What the connections have taken from the system for their buffers. */
    long bufferBytes() {
        return ((ByteBufAllocatorMetricProvider) threads.buffers()).metric().usedDirectMemory();
    }

    @Override
    public void close() {
        server.close();
        threads.close();
        tls.close();
    }

    private record Answer(
            ApiKey api, BiFunction<RequestContext, ApiMessage, CompletionStage<? extends ApiMessage>> answer)
            implements Handler<ApiMessage> {
        @Override
        public Declaration declaration() {
            return new Declaration(Access.FOR_ALL, Cost.PER_BYTE, Ordering.ONE_AT_A_TIME);
        }

        @Override
        public CompletionStage<? extends ApiMessage> handle(RequestContext context, ApiMessage request) {
            return answer.apply(context, request);
        }
    }
}
