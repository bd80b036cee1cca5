package io.barnabas.containers;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import com.sun.net.httpserver.HttpServer;

import static java.nio.charset.StandardCharsets.UTF_8;

/** Just enough of an API server for Helm to look up an installed StatefulSet. It checks nothing. */
final class MockKubernetes implements AutoCloseable {
    private static final String DISCOVERY = """
            /version: {major: "1", minor: "33", gitVersion: v1.33.0}
            /api: {versions: [v1]}
            /apis:
              groups:
                - {name: apps, versions: [{groupVersion: apps/v1, version: v1}]}
                - {name: policy, versions: [{groupVersion: policy/v1, version: v1}]}
            /api/v1:
              resources:
                - {name: pods, kind: Pod, namespaced: true}
                - {name: services, kind: Service, namespaced: true}
                - {name: configmaps, kind: ConfigMap, namespaced: true}
            /apis/apps/v1:
              resources: [{name: statefulsets, kind: StatefulSet, namespaced: true}]
            /apis/policy/v1:
              resources: [{name: poddisruptionbudgets, kind: PodDisruptionBudget, namespaced: true}]
            """;

    private final HttpServer server;
    private final Path config;

    MockKubernetes(JsonNode statefulSet, Path dir) throws IOException {
        var discovery = new YAMLMapper().readTree(DISCOVERY);
        var list =
                new YAMLMapper().createObjectNode().put("apiVersion", "apps/v1").put("kind", "StatefulSetList");
        list.putArray("items").add(statefulSet);
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        config = Files.writeString(
                dir.resolve("config"), """
                clusters: [{name: mock, cluster: {server: "http://127.0.0.1:%s"}}]
                contexts: [{name: mock, context: {cluster: mock}}]
                current-context: mock
                """.formatted(server.getAddress().getPort()));
        server.createContext("/", exchange -> {
            try (exchange) {
                var path = exchange.getRequestURI().getPath();
                var body = path.endsWith("/shop/statefulsets") ? list : discovery.path(path);
                exchange.getResponseHeaders().set("Content-Type", "application/json");
                exchange.sendResponseHeaders(body.isMissingNode() ? 404 : 200, 0);
                exchange.getResponseBody().write(body.toString().getBytes(UTF_8));
            }
        });
        server.start();
    }

    /** Renders the chart as {@code helm upgrade} would. */
    Ended upgrade(String values) throws IOException {
        return Chart.template(
                "--kubeconfig=" + config,
                "--dry-run=server",
                "--is-upgrade",
                "--disable-openapi-validation",
                "--set=" + values);
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
