package io.barnabas.broker.client.connection;

import java.util.List;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

class AddressesTest {
    @Test
    void addressesAreReadAsKafkaReadsThem() {
        assertEquals(
                List.of(new HostPort("a", 1), new HostPort("::1", 2), new HostPort("localhost", 9092)),
                Addresses.parse("a:1, [::1]:2, :9092", 0));
        assertEquals(List.of(new HostPort("a", 9092)), Addresses.parse("a", 9092));
        assertEquals(
                List.of(new HostPort("a", 1), new HostPort("::1", 2)),
                Addresses.parse(" PLAINTEXT://a:1 , MY_LISTENER://[::1]:2, ", 0));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ",", "PLAINTEXT://", "a", "a:", "a:b", "a:0", "a:70000", "[]:1"})
    void othersAreRefused(String text) {
        assertThrows(IllegalArgumentException.class, () -> Addresses.parse(text, 0));
    }
}
