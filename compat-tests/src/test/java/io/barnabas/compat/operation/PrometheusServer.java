package io.barnabas.compat.operation;

import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.barnabas.harness.FreePorts;
import io.barnabas.harness.TestProcesses;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** A Prometheus that scrapes some targets and evaluates alerts. */
final class PrometheusServer implements AutoCloseable {
    private static final String PROGRAM = "prometheus";

    private final String address = "127.0.0.1:" + FreePorts.take(1).get(0);
    private final HttpClient http = HttpClient.newHttpClient();
    private final Process process;

    PrometheusServer(Path home, List<String> targets, Path alerts) throws IOException {
        var config = Files.writeString(Files.createDirectories(home).resolve("prometheus.yml"), """
                global: {scrape_interval: 5s, evaluation_interval: 1s}
                rule_files: ['%s']
                scrape_configs: [{job_name: kafka, static_configs: [{targets: ['%s']}]}]
                """.formatted(
                        alerts.toAbsolutePath(), String.join("', '", targets)));
        process = TestProcesses.start(new ProcessBuilder(
                        PROGRAM,
                        "--config.file=" + config,
                        "--storage.tsdb.path=" + home.resolve("data"),
                        "--web.listen-address=" + address)
                .redirectErrorStream(true)
                .redirectOutput(home.resolve("output.log").toFile()));
    }

    static boolean isInstalled() {
        return Stream.of(System.getenv("PATH").split(File.pathSeparator))
                .anyMatch(folder -> Files.isExecutable(Path.of(folder, PROGRAM)));
    }

    /** The series that an expression has now. */
    JsonNode query(String expression) throws IOException, InterruptedException {
        var uri = URI.create(
                "http://" + address + "/api/v1/query?query=" + URLEncoder.encode(expression, StandardCharsets.UTF_8));
        var response = http.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
        assertEquals(200, response.statusCode(), response.body());
        return new ObjectMapper().readTree(response.body()).at("/data/result");
    }

    Set<String> firingAlerts() throws IOException, InterruptedException {
        return Set.copyOf(query("ALERTS{alertstate='firing'}").findValuesAsText("alertname"));
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
