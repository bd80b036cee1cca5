package io.barnabas.broker.registry.store;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

import io.barnabas.broker.job.CompletableFutures;
import io.barnabas.broker.testing.ClusterPlan;
import io.barnabas.broker.testing.RawClient;
import io.barnabas.broker.testing.TestBroker;
import io.barnabas.broker.testing.TestCluster;
import io.barnabas.protocol.message.CreateTopicsRequest;
import io.barnabas.protocol.message.CreateTopicsResponse;
import io.barnabas.protocol.message.SchemaTopicRequest;
import io.barnabas.protocol.message.SchemaTopicResponse;
import io.barnabas.protocol.move.EnumCodes;
import io.barnabas.protocol.schema.SchemaTopic;
import io.barnabas.protocol.schema.SchemaTopicAction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static io.barnabas.storage.testing.Wait.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** What the simulation replaces: sockets, threads and JRaft. Node 1 leads {@code _schemas}, and has no registry. */
@Tag("long")
@Tag("suite-schemas")
@Timeout(180)
class RegistryClusterIT {
    private static final int CLIENTS = 200;
    private static final Pattern ID = Pattern.compile("\"id\":(\\d+)");

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @Test
    void twoRegistriesShareTheLogOfAThirdBroker(@TempDir Path home) throws Exception {
        var plan = new ClusterPlan(home)
                .combined(1, 2, 3)
                .set("schema.registry.listeners", "http://127.0.0.1:0")
                .setOn(1, Map.of("schema.registry.listeners", ""));
        try (var nodes = new TestCluster(plan)) {
            nodes.startAll();
            var urls = List.of(
                    nodes.node(2).broker().schemaRegistryUrl(),
                    nodes.node(3).broker().schemaRegistryUrl());
            createTopicOn(nodes.node(1));

            int large = registerAndRead(urls.get(0), urls.get(1), "large", "€".repeat(900_000))
                    .join();
            var ids = CompletableFutures.inOrder(IntStream.range(0, CLIENTS)
                            .mapToObj(i ->
                                    registerAndRead(urls.get(i % 2), urls.get(1 - i % 2), "s" + i, "doc " + i + "."))
                            .toList())
                    .join();
            assertEquals(
                    IntStream.rangeClosed(large + 1, large + CLIENTS).boxed().toList(),
                    ids.stream().sorted().toList());

            nodes.stop(1);
            for (var url : urls) {
                assertTrue(send(to(url + "/schemas/ids/" + ids.get(0))).join().contains("doc 0."));
            }
        }
    }

    private static void createTopicOn(TestBroker first) throws Exception {
        var topic = new CreateTopicsRequest.CreatableTopic()
                .name(SchemaTopic.NAME)
                .numPartitions(-1)
                .replicationFactor((short) -1);
        topic.assignments().add(new CreateTopicsRequest.CreatableReplicaAssignment().brokerIds(List.of(1)));
        topic.configs()
                .add(new CreateTopicsRequest.CreatableTopicConfig()
                        .name("cleanup.policy")
                        .value("compact"));
        var takeOver = new SchemaTopicRequest().action(EnumCodes.encode(SchemaTopicAction.TAKE_OVER));
        try (var client = new RawClient(first.port())) {
            client.call(
                    new CreateTopicsRequest().timeoutMs(60_000).topics(List.of(topic)), 7, CreateTopicsResponse.class);
            await("the take-over", () -> client.call(takeOver, 0, SchemaTopicResponse.class)
                    .ours());
        }
    }

    private CompletableFuture<Integer> registerAndRead(String writer, String reader, String subject, String doc) {
        var schema = "{'type':'record','name':'R','doc':'" + doc + "','fields':[]}";
        var path = "/subjects/" + subject + "/versions";
        var body = HttpRequest.BodyPublishers.ofString("{\"schema\":\"" + schema.replace("'", "\\\"") + "\"}");
        return send(to(writer + path).header("Content-Type", "application/json").POST(body))
                .thenCompose(registered -> send(to(reader + path + "/latest")).thenApply(latest -> {
                    assertTrue(latest.contains(doc), subject);
                    assertEquals(idIn(registered), idIn(latest));
                    return idIn(latest);
                }));
    }

    private static int idIn(String json) {
        return Integer.parseInt(
                ID.matcher(json).results().findFirst().orElseThrow().group(1));
    }

    private static HttpRequest.Builder to(String url) {
        return HttpRequest.newBuilder(URI.create(url));
    }

    private CompletableFuture<String> send(HttpRequest.Builder request) {
        return http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString())
                .thenApply(response -> {
                    assertEquals(200, response.statusCode(), response.body());
                    return response.body();
                });
    }
}
