package io.barnabas.compat.logins;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;

import io.barnabas.broker.testing.RawClient;
import io.barnabas.broker.testing.TestBroker;
import io.barnabas.compat.plugins.SamplePlugins;
import io.barnabas.compat.plugins.sample.ClientIdAuthorizer;
import io.barnabas.compat.plugins.sample.TeamBuilder;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.SchemaRegistryCallRequest;
import io.barnabas.protocol.message.SchemaRegistryCallResponse;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

/** The schema registry asks the same plugins as a Kafka listener. */
@Tag("slow")
class RegistryPluginsIT {
    private final HttpClient http = HttpClient.newHttpClient();

    @TempDir
    Path folder;

    private TestBroker start(Map<String, String> plugins) throws Exception {
        var settings = new HashMap<>(plugins);
        settings.putAll(Map.of(
                "listeners", "PLAINTEXT://127.0.0.1:0,USERS://127.0.0.1:0,CONTROLLER://127.0.0.1:0",
                "listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,USERS:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT",
                "sasl.enabled.mechanisms", "PLAIN",
                "listener.name.users.plain.sasl.jaas.config",
                        "org.apache.kafka.common.security.plain.PlainLoginModule required user_ann=s user_bob=s user_unbuildable=s;",
                "schema.registry.listeners", "http://127.0.0.1:0"));
        return TestBroker.start(folder, SamplePlugins.with(settings));
    }

    private int register(TestBroker broker, String user, String subject) throws Exception {
        var request = HttpRequest.newBuilder(
                        URI.create(broker.broker().schemaRegistryUrl() + "/subjects/" + subject + "/versions"))
                .header("Authorization", "Basic " + Base64.getEncoder().encodeToString((user + ":s").getBytes(UTF_8)))
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString("{\"schema\":\"\\\"int\\\"\"}"));
        return http.send(request.build(), HttpResponse.BodyHandlers.discarding())
                .statusCode();
    }

    @Test
    void anAuthorizerPluginDecides() throws Exception {
        try (var broker = start(Map.of(
                "authorizer.class.name", ClientIdAuthorizer.class.getName(), "sample.confined", "schema-registry"))) {
            assertEquals(200, register(broker, "ann", "public-news-value"));
            assertEquals(403, register(broker, "ann", "salaries-value"));
            assertEquals(503, register(broker, "ann", "bug-value"));
        }
    }

    @Test
    void itAlsoDecidesCallsOverKafka() throws Exception {
        try (var broker = start(Map.of(
                        "authorizer.class.name", ClientIdAuthorizer.class.getName(), "sample.confined", "confined"));
                var client = new RawClient(broker.port())) {
            assertEquals(200, register(broker, "ann", "salaries-value"));
            assertEquals(403, call(client, "GET", "/schemas/ids/1").status());
            assertEquals(403, call(client, "DELETE", "/subjects/salaries-value").status());
            assertEquals(403, call(client, "DELETE", "/config").status());
            assertEquals(
                    503, call(client, "GET", "/subjects/bug-value/versions").status());

            assertEquals(200, register(broker, "ann", "public-news-value"));
            assertEquals(200, call(client, "GET", "/schemas/ids/1").status());
            assertEquals(
                    "[\"public-news-value\"]",
                    new String(call(client, "GET", "/subjects").body(), UTF_8));
            assertEquals(
                    200, call(client, "DELETE", "/subjects/public-news-value").status());
        }
    }

    private static SchemaRegistryCallResponse call(RawClient client, String method, String target) throws Exception {
        var request = new SchemaRegistryCallRequest().method(method).target(target);
        client.sendFrame(RawClient.frame(request, 0, 1, "confined"));
        return client.receive(ApiKey.SCHEMA_REGISTRY_CALL, 0, 1, SchemaRegistryCallResponse.class);
    }

    @Test
    void aclsSeeThePrincipalOfTheBuilder() throws Exception {
        try (var broker = start(
                Map.of(
                        "principal.builder.class", TeamBuilder.class.getName(),
                        "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                        "super.users",
                                "Team:PLAINTEXT/127.0.0.1;Team:CONTROLLER/127.0.0.1;Team:USERS/PlainSaslServer/ann;User:bob"))) {
            assertEquals(200, register(broker, "ann", "a"));
            assertEquals(403, register(broker, "bob", "a"));
            assertEquals(401, register(broker, "eve", "a"));
            assertEquals(503, register(broker, "unbuildable", "a"));
        }
    }
}
