package io.barnabas.compat.schemas;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;

import io.barnabas.compat.cluster.ChildCluster;
import io.barnabas.compat.cluster.Extras;
import io.barnabas.compat.cluster.Product;
import io.barnabas.compat.cluster.Role;
import io.barnabas.compat.releases.Build;
import io.barnabas.harness.FreePorts;
import io.barnabas.storage.testing.Wait;
import org.apache.kafka.clients.admin.Admin;

/** Brokers with the built-in registry. They run from the distribution, which has the libraries for schemas. */
public record RegistryNodes(ChildCluster cluster, List<String> urls) implements AutoCloseable {
    public static RegistryNodes start(Path home, int count, Extras extras, Map<String, String> settings)
            throws IOException {
        var nodes = extras.prepare(Product.BARNABAS, home, Collections.nCopies(count, Role.BOTH), null, settings);
        var urls = FreePorts.take(count).stream()
                .map(port -> "http://127.0.0.1:" + port)
                .toList();
        for (int i = 0; i < count; i++) {
            nodes.get(i).install(Build.in(Build.SOURCES).distribution());
            nodes.get(i).configure(Map.of("schema.registry.listeners", urls.get(i)));
        }
        var started = new RegistryNodes(ChildCluster.started(nodes), urls);
        try {
            started.awaitRegistries();
        } catch (AssertionError e) {
            started.close();
            throw e;
        }
        return started;
    }

    /** Waits until each registry gives an answer that needs the current state, or asks for a login. */
    void awaitRegistries() {
        var http = HttpClient.newHttpClient();
        for (var url : urls) {
            var request = HttpRequest.newBuilder(URI.create(url + "/subjects"))
                    .timeout(Duration.ofSeconds(30))
                    .build();
            Wait.until(url + " answers", Duration.ofMinutes(2), () -> {
                try {
                    return http.send(request, HttpResponse.BodyHandlers.discarding())
                                    .statusCode()
                            < 500;
                } catch (IOException notListening) {
                    return false;
                }
            });
        }
    }

    Admin admin() {
        return Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()));
    }

    @Override
    public void close() {
        cluster.close();
    }
}
