package io.barnabas.compat.differential;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.stream.Stream;

import com.sun.net.httpserver.HttpServer;
import io.barnabas.compat.cluster.KafkaAnswers;
import io.barnabas.compat.cluster.SetUp;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** Compares client telemetry with Apache Kafka's. It is not in {@link DifferentialIT}, because it needs an endpoint. */
@Tag("slow")
class TelemetryDifferentialIT {
    @TempDir
    private static Path home;

    @TestFactory
    Stream<DynamicTest> sameAnswers() throws IOException {
        var endpoint = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        endpoint.createContext("/", exchange -> {
            try (exchange) {
                exchange.sendResponseHeaders(200, -1);
            }
        });
        endpoint.start();
        var url = "http://127.0.0.1:" + endpoint.getAddress().getPort();
        return new Comparisons(KafkaAnswers.of(getClass()), home, SetUp.ONE_NODE)
                .of(TelemetryScenarios.all(url), (scenario, lines) -> {})
                .onClose(() -> endpoint.stop(0));
    }
}
