package io.barnabas.broker.http.auth;

import java.util.List;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class HostNamesTest {
    private final HostNames names = new HostNames(List.of("Kafka-1.example.org", ""));

    @ParameterizedTest
    @ValueSource(
            strings = {
                "localhost",
                "LOCALHOST:9644",
                "127.0.0.1:9644",
                "192.168.1.7",
                "[::1]:9644",
                "[fe80::1]",
                "kafka-1.example.org:9644"
            })
    void namesOfThisNodeAndAddressesAreAccepted(String host) {
        assertTrue(names.include(host));
    }

    @ParameterizedTest
    @NullSource
    @ValueSource(
            strings = {
                "",
                ":9644",
                "attacker.example",
                "attacker.example:9644",
                "127.0.0.1.attacker.example",
                "localhost.attacker.example",
                "1.2.3.4.5",
                "localhost:9644:1",
                "[::1].attacker.example"
            })
    void allOtherNamesAreRefused(String host) {
        assertFalse(names.include(host));
    }
}
