package io.barnabas.compat.releases;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicReference;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.barnabas.compat.cluster.ChildBroker;
import io.barnabas.compat.mirror.Side;
import io.barnabas.harness.FreePorts;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** Calls the built-in schema registry of a broker over HTTP, as the clients of any release do. */
final class RegistryCalls {
    private static final String LISTENERS = "schema.registry.listeners";
    private static final ObjectMapper JSON = new ObjectMapper();

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final String url;

    RegistryCalls(ChildBroker broker) throws IOException {
        var config = new Properties();
        try (var file = Files.newBufferedReader(broker.configFile())) {
            config.load(file);
        }
        url = config.getProperty(LISTENERS);
    }

    static void turnOn(ChildBroker node) throws IOException {
        node.configure(Map.of(
                LISTENERS, "http://127.0.0.1:" + FreePorts.take(1).get(0), "schema.registry.allow.anonymous", "true"));
    }

    String url() {
        return url;
    }

    JsonNode get(String route) throws IOException, InterruptedException {
        return succeed("GET", route, Map.of());
    }

    JsonNode succeed(String method, String route, Map<String, ?> body) throws IOException, InterruptedException {
        var answer = call(method, route, body);
        assertEquals(2, answer.statusCode() / 100, method + " " + route + ": " + answer.body());
        return JSON.readTree(answer.body());
    }

    /** Repeats the call while the registry starts, or {@code _schemas} has no leader. */
    HttpResponse<String> call(String method, String route, Map<String, ?> body)
            throws IOException, InterruptedException {
        var request = HttpRequest.newBuilder(URI.create(url + route))
                .timeout(Side.PATIENCE)
                .method(
                        method,
                        body.isEmpty()
                                ? HttpRequest.BodyPublishers.noBody()
                                : HttpRequest.BodyPublishers.ofString(JSON.writeValueAsString(body)))
                .build();
        var answer = new AtomicReference<HttpResponse<String>>();
        Side.await("the registry answers " + method + " " + route, () -> {
            answer.set(http.send(request, HttpResponse.BodyHandlers.ofString()));
            return answer.get().statusCode() < 500;
        });
        return answer.get();
    }
}
