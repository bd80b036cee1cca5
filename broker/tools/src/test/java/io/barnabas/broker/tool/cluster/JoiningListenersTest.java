package io.barnabas.broker.tool.cluster;

import java.util.ArrayList;
import java.util.Map;

import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.tool.launch.CommandRefusedException;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** A node with the listeners A and B, which uses A among brokers, joins clusters with other listeners. */
class JoiningListenersTest {
    private static String warnings(String interBroker, String listeners, String protocols) {
        var config = BrokerConfig.of(Map.of(
                "process.roles", "broker",
                "node.id", "7",
                "controller.quorum.bootstrap.servers", "127.0.0.1:1",
                "controller.listener.names", "CONTROLLER",
                "listeners", "A://127.0.0.1:2,B://127.0.0.1:3",
                "inter.broker.listener.name", "A",
                "listener.security.protocol.map", "A:PLAINTEXT,B:PLAINTEXT,CONTROLLER:PLAINTEXT"));
        var theirs = Map.of(
                "inter.broker.listener.name", interBroker,
                "listeners", listeners,
                "listener.security.protocol.map", protocols);
        var warnings = new ArrayList<String>();
        new JoiningListeners(1, theirs).compare(config, warnings::add);
        return String.join("\n", warnings);
    }

    @Test
    void differencesThatCanWorkAreWarnings() {
        assertTrue(warnings("B", "A://:1,B://:2", "").contains("only while all brokers have both"));
        assertTrue(warnings("A", "A://:1,C://:2", "").contains("has a listener C"));
        assertTrue(warnings("A", "A://:1,B://:2", "B:SSL").contains("but SSL at broker 1"));
    }

    @Test
    void brokersThatCannotReachEachOtherAreRefused() {
        assertThrows(CommandRefusedException.class, () -> warnings("C", "A://:1,C://:2", ""));
        assertThrows(CommandRefusedException.class, () -> warnings("B", "B://:1", ""));
        assertThrows(CommandRefusedException.class, () -> warnings("A", "A://:1", "A:SSL"));
    }
}
