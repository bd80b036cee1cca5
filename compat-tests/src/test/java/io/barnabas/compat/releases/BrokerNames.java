package io.barnabas.compat.releases;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.barnabas.compat.cluster.ChildBroker;
import io.barnabas.compat.cluster.Product;
import io.barnabas.compat.programs.Waiting;
import io.barnabas.harness.FreePorts;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;

import static java.nio.charset.StandardCharsets.UTF_8;

/** Runs a broker of a build with some clients, and finds its config keys, routes, JSON fields and metrics. */
final class BrokerNames implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final String TOPIC = "orders";
    private static final List<String> GROUPS = List.of("classic", "consumer");

    /** A broker cannot list its routes. Those that a build does not have are left out of its names. */
    private static final List<String> ROUTES = List.of(
            "/",
            "/metrics",
            "/healthz",
            "/readyz",
            "/groups",
            "/groups?limit=1",
            "/groups/classic/rebalances",
            "/api/cluster",
            "/api/traffic",
            "/api/topics",
            "/api/topic?name=orders",
            "/api/records?topic=orders&limit=5&from=newest",
            "/api/records?topic=orders&limit=5&from=beginning",
            "/api/records?topic=orders&limit=5&from=time&at=0",
            "/api/records?topic=orders&limit=5&from=offset&at=0&partition=0",
            "/api/groups",
            "/api/group?id=classic",
            "/api/group?id=consumer",
            "/api/configs?type=topic&name=orders",
            "/api/configs?type=broker&name=1");

    /** Calls of the commands that have {@code --json}. */
    private static final List<String> JSON_COMMANDS = List.of(
            "topic list",
            "topic describe orders",
            "consume orders",
            "group list",
            "group describe classic",
            "config show topic orders");

    private static final Pattern LABEL = Pattern.compile("(\\w+)=\"(?:[^\"\\\\]|\\\\.)*+\"");
    private static final ObjectMapper JSON = new ObjectMapper();

    private final Build build;
    private final Path folder;
    private final int adminPort = FreePorts.take(1).get(0);
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final List<KafkaConsumer<String, String>> members = new ArrayList<>();
    private final ChildBroker broker;

    BrokerNames(Build build, Path folder) throws IOException {
        this.build = build;
        this.folder = folder;
        var settings = Map.of(
                "admin.listeners", "127.0.0.1:" + adminPort,
                "offsets.topic.num.partitions", "1",
                "transaction.state.log.num.partitions", "1");
        broker = new ChildBroker(Product.BARNABAS, folder, settings, List.of("-XX:TieredStopAtLevel=1"));
        broker.install(build.distribution());
    }

    /** Starts the broker, and gives it something of everything to report. */
    void start(boolean withTransactions) throws IOException, ExecutionException, InterruptedException {
        broker.start();
        var servers = broker.bootstrapServers();
        try (var admin = Admin.create(Map.of("bootstrap.servers", servers))) {
            admin.createTopics(List.of(new NewTopic(TOPIC, 1, (short) 1).configs(Map.of("retention.ms", "-1"))))
                    .all()
                    .get();
        }
        try (var producer = Contents.producer(servers, withTransactions ? Map.of("transactional.id", "a") : Map.of())) {
            if (withTransactions) {
                producer.initTransactions();
                producer.beginTransaction();
            }
            var record = new ProducerRecord<>(TOPIC, "key", "value");
            record.headers().add("header", "value".getBytes(UTF_8));
            producer.send(record).get();
            if (withTransactions) {
                producer.commitTransaction();
            }
        }
        for (var group : GROUPS) {
            var member = Contents.consumer(servers, Map.of("group.id", group, "group.protocol", group));
            members.add(member);
            member.subscribe(List.of(TOPIC));
            Waiting.until("group " + group + " reads", PATIENCE, () -> !member.poll(Duration.ofMillis(100))
                    .isEmpty());
            member.commitSync();
        }
    }

    Set<String> find() throws IOException, ExecutionException, InterruptedException {
        var names = new TreeSet<String>();
        findConfigKeys(names);
        for (var route : ROUTES) {
            var response = get(route);
            if (response.statusCode() == 200) {
                names.add("route " + route);
                if (route.startsWith("/api/")) {
                    JsonNames.add("json " + route.split("\\?", 0)[0] + " ", JSON.readTree(response.body()), names);
                }
            }
        }
        for (var command : JSON_COMMANDS) {
            var line = "barnabas " + command + " --json --server " + broker.bootstrapServers();
            var outcome = build.run(folder, List.of(line.split(" ")));
            if (outcome.status() == 0) {
                JsonNames.add("json barnabas " + command + " ", JSON.readTree(outcome.out()), names);
            }
        }
        addMetrics(get("/metrics").body(), names);
        return names;
    }

    static void addMetrics(String page, Set<String> names) {
        page.lines()
                .filter(line -> !line.startsWith("#"))
                .forEach(line -> names.add("metric " + withNamesOfLabels(line)));
    }

    private void findConfigKeys(Set<String> names) throws ExecutionException, InterruptedException {
        var resources = List.of(
                new ConfigResource(ConfigResource.Type.BROKER, "1"),
                new ConfigResource(ConfigResource.Type.TOPIC, TOPIC),
                new ConfigResource(ConfigResource.Type.GROUP, GROUPS.get(0)));
        try (var admin = Admin.create(Map.of("bootstrap.servers", broker.bootstrapServers()))) {
            admin.describeConfigs(resources).all().get().forEach((resource, config) -> config.entries()
                    .forEach(entry -> names.add("key " + resource.type() + " " + entry.name())));
        }
    }

    private static String withNamesOfLabels(String sample) {
        var labels = LABEL.matcher(sample)
                .results()
                .map(label -> label.group(1))
                .sorted()
                .collect(Collectors.joining(","));
        return sample.split("[{ ]", 0)[0] + (labels.isEmpty() ? "" : "{" + labels + "}");
    }

    private HttpResponse<String> get(String route) throws IOException, InterruptedException {
        var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + adminPort + route))
                .timeout(PATIENCE)
                .build();
        return http.send(request, HttpResponse.BodyHandlers.ofString());
    }

    @Override
    public void close() {
        members.forEach(KafkaConsumer::close);
        broker.close();
    }
}
