package io.barnabas.broker;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.barnabas.broker.testing.AdminPages;
import io.barnabas.broker.testing.TestBroker;
import io.barnabas.broker.tier.TieredTopics;
import io.barnabas.harness.TestProcesses;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** Checks that a broker reports every metric that the files in config/monitoring and common Kafka dashboards use. */
@Tag("slow")
class MonitoringIT {
    private static final Path FILES = Path.of("..", "config", "monitoring");
    private static final Pattern NAME = Pattern.compile("\\b(?:kafka|barnabas|jvm|process)_[a-z0-9_]+");
    private static final Predicate<String> OF_TIERING = Pattern.compile(
                    "^barnabas_tier_|brokertopicmetrics_remote|^kafka_log_remote_")
            .asPredicate();

    /**
     * The metrics in public dashboards for the JMX exporter: those of Strimzi and kafka_exporter, and those of Grafana
     * and Confluent under the names of the exporter's example rules.
     */
    private static final List<String> OF_COMMON_DASHBOARDS = List.of(
            "jvm_classes_loaded",
            "jvm_gc_collection_seconds_count",
            "jvm_gc_collection_seconds_sum",
            "jvm_memory_bytes_committed",
            "jvm_memory_bytes_max",
            "jvm_memory_bytes_used",
            "jvm_memory_committed_bytes",
            "jvm_memory_max_bytes",
            "jvm_memory_used_bytes",
            "jvm_threads_current",
            "jvm_threads_daemon",
            "jvm_threads_peak",
            "kafka_broker_info{address,id}",
            "kafka_brokers",
            "kafka_cluster_partition_atminisr{topic,partition}",
            "kafka_cluster_partition_insyncreplicascount{topic,partition}",
            "kafka_cluster_partition_replicascount{topic,partition}",
            "kafka_cluster_partition_underminisr{topic,partition}",
            "kafka_cluster_partition_underreplicated{topic,partition}",
            "kafka_consumergroup_current_offset{consumergroup,topic,partition}",
            "kafka_consumergroup_lag{consumergroup,topic,partition}",
            "kafka_controller_controllerstats_uncleanleaderelections_total",
            "kafka_controller_kafkacontroller_activebrokercount",
            "kafka_controller_kafkacontroller_activecontrollercount",
            "kafka_controller_kafkacontroller_fencedbrokercount",
            "kafka_controller_kafkacontroller_globalpartitioncount",
            "kafka_controller_kafkacontroller_globaltopiccount",
            "kafka_controller_kafkacontroller_offlinepartitionscount",
            "kafka_controller_kafkacontroller_preferredreplicaimbalancecount",
            "kafka_coordinator_group_groupmetadatamanager_numgroups",
            "kafka_coordinator_group_groupmetadatamanager_numgroupscompletingrebalance",
            "kafka_coordinator_group_groupmetadatamanager_numgroupsdead",
            "kafka_coordinator_group_groupmetadatamanager_numgroupsempty",
            "kafka_coordinator_group_groupmetadatamanager_numgroupspreparingrebalance",
            "kafka_coordinator_group_groupmetadatamanager_numgroupsstable",
            "kafka_log_log_logendoffset{topic,partition}",
            "kafka_log_log_logstartoffset{topic,partition}",
            "kafka_log_log_numlogsegments{topic,partition}",
            "kafka_log_log_size{topic,partition}",
            "kafka_log_logmanager_offlinelogdirectorycount",
            "kafka_network_requestmetrics_errors_total{request,error}",
            "kafka_network_requestmetrics_requests_total{request,version}",
            "kafka_network_requestmetrics_totaltimems{request,quantile}",
            "kafka_network_requestmetrics_totaltimems_count{request}",
            "kafka_network_socketserver_networkprocessoravgidle_percent",
            "kafka_network_socketserver_networkprocessoravgidlepercent",
            "kafka_server_brokertopicmetrics_bytesin_total{topic}",
            "kafka_server_brokertopicmetrics_bytesout_total{topic}",
            "kafka_server_brokertopicmetrics_failedfetchrequests_total{topic}",
            "kafka_server_brokertopicmetrics_failedproducerequests_total{topic}",
            "kafka_server_brokertopicmetrics_messagesin_total{topic}",
            "kafka_server_brokertopicmetrics_replicationbytesin_total",
            "kafka_server_brokertopicmetrics_replicationbytesout_total",
            "kafka_server_brokertopicmetrics_totalfetchrequests_total{topic}",
            "kafka_server_brokertopicmetrics_totalproducerequests_total{topic}",
            "kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent",
            "kafka_server_kafkaserver_brokerstate",
            "kafka_server_raft_metrics_current_epoch",
            "kafka_server_raft_metrics_current_leader",
            "kafka_server_raft_metrics_current_state{state}",
            "kafka_server_raft_metrics_high_watermark",
            "kafka_server_raft_metrics_log_end_offset",
            "kafka_server_replicafetchermanager_maxlag{clientId}",
            "kafka_server_replicamanager_isrexpands_total",
            "kafka_server_replicamanager_isrshrinks_total",
            "kafka_server_replicamanager_leadercount",
            "kafka_server_replicamanager_partitioncount",
            "kafka_server_replicamanager_underminisrpartitioncount",
            "kafka_server_replicamanager_underreplicatedpartitions",
            "kafka_server_socket_server_metrics_connection_count",
            "kafka_server_transaction_coordinator_metrics_partition_load_time_avg",
            "kafka_server_transaction_coordinator_metrics_partition_load_time_max",
            "kafka_topic_partition_current_offset{topic,partition}",
            "kafka_topic_partition_in_sync_replica{topic,partition}",
            "kafka_topic_partition_leader_is_preferred{topic,partition}",
            "kafka_topic_partition_oldest_offset{topic,partition}",
            "kafka_topic_partition_replicas{topic,partition}",
            "kafka_topic_partition_under_replicated_partition{topic,partition}",
            "kafka_topic_partitions{topic}",
            "process_cpu_seconds_total",
            "process_max_fds",
            "process_open_fds",
            "process_start_time_seconds");

    @TempDir
    static Path logDir;

    private static String page;

    @BeforeAll
    static void work() throws Exception {
        var listeners = Map.of(
                "admin.listeners",
                AdminPages.ANY_PORT,
                "schema.registry.listeners",
                "http://127.0.0.1:0",
                "audit.log.enable",
                "true");
        try (var pages = new AdminPages();
                var broker = TestBroker.start(logDir, listeners)) {
            try (var producer =
                    new KafkaProducer<>(broker.clientSettings(), new StringSerializer(), new StringSerializer())) {
                producer.send(new ProducerRecord<>("t", "v")).get();
            }
            var settings = broker.clientSettings();
            settings.put("group.id", "g");
            settings.put("auto.offset.reset", "earliest");
            try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
                consumer.subscribe(List.of("t"));
                while (consumer.poll(Duration.ofMillis(100)).isEmpty()) {}
                consumer.commitSync();
            }
            // On a slow machine the lag may be missing from the first page, because the broker waits only briefly for
            // it.
            long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
            do {
                page = pages.get("/metrics").body();
            } while (!page.contains("\nkafka_consumergroup_lag{") && System.nanoTime() < deadlineNanos);
        }
    }

    @AfterAll
    static void forget() {
        page = null;
    }

    /**
     * The names of all metrics on the page, without labels and with the names of their labels, such as "a" and
     * "a{b,c}".
     */
    private static Set<String> reported() {
        var reported = new TreeSet<String>();
        page.lines().filter(line -> !line.startsWith("#")).forEach(line -> {
            var name = line.split("[{ ]", 2)[0];
            reported.add(name);
            var labels = Pattern.compile("(\\w+)=\"")
                    .matcher(line.substring(name.length()))
                    .results()
                    .map(label -> label.group(1))
                    .collect(Collectors.joining(","));
            reported.add(name + "{" + labels + "}");
        });
        return reported;
    }

    private static void assertReported(Set<String> names) {
        var missing = new TreeSet<>(names);
        missing.removeAll(reported());
        assertEquals(Set.of(), missing, page);
    }

    private static Set<String> namesIn(String file) throws Exception {
        var names = NAME.matcher(Files.readString(FILES.resolve(file)))
                .results()
                .map(name -> name.group())
                // Only a broker with a mirror has these. MirrorMetricsTest checks them.
                .filter(name -> !name.startsWith("barnabas_mirror_"))
                .collect(Collectors.toSet());
        assertTrue(names.size() > 10, file + " has only " + names);
        return names;
    }

    @Test
    void theDashboardShowsMetricsThatAreThere() throws Exception {
        assertReported(withoutTiering(namesIn("grafana-dashboard.json")));
    }

    private static Set<String> withoutTiering(Set<String> names) {
        return names.stream().filter(OF_TIERING.negate()).collect(Collectors.toSet());
    }

    @Test
    void onlyABrokerWithAStoreHasTheMetricsOfTiering(@TempDir Path home) throws Exception {
        assertEquals(List.of(), reported().stream().filter(OF_TIERING).toList());

        var settings = TieredTopics.brokerSettings(home.resolve("store"), "admin.listeners", AdminPages.ANY_PORT);
        try (var pages = new AdminPages();
                var broker = TestBroker.start(home.resolve("logs"), settings);
                var topics = new TieredTopics(broker.bootstrapServers())) {
            topics.create("t", TieredTopics.EAGER);
            topics.create("forgotten", Map.of());
            var names = Stream.concat(namesIn("alerts.yml").stream(), namesIn("grafana-dashboard.json").stream())
                    .filter(OF_TIERING)
                    .filter(name -> !name.contains("backup"))
                    .toList();
            Awaitility.await().atMost(Duration.ofSeconds(60)).untilAsserted(() -> {
                var text = pages.get("/metrics").body();
                assertTrue(text.contains("barnabas_tier_topics_without_backup{topic=\"forgotten\",} 1"), text);
                assertEquals(
                        List.of(),
                        names.stream()
                                .filter(name -> !text.contains("\n" + name))
                                .toList());
            });
        }
    }

    @Test
    void theAlertRulesWatchMetricsThatAreThere() throws Exception {
        var names = new TreeSet<>(withoutTiering(namesIn("alerts.yml")));
        // Only a listener with TLS has these. RenewalUnderLoadIT reads them.
        names.removeAll(Set.of("barnabas_tls_certificate_expiry_timestamp_seconds", "barnabas_tls_renewal_refused"));
        // Only a log that is stalled has this one. DoctorHealthIT reads it.
        names.remove("barnabas_log_stalled_seconds");
        assertReported(names);
    }

    @Test
    void dashboardsForTheJmxExporterFindTheirMetrics() {
        assertReported(new TreeSet<>(OF_COMMON_DASHBOARDS));
    }

    @Test
    void replicationHasOnlyItsTotalUnderKafkasName() {
        assertFalse(page.contains("replicationbytesin_total{") || page.contains("replicationbytesout_total{"), page);
        assertReported(
                Set.of("barnabas_replication_bytes_in_total{topic}", "barnabas_replication_bytes_out_total{topic}"));
    }

    @Test
    void oneKeyTurnsOffAllSeriesOfKafkaExporter() throws Exception {
        var settings = Map.of("admin.listeners", AdminPages.ANY_PORT, "admin.metrics.kafka.exporter.enable", "false");
        try (var pages = new AdminPages();
                var broker = TestBroker.start(logDir, settings);
                var admin = Admin.create(broker.clientSettings())) {
            assertEquals(
                    1,
                    admin.listConsumerGroupOffsets("g")
                            .partitionsToOffsetAndMetadata()
                            .get()
                            .size());
            Awaitility.await()
                    .atMost(Duration.ofSeconds(60))
                    .untilAsserted(() -> assertEquals(
                            List.of("kafka_consumergroup_lag_seconds"),
                            pages.get("/metrics")
                                    .body()
                                    .lines()
                                    .map(line -> line.split("[{ ]", 2)[0])
                                    .filter(name -> name.matches("kafka_(broker|topic|consumergroup).*"))
                                    .toList()));
        }
    }

    /** Runs Prometheus's tool for testing rules, if it is installed. */
    @Test
    void theAlertRulesFireWhenTheyShould() throws Exception {
        assumeTrue(
                Arrays.stream(System.getenv("PATH").split(File.pathSeparator))
                        .anyMatch(folder -> Files.isExecutable(Path.of(folder, "promtool"))),
                "promtool is not installed");
        var promtool = TestProcesses.run("promtool", "test", "rules", "src/test/resources/alerts-test.yml");
        assertEquals(0, promtool.code(), promtool.text());
    }
}
