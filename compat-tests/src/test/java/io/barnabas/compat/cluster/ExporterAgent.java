package io.barnabas.compat.cluster;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;

import io.barnabas.harness.FreePorts;

/** The Prometheus JMX exporter in the JVM of one broker, with rules that were written for Kafka. */
public final class ExporterAgent {
    /** The build copies it there. */
    private static final Path JAR = Path.of("target/agents/jmx_prometheus_javaagent.jar");

    private static final Path RULES = Path.of("src/test/resources/monitoring/exporter-rules.yml");

    private final String address = "127.0.0.1:" + FreePorts.take(1).get(0);
    private final HttpClient http = HttpClient.newHttpClient();

    /** Runs the agent in this broker from its next start on. */
    public void addTo(ChildBroker broker) {
        broker.addJvmOption("-javaagent:" + JAR.toAbsolutePath() + "=" + address + ":" + RULES.toAbsolutePath());
    }

    public String address() {
        return address;
    }

    /** Scrapes the agent, and returns the number of Kafka's series. Fails if there is none. */
    public long scrape() throws IOException, InterruptedException {
        var request = HttpRequest.newBuilder(URI.create("http://" + address + "/metrics"))
                .timeout(Duration.ofMinutes(2))
                .build();
        var page = http.send(request, HttpResponse.BodyHandlers.ofString()).body();
        long series = page.lines().filter(line -> line.startsWith("kafka_")).count();
        if (series == 0) {
            throw new IOException("The agent has none of Kafka's series: " + page);
        }
        return series;
    }
}
