package io.barnabas.compat.bench;

import java.io.IOException;
import java.nio.file.Path;

import io.barnabas.harness.TestProcesses;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class BenchCountsTest {
    private static final int ARRAYS = 100_000;
    private static final int ARRAY_BYTES = 1_024;
    private static final int HEADER_BYTES = 16;

    /** Allocates a known amount for each byte of its input, with a full collection halfway. */
    static final class KnownGarbage {
        static volatile byte[] latest;

        private KnownGarbage() {}

        public static void main(String[] arguments) throws IOException {
            while (System.in.read() >= 0) {
                for (int i = 0; i < ARRAYS; i++) {
                    latest = new byte[ARRAY_BYTES - HEADER_BYTES];
                    if (i == ARRAYS / 2) {
                        System.gc();
                    }
                }
                System.out.println();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"-XX:+UseSerialGC", "-XX:+UseG1GC"})
    void findsWhatAnotherJvmHasAllocated(String collector, @TempDir Path folder) throws IOException {
        var command = new ProcessBuilder(
                TestProcesses.ofJdk("java"),
                collector,
                "-Xmx64m",
                AllocatedBytes.JVM_OPTION,
                "-cp",
                Path.of("target/test-classes").toAbsolutePath().toString(),
                KnownGarbage.class.getName());
        var jvm = TestProcesses.start(command.directory(folder.toFile()));
        try (var input = jvm.outputWriter(UTF_8)) {
            input.append('x').flush();
            assertEquals("", jvm.inputReader(UTF_8).readLine());
            assertEquals(1, (double) AllocatedBytes.of(jvm.pid(), folder) / ARRAYS / ARRAY_BYTES, 0.05);
        }
    }

    @Test
    void countsEachFetchOnce() {
        var page = """
                # TYPE kafka_network_requestmetrics_requests_total counter
                kafka_network_requestmetrics_requests_total{request="Produce",version="9"} 5
                kafka_network_requestmetrics_requests_total{request="Fetch",version="11"} 30
                kafka_network_requestmetrics_requests_total{request="FetchConsumer",version="11"} 10
                kafka_network_requestmetrics_requests_total{request="FetchFollower",version="11"} 20
                kafka_network_requestmetrics_errors_total{request="Produce",error="NONE"} 5
                """;
        assertEquals(35, ServedRequests.inPage(page));
    }

    @Test
    void anUnknownNameIsRefusedBeforeAnythingIsMeasured() {
        var refusal = assertThrows(
                IllegalArgumentException.class,
                () -> Bench.main("tiering", "agent-produce", "mirror-memory", "cluster-latency", "fetsch", "latency"));
        assertEquals("No measurement begins with [fetsch]. See bin/bench help.", refusal.getMessage());
    }

    @Test
    void aNameDoesNotSelectALongerNumber() {
        assertTrue(Bench.selects("partitions-1000", "partitions-1000"));
        assertTrue(Bench.selects("partitions-", "partitions-100000"));
        assertTrue(Bench.selects("produce-16", "produce-16x1024"));
        assertFalse(Bench.selects("partitions-1000", "partitions-100000"));
    }
}
