package io.barnabas.compat.age;

import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;

import io.barnabas.compat.cluster.Product;
import io.barnabas.compat.faults.Resource;
import io.barnabas.compat.faults.Usage;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** Measures the process that lives through the run. It does so only every few days, because it collects its garbage. */
final class ProcessMeter implements Activity {
    private static final int PERIOD_DAYS = 7;
    private static final String SUBJECT = "node 1";

    private final AgingCluster cluster;
    private final Path samples;
    private final HttpClient http = HttpClient.newHttpClient();

    ProcessMeter(AgingCluster cluster, Path samples) {
        this.cluster = cluster;
        this.samples = samples;
    }

    @Override
    public void live(int day) throws Exception {
        if (day % PERIOD_DAYS != PERIOD_DAYS - 1 || day >= cluster.time().days()) {
            return;
        }
        var node = cluster.survivor();
        var usage = Usage.of(node.pid(), node.dataDirs(), samples.getParent());
        var mappings = Files.readAllLines(Path.of("/proc", Long.toString(node.pid()), "maps"));
        var series = node.product() == Product.APACHE_KAFKA ? List.<String>of() : series();
        var measured = new TreeMap<Figure, Long>();
        measured.put(new Figure(SUBJECT, Figure.Unit.HEAP_BYTES), usage.values().get(Resource.HEAP));
        measured.put(
                new Figure(SUBJECT, Figure.Unit.DESCRIPTORS), usage.values().get(Resource.DESCRIPTORS));
        measured.put(
                new Figure(SUBJECT + ", not of logs", Figure.Unit.DESCRIPTORS),
                usage.values().get(Resource.NOT_OF_LOGS));
        measured.put(new Figure(SUBJECT, Figure.Unit.THREADS), usage.values().get(Resource.THREADS));
        measured.put(new Figure(SUBJECT, Figure.Unit.MAPPINGS), (long) mappings.size());
        if (!series.isEmpty()) {
            measured.put(new Figure(SUBJECT, Figure.Unit.SERIES), (long) series.size());
        }
        Samples.append(samples, day, measured);
        Files.writeString(
                samples.resolveSibling("quarter-" + cluster.time().quarterOf(day) + ".txt"),
                usage.details() + "\nMappings:\n" + String.join("\n", mappings) + "\n\nSeries:\n"
                        + String.join("\n", series) + "\n");
    }

    private List<String> series() throws Exception {
        var request = HttpRequest.newBuilder(cluster.metrics())
                .timeout(AgingCluster.PATIENCE)
                .build();
        var response = http.send(request, HttpResponse.BodyHandlers.ofString());
        assertEquals(200, response.statusCode(), response.body());
        return response.body().lines().filter(line -> !line.startsWith("#")).toList();
    }
}
