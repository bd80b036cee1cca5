package io.barnabas.broker.registry.rest;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.barnabas.broker.job.CompletableFutures;
import io.barnabas.broker.registry.state.JsonFields;
import io.barnabas.broker.testing.RawClient;
import io.barnabas.broker.testing.TestBroker;
import io.barnabas.protocol.message.MetadataRequest;
import io.barnabas.protocol.message.MetadataResponse;
import io.barnabas.protocol.schema.SchemaTopic;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static io.barnabas.storage.testing.Wait.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

/** The routes on a real broker, whose second life knows only what {@code _schemas} holds. */
@Tag("slow")
class RegistryRestartIT {
    private static final Map<String, String> KEYS = Map.of("schema.registry.listeners", "http://127.0.0.1:0");
    private static final String SUBJECT = "/subjects/caf%C3%A9%2Fa+b";

    private final HttpClient http = HttpClient.newHttpClient();

    private CompletableFuture<HttpResponse<String>> send(TestBroker broker, String method, String path, Object body) {
        var request = HttpRequest.newBuilder(URI.create(broker.broker().schemaRegistryUrl() + path))
                .header("Content-Type", "application/octet-stream")
                .timeout(Duration.ofMinutes(1))
                .method(method, HttpRequest.BodyPublishers.ofString(body.toString()));
        return http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    private CompletableFuture<Integer> register(TestBroker broker, int variant) {
        var body = JsonFields.EMPTY.with("schema", "{\"type\":\"int\",\"variant\":" + variant + "}");
        return send(broker, "POST", SUBJECT + "/versions", body).thenApply(response -> {
            assertEquals(200, response.statusCode(), response.body());
            return JsonFields.parse(response.body()).integer("id");
        });
    }

    @Test
    void aClientThatAsksForTheTopicFirstDoesNotTakeItFromTheRegistry(@TempDir Path dir) throws Exception {
        var topics =
                Stream.of(SchemaTopic.NAME, "later").map(name -> new MetadataRequest.MetadataRequestTopic().name(name));
        var request = new MetadataRequest().allowAutoTopicCreation(true).topics(topics.toList());
        try (var broker = TestBroker.start(dir, KEYS);
                var client = new RawClient(broker.port())) {
            await("the later topic", () -> client.call(request, 12, MetadataResponse.class).topics().stream()
                    .anyMatch(topic -> topic.name().equals("later") && topic.errorCode() == 0));
            assertEquals(1, register(broker, 0).get());
        }
    }

    @Test
    void concurrentRegistrationsAndADeletedIdSurvive(@TempDir Path dir) throws Exception {
        String before;
        try (var broker = TestBroker.start(dir, KEYS)) {
            var ids = CompletableFutures.inOrder(IntStream.range(0, 20)
                            .mapToObj(i -> register(broker, i % 10))
                            .toList())
                    .get();
            assertEquals(ids.subList(0, 10), ids.subList(10, 20));
            assertEquals(10, Set.copyOf(ids).size());
            assertEquals(
                    "10",
                    send(broker, "DELETE", SUBJECT + "/versions/latest", "")
                            .get()
                            .body());
            assertEquals(
                    "10",
                    send(broker, "DELETE", SUBJECT + "/versions/10?permanent=true", "")
                            .get()
                            .body());
            assertEquals(204, send(broker, "DELETE", "/contexts/.c", "").get().statusCode());
            assertEquals(
                    "[\"café/a+b\"]",
                    send(broker, "GET", "/subjects/", "").get().body());
            before = send(broker, "GET", "/schemas", "").get().body();
        }
        try (var broker = TestBroker.start(dir, KEYS)) {
            assertEquals(before, send(broker, "GET", "/schemas", "").get().body());
            assertEquals(404, send(broker, "GET", "/schemas/ids/10", "").get().statusCode());
            assertEquals(11, register(broker, 10).get());
        }
    }

    @Test
    void theIdsOfAFolderThatVanishedAfterACleanStopAreNotUsedAgain(@TempDir Path dir, @TempDir Path elsewhere)
            throws Exception {
        try (var broker = TestBroker.start(dir, KEYS)) {
            assertEquals(1, register(broker, 1).get());
        }
        try (var found = Files.find(dir, 3, (path, attributes) -> path.endsWith("_schemas-0"))) {
            Files.move(found.toList().get(0), elsewhere.resolve("lost"));
        }
        try (var broker = TestBroker.start(dir, KEYS)) {
            assertEquals(10_001, register(broker, 2).get());
        }
    }
}
