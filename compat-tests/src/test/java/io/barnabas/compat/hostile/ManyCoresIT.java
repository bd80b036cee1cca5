package io.barnabas.compat.hostile;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import io.barnabas.broker.testing.RawClient;
import io.barnabas.compat.cluster.ChildBroker;
import io.barnabas.compat.cluster.Product;
import io.barnabas.protocol.message.ApiVersionsRequest;
import io.barnabas.protocol.message.ApiVersionsResponse;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** A small container without a CPU limit sees all cores of a large machine. */
@Tag("slow")
class ManyCoresIT {
    /** Kafka's default of 3 threads counts as not set. */
    @ParameterizedTest
    @CsvSource({"3, 2", "48, 48"})
    void eachNetworkThreadServesItsClients(String configured, int threads, @TempDir Path home) throws Exception {
        var options = List.of("-Xmx64m", "-XX:ActiveProcessorCount=96");
        try (var broker = new ChildBroker(Product.BARNABAS, home, Map.of("num.network.threads", configured), options)) {
            broker.start();
            // Connections go to the threads in turn.
            for (int i = 0; i < 100; i++) {
                try (var client = new RawClient(broker.port())) {
                    var response = client.call(new ApiVersionsRequest(), 0, ApiVersionsResponse.class);
                    assertEquals(0, response.errorCode());
                }
            }
            var output = Files.readString(broker.output());
            assertTrue(output.contains("Network threads: " + threads + "."), output);
            assertFalse(output.contains("OutOfDirectMemoryError"), output);
        }
    }
}
