package io.barnabas.broker.security.sasl.mechanism;

import java.util.Map;

import io.barnabas.broker.security.sasl.mechanism.ServerMechanism.Refusal;
import io.barnabas.broker.security.sasl.mechanism.ServerMechanism.Step;
import io.barnabas.broker.security.sasl.mechanism.ServerMechanism.Success;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

/** In the messages, | stands for the zero byte. */
class PlainServerTest {
    private final PlainServer server = new PlainServer(Map.of("alice", " sécret ", "blank", ""));

    @ParameterizedTest
    @ValueSource(strings = {"|alice| sécret ", "alice|alice| sécret "})
    void accepts(String message) {
        assertEquals(
                "User:alice",
                assertInstanceOf(Success.class, send(message)).principal().text());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "|alice|sécret",
                "|Alice| sécret ",
                "| sécret |alice",
                "admin|alice| sécret ",
                "|alice| sécret |",
                "alice| sécret ",
                "|blank|"
            })
    void refusesWithoutShowingThePassword(String message) {
        assertFalse(assertInstanceOf(Refusal.class, send(message)).toString().contains("sécret"));
    }

    private Step send(String message) {
        return server.begin().accept(message.replace('|', '\0').getBytes(UTF_8));
    }
}
