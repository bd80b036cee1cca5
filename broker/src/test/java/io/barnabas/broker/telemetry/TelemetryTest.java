package io.barnabas.broker.telemetry;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

import io.barnabas.broker.admin.AdminEndpoint;
import io.barnabas.broker.http.HttpReply;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.ProduceResponse;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class TelemetryTest {
    private static final CheckResult FINE = CheckResult.pass("fine");

    private final Telemetry telemetry = new Telemetry();
    private final HttpClient http = HttpClient.newHttpClient();

    @Test
    void labelsAreInTheSameOrderAtEachStart() {
        for (var second : List.of("b", "c", "d", "e", "f", "g", "h")) {
            telemetry.gauge("g", "A gauge", () -> 1, "a", "1", second, "2");
        }
        assertEquals(
                List.of("a"),
                telemetry.gauges().keySet().stream()
                        .map(series -> series.labels().keySet().iterator().next())
                        .distinct()
                        .toList());
    }

    @Test
    void kafkasNamesAppearOnTheMetricsPage() throws Exception {
        telemetry.topic("orders").appended(10, 2_000);
        telemetry.topic("old").appended(1, 5);
        telemetry.forgetTopic("old");
        telemetry.request("Produce").answered((short) 12, 900_000, 2_100, 60, refusedInOneOfTwo());
        telemetry.gauge("kafka_server_replicamanager_partitioncount", "Partitions here", () -> 6);
        telemetry
                .counter("barnabas_connections_total", "Connections", "listener", "PLAINTEXT")
                .increment();
        try (var endpoint = AdminEndpoint.open("127.0.0.1", 0, telemetry, () -> FINE, () -> FINE, noPages -> {})) {
            var body = get(endpoint, "/metrics").body();
            for (var line : new String[] {
                "kafka_server_brokertopicmetrics_messagesin_total 11.0",
                "kafka_server_brokertopicmetrics_bytesin_total{topic=\"orders\",} 2000.0",
                "kafka_network_requestmetrics_requests_total{request=\"Produce\",version=\"12\",} 1.0",
                "kafka_network_requestmetrics_errors_total{request=\"Produce\",error=\"NONE\",} 1.0",
                "kafka_network_requestmetrics_errors_total{request=\"Produce\",error=\"CORRUPT_MESSAGE\",} 1.0",
                "kafka_network_requestmetrics_totaltimems_count{request=\"Produce\",} 1.0",
                "kafka_network_requestmetrics_totaltimems_bucket{request=\"Produce\",le=\"1.024\",} 1.0",
                "kafka_network_requestmetrics_totaltimems_bucket{request=\"Produce\",le=\"0.512\",} 0.0",
                "kafka_server_replicamanager_partitioncount 6.0",
                "barnabas_connections_total{listener=\"PLAINTEXT\",} 1.0",
            }) {
                assertTrue(body.contains(line + "\n"), () -> line + " is not in\n" + body);
            }
            assertTrue(body.contains("process_cpu_seconds_total "), body);
        }
    }

    private static ProduceResponse refusedInOneOfTwo() {
        var topic = new ProduceResponse.TopicProduceResponse().name("orders");
        topic.partitionResponses().add(new ProduceResponse.PartitionProduceResponse());
        topic.partitionResponses()
                .add(new ProduceResponse.PartitionProduceResponse().errorCode(ErrorCode.CORRUPT_MESSAGE.code()));
        return new ProduceResponse().responses(List.of(topic));
    }

    @Test
    void healthAndReadinessFollowTheBroker() throws Exception {
        var healthz = new AtomicReference<>(FINE);
        var readyz = new AtomicReference<>(CheckResult.fail("The broker is not there yet."));
        try (var endpoint = AdminEndpoint.open("127.0.0.1", 0, telemetry, healthz::get, readyz::get, noPages -> {})) {
            assertEquals(200, get(endpoint, "/healthz").statusCode());
            assertEquals(503, get(endpoint, "/readyz").statusCode());
            assertEquals(
                    "The broker is not there yet.\n", get(endpoint, "/readyz").body());
            readyz.set(FINE);
            assertEquals(200, get(endpoint, "/readyz").statusCode());
            healthz.set(CheckResult.fail("It hangs."));
            assertEquals(503, get(endpoint, "/healthz").statusCode());
            assertEquals("It hangs.\n", get(endpoint, "/healthz").body());
            assertEquals(404, get(endpoint, "/other").statusCode());
        }
    }

    @Test
    void headIsAnsweredWithoutABodyAndWithoutAWarning() throws Exception {
        var warnings = new ConcurrentLinkedQueue<String>();
        var watch = new Handler() {
            @Override
            public void publish(LogRecord entry) {
                if (entry.getLevel().intValue() >= Level.WARNING.intValue()) {
                    warnings.add(entry.getMessage());
                }
            }

            @Override
            public void flush() {}

            @Override
            public void close() {}
        };
        var logger = Logger.getLogger("com.sun.net.httpserver");
        logger.addHandler(watch);
        try (var endpoint = AdminEndpoint.open("127.0.0.1", 0, telemetry, () -> FINE, () -> FINE, noPages -> {})) {
            for (var path : List.of("/metrics", "/healthz", "/readyz")) {
                var answer = ask("HEAD", endpoint, path);
                assertEquals(200, answer.statusCode(), path);
                assertEquals("", answer.body(), path);
            }
            assertEquals(404, ask("HEAD", endpoint, "/other").statusCode());
            assertEquals(405, ask("POST", endpoint, "/metrics").statusCode());
        } finally {
            logger.removeHandler(watch);
        }
        assertEquals(List.of(), List.copyOf(warnings));
    }

    @Test
    @Tag("slow")
    void aHangingScrapeDoesNotBlockHealthChecks() throws Exception {
        var reached = new CountDownLatch(1);
        var release = new CountDownLatch(1);
        telemetry.source(() -> {
            reached.countDown();
            try {
                release.await();
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
            return List.of(Family.untyped("things_count", "Things", "kind").add(3, "a\"b"));
        });
        try (var endpoint = AdminEndpoint.open("127.0.0.1", 0, telemetry, () -> FINE, () -> FINE, noPages -> {})) {
            var first = CompletableFuture.supplyAsync(() -> {
                try {
                    return get(endpoint, "/metrics");
                } catch (Exception e) {
                    throw new IllegalStateException(e);
                }
            });
            assertTrue(reached.await(20, TimeUnit.SECONDS));
            assertEquals(503, get(endpoint, "/metrics").statusCode());
            assertEquals(200, get(endpoint, "/healthz").statusCode());
            release.countDown();
            var answer = first.get(20, TimeUnit.SECONDS);
            assertEquals(200, answer.statusCode());
            assertTrue(
                    answer.body().contains("# TYPE things_count untyped\nthings_count{kind=\"a\\\"b\",} 3.0\n"),
                    answer.body());
        } finally {
            release.countDown();
        }
    }

    @Test
    @Tag("slow")
    void aHangingPageDoesNotBlockHealthChecks() throws Exception {
        var reached = new CountDownLatch(1);
        var release = new CountDownLatch(1);
        Consumer<AdminEndpoint> pages = opened -> opened.addTextPage("/groups", call -> {
            reached.countDown();
            try {
                release.await();
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
            return Optional.of(HttpReply.text(200, "late"));
        });
        try (var endpoint = AdminEndpoint.open("127.0.0.1", 0, telemetry, () -> FINE, () -> FINE, pages)) {
            var first = http.sendAsync(
                    HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + endpoint.port() + "/groups"))
                            .build(),
                    HttpResponse.BodyHandlers.ofString());
            assertTrue(reached.await(20, TimeUnit.SECONDS));
            assertEquals(503, get(endpoint, "/groups").statusCode());
            assertEquals(503, get(endpoint, "/metrics").statusCode());
            assertEquals(200, get(endpoint, "/healthz").statusCode());
            release.countDown();
            assertEquals("late\n", first.get(20, TimeUnit.SECONDS).body());
            assertEquals(200, get(endpoint, "/metrics").statusCode());
        } finally {
            release.countDown();
        }
    }

    /** A client that sends its request slowly occupies a thread, like these requests. */
    @Test
    void severalSlowClientsDoNotBlockReadinessChecks() throws Exception {
        int clients = 8;
        var reached = new CountDownLatch(clients);
        var release = new CountDownLatch(1);
        Supplier<CheckResult> slow = () -> {
            reached.countDown();
            try {
                release.await();
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
            return FINE;
        };
        try (var endpoint = AdminEndpoint.open("127.0.0.1", 0, telemetry, slow, () -> FINE, noPages -> {})) {
            var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + endpoint.port() + "/healthz"))
                    .build();
            for (int i = 0; i < clients; i++) {
                http.sendAsync(request, HttpResponse.BodyHandlers.ofString());
            }
            assertTrue(reached.await(20, TimeUnit.SECONDS), "Requests wait for each other");
            assertEquals(200, get(endpoint, "/readyz").statusCode());
        } finally {
            release.countDown();
        }
    }

    @Test
    void aFailingSourceDoesNotRemoveOtherMetrics() throws Exception {
        telemetry.source(() -> {
            throw new IllegalStateException("for a test");
        });
        telemetry.source(() -> List.of(Family.gauge("things", "Things").add(3)));
        try (var endpoint = AdminEndpoint.open("127.0.0.1", 0, telemetry, () -> FINE, () -> FINE, noPages -> {})) {
            for (int scrape = 0; scrape < 2; scrape++) {
                var answer = get(endpoint, "/metrics");
                assertEquals(200, answer.statusCode());
                assertTrue(answer.body().contains("things 3.0\n"), answer.body());
            }
        }
    }

    @Test
    void aTakenPortIsAnIoException() throws Exception {
        try (var endpoint = AdminEndpoint.open("127.0.0.1", 0, telemetry, () -> FINE, () -> FINE, noPages -> {})) {
            assertThrows(
                    IOException.class,
                    () -> AdminEndpoint.open(
                            "127.0.0.1", endpoint.port(), telemetry, () -> FINE, () -> FINE, noPages -> {}));
        }
    }

    @Test
    void durationsFallIntoDoublingBuckets() {
        var histogram = new TimeHistogram();
        for (var ns : new long[] {0, 16_000, 17_000, 32_000, Long.MAX_VALUE}) {
            histogram.record(ns);
        }
        assertEquals(2, histogram.count(0));
        assertEquals(2, histogram.count(1));
        assertEquals(1, histogram.count(TimeHistogram.BUCKETS - 1));
        assertEquals(0.016, TimeHistogram.upperBoundMs(0));
    }

    @Test
    void aHistogramShowsAllThreadsAndParts() throws InterruptedException {
        var whole = new TimeHistogram();
        var part = new TimeHistogram();
        whole.include(part);
        assertEquals(0, whole.minMs());
        for (int ms = 1; ms <= 20; ms++) {
            var histogram = ms <= 10 ? part : whole;
            long ns = ms * 1_000_000L;
            var thread = new Thread(() -> histogram.record(ns));
            thread.start();
            thread.join();
        }
        assertEquals(20, whole.count());
        assertEquals(List.of(1.0, 20.0, 210.0), List.of(whole.minMs(), whole.maxMs(), whole.sumMs()));
        assertEquals(List.of(1.0, 10.0, 55.0), List.of(part.minMs(), part.maxMs(), part.sumMs()));
    }

    private HttpResponse<String> get(AdminEndpoint endpoint, String path) throws Exception {
        return ask("GET", endpoint, path);
    }

    private HttpResponse<String> ask(String method, AdminEndpoint endpoint, String path) throws Exception {
        var uri = URI.create("http://127.0.0.1:" + endpoint.port() + path);
        return http.send(
                HttpRequest.newBuilder(uri)
                        .method(method, HttpRequest.BodyPublishers.noBody())
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }
}
