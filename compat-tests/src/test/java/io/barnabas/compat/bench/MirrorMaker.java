package io.barnabas.compat.bench;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.barnabas.compat.programs.ChildProcess;
import io.barnabas.compat.transactions.ConnectProgram;
import io.barnabas.harness.FreePorts;

/**
 * MirrorMaker 2, tuned for throughput. It runs as a connector in a worker of Kafka Connect, because there a warm JVM
 * can be told to copy the same topic again.
 */
final class MirrorMaker implements Copier {
    private static final String BYTES = "org.apache.kafka.connect.converters.ByteArrayConverter";
    private static final String ONE_MIB = Integer.toString(1 << 20);

    /** The heap and collector options that Kafka Connect's start script sets. */
    private static final List<String> JVM_OPTIONS = List.of(
            "-Xms256M",
            "-Xmx2G",
            "-XX:+UseG1GC",
            "-XX:MaxGCPauseMillis=20",
            "-XX:InitiatingHeapOccupancyPercent=35",
            Contender.STEADY_JIT);

    private static final Map<String, String> TUNING = Map.of(
            "tasks.max", Integer.toString(SourceBacklog.PARTITIONS),
            "source.consumer.max.poll.records", "2000",
            "source.consumer.receive.buffer.bytes", ONE_MIB,
            "producer.override.batch.size", Integer.toString(256 << 10),
            "producer.override.linger.ms", "20",
            "producer.override.send.buffer.bytes", ONE_MIB,
            // Connect's default is one request at a time. Idempotence keeps the order with more.
            "producer.override.max.in.flight.requests.per.connection", "5",
            "producer.override.enable.idempotence", "true",
            // A real migration needs these to translate the offsets of groups. Here MirrorMaker is spared the work.
            "emit.offset-syncs.enabled", "false",
            "sync.topic.acls.enabled", "false");

    private final Contender source;
    private final Contender target;
    private final String address = "http://127.0.0.1:" + FreePorts.take(1).get(0);
    private final HttpClient http = HttpClient.newHttpClient();
    private final ChildProcess worker;
    private int copies;

    MirrorMaker(Contender source, Contender target, Path folder) throws IOException {
        this.source = source;
        this.target = target;
        var settings = Map.of(
                "bootstrap.servers",
                target.bootstrapServers(),
                "listeners",
                address,
                "key.converter",
                BYTES,
                "value.converter",
                BYTES,
                "offset.storage.file.filename",
                folder.resolve("offsets").toString(),
                "plugin.discovery",
                "service_load");
        worker = ConnectProgram.STANDALONE.start(Files.createDirectories(folder), "worker", settings, JVM_OPTIONS);
    }

    @Override
    public Contender target() {
        return target;
    }

    @Override
    public Cpu cpu() {
        return target.cpu().and(new Cpu(List.of(worker.pid())));
    }

    @Override
    public Future<?> begin(String topic, String compression) throws Exception {
        Failover.await("the worker of MirrorMaker", this::isReady);
        var settings = new HashMap<>(TUNING);
        settings.putAll(Map.of(
                "connector.class",
                "org.apache.kafka.connect.mirror.MirrorSourceConnector",
                "source.cluster.alias",
                "source",
                "source.cluster.bootstrap.servers",
                source.bootstrapServers(),
                "target.cluster.bootstrap.servers",
                target.bootstrapServers(),
                "replication.policy.class",
                "org.apache.kafka.connect.mirror.IdentityReplicationPolicy",
                "replication.factor",
                "1",
                "topics",
                topic,
                "producer.override.compression.type",
                compression));
        copies++;
        return send(request(connector() + "/config")
                .header("Content-Type", "application/json")
                .PUT(BodyPublishers.ofString(new ObjectMapper().writeValueAsString(settings))));
    }

    @Override
    public void discard(String topic) throws Exception {
        send(request(connector()).DELETE()).get();
        Growth.deleteTopic(topic, target);
    }

    /** Each copy has another name, or it would continue at the offsets of the last. */
    private String connector() {
        return "/connectors/copy-" + copies;
    }

    private boolean isReady() {
        if (!worker.isAlive()) {
            throw new IllegalStateException("The worker of MirrorMaker has ended.");
        }
        return send(request("/health"))
                .handle((done, failure) -> failure == null)
                .join();
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create(address + path));
    }

    private CompletableFuture<Void> send(HttpRequest.Builder request) {
        return http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString())
                .thenAccept(response -> {
                    if (response.statusCode() / 100 != 2) {
                        throw new IllegalStateException(response + ": " + response.body());
                    }
                });
    }

    @Override
    public void close() {
        worker.close();
    }
}
