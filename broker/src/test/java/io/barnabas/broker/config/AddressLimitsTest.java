package io.barnabas.broker.config;

import java.util.Map;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class AddressLimitsTest {
    private static final Map<String, String> NODE = Map.of(
            "process.roles", "broker",
            "node.id", "1",
            "controller.quorum.voters", "2@localhost:9093",
            "controller.listener.names", "CONTROLLER",
            "listeners", "PLAINTEXT://localhost:9092");

    @Test
    void untidyOverridesAreRead() {
        assertEquals(
                Map.of("10.0.0.1", 5, "::1", 0, "fe80::2", 7, "app.example", 200),
                limits(" 10.0.0.1 : 5 ,::1:0,, [fe80::2]:7,app.example:200,", 3, false)
                        .overrides());
    }

    @ParameterizedTest
    @ValueSource(strings = {"10.0.0.1", "10.0.0.1:", ":5", "a:-1", "a:many", "a:3000000000", "10.0.0.0/8:5", "a:1 b:2"})
    void malformedOverridesAreRefusedUnlessTheyNeedNotBeEnforced(String overrides) {
        var refusal = assertThrows(ConfigException.class, () -> limits(overrides, 3, false));
        assertTrue(refusal.getMessage().contains(AddressLimits.OVERRIDES), refusal.getMessage());
        assertEquals(AddressLimits.NONE, limits(overrides, 3, true));
    }

    @Test
    void someAddressMustBeAllowed() {
        assertThrows(ConfigException.class, () -> limits("", 0, false));
    }

    @Test
    void unenforcedLimitsKeepNoAddressOut() {
        assertEquals(AddressLimits.NONE, limits("10.0.0.1:0", 3, true));
        assertEquals(AddressLimits.NONE, limits("10.0.0.1:5", 0, true));
        assertEquals(new AddressLimits(3, Map.of("10.0.0.1", 5)), limits("10.0.0.1:5", 3, true));
    }

    private static AddressLimits limits(String overrides, int general, boolean unenforced) {
        var set = Map.of(
                AddressLimits.OVERRIDES, overrides,
                AddressLimits.GENERAL, Integer.toString(general),
                UnenforcedSecurity.ACCEPTED, Boolean.toString(unenforced));
        return AddressLimits.of(BrokerConfig.of(NODE).withDynamic(set, Map.of()));
    }
}
