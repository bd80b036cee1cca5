package io.barnabas.broker.client.security;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.Map;

import io.barnabas.harness.TricklingServer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

class HttpTargetTest {
    private static final int TIMEOUT_MS = 300;

    /** What has arrived must not pass for the whole response. */
    @ParameterizedTest
    @MethodSource("io.barnabas.harness.TricklingServer#beginnings")
    void aResponseThatTricklesIsGivenUp(String beginning) throws IOException {
        try (var server = new TricklingServer(beginning)) {
            var target = new HttpTarget(URI.create(server.url()), null, TIMEOUT_MS, TIMEOUT_MS);

            assertTimeoutPreemptively(
                    Duration.ofSeconds(20), () -> assertThrows(IOException.class, () -> target.call(Map.of(), null)));
        }
    }
}
