package io.barnabas.broker.network;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import io.barnabas.broker.network.QuotaListeners.Client;
import io.barnabas.broker.quota.HandRunQuotas;
import io.barnabas.metadata.image.ClientQuotasImage;
import io.barnabas.metadata.image.QuotaEntity;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.HeartbeatRequest;
import io.barnabas.protocol.message.HeartbeatResponse;
import io.barnabas.protocol.metadata.RegisterBrokerRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static io.barnabas.broker.network.QuotaListeners.OF_NODES;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The limits of addresses, listeners and connection rates. A rate allows one second's worth at once here. */
class AddressGateTest {
    private static final String ONE = "127.0.0.1";
    private static final String TWO = "127.0.0.2";
    private static final String PER_IP = "max.connections.per.ip";
    private static final String OVERRIDES = "max.connections.per.ip.overrides";
    private static final String RATE = "max.connection.creation.rate";

    private final QuotaListeners listeners = new QuotaListeners(Map.of("quota.window.num", "2"));

    @BeforeEach
    void answer() {
        listeners.answer(ApiKey.HEARTBEAT, request -> new HeartbeatResponse());
    }

    @AfterEach
    void close() {
        listeners.close();
        assertEquals(0, listeners.limits.connectionCount());
    }

    @Test
    void aNewLimitCountsTheConnectionsThatAreOpen() {
        var first = client(ONE);
        listeners.node.configure(Map.of(PER_IP, "1", OVERRIDES, TWO + ":2"));
        assertFalse(client(ONE).isOpen());
        assertTrue(isServed(first));
        assertTrue(isServed(client(TWO)));
        assertTrue(isServed(client(TWO)));
        assertFalse(client(TWO).isOpen());
        assertTrue(isServed(listeners.connect("CONTROLLER", ONE, "app")));

        first.close();
        assertTrue(isServed(client(ONE)));
    }

    @Test
    void aListenerHasItsOwnLimit() {
        listeners.node.configure(Map.of("listener.name.external.max.connections", "1"));
        var first = client(ONE);
        assertFalse(client(TWO).isOpen());
        assertTrue(isServed(listeners.connect("INTERNAL", TWO, "app")));
        first.close();
        assertTrue(isServed(client(TWO)));
    }

    @Test
    void anAddressOverItsRateIsHeldAndThenClosedUnanswered() {
        setRate(null, 2);
        setRate(TWO, 100);
        assertTrue(isServed(client(ONE)));
        assertTrue(isServed(client(ONE)));
        var third = client(ONE);
        assertFalse(isServed(third));
        assertTrue(Stream.generate(() -> client(TWO)).limit(5).allMatch(AddressGateTest::isServed));
        listeners.pass(499);
        assertTrue(third.isOpen());
        listeners.pass(1);
        assertFalse(third.isOpen());
        assertTrue(isServed(client(ONE)));
    }

    @Test
    void fewRefusedConnectionsStayOpen() {
        setRate(null, 1);
        var flood = Stream.generate(() -> client(ONE)).limit(200).toList();
        assertEquals(1 + 64, flood.stream().filter(Client::isOpen).count());
        assertEquals(1, listeners.limits.connectionCount());
    }

    @Test
    void connectionsOverTheRateOfTheNodeWaitInTurn() {
        listeners.node.configure(Map.of(RATE, "2"));
        assertTrue(isServed(client(ONE)) && isServed(client(TWO)));
        var waiting = Stream.generate(() -> client(ONE)).limit(10).toList();
        assertFalse(client(ONE).isOpen());
        assertTrue(isServed(listeners.connect("INTERNAL", ONE, "app")));
        for (var next : waiting) {
            assertFalse(isServed(next));
            listeners.pass(500);
            assertEquals(List.of(0), next.throttleTimes());
        }
    }

    @Test
    void nodesDoNotWaitForTheRateOfTheirListener() {
        listeners.node.configure(Map.of("listener.name.internal." + RATE, "1"));
        assertTrue(isServed(listeners.connect("INTERNAL", ONE, "app")));
        var second = listeners.connect("INTERNAL", ONE, "app");
        assertFalse(isServed(second));
        assertTrue(isServed(client(ONE)));
        assertTrue(Stream.generate(this::node).limit(20).allMatch(AddressGateTest::isServed));
        listeners.pass(1_000);
        assertEquals(List.of(0), second.throttleTimes());
    }

    @Test
    void onlyAuthorizedNodesPassTheLimitsOfTheirAddress() {
        listeners.node.configure(Map.of(PER_IP, "1"));
        setRate(null, 1);
        assertTrue(isServed(client(OF_NODES)) && isServed(client(ONE)));

        assertTrue(isServed(node()));
        assertFalse(isServed(listeners.connect("INTERNAL", OF_NODES, "app")));
        assertFalse(isServed(listeners.connect("EXTERNAL", OF_NODES, "broker-2")));
        assertFalse(isServed(listeners.connect("INTERNAL", ONE, "broker-2")));
        var silent = node();
        listeners.pass(60_000);
        assertFalse(silent.isOpen());
    }

    @Test
    void aListOfAllowedAddressesDoesNotCutOffRegisteredNodes() {
        listeners.node.configure(Map.of(PER_IP, "0", OVERRIDES, ONE + ":5"));
        assertFalse(node().isOpen());
        var endpoint =
                new RegisterBrokerRecord.BrokerEndpoint().name("INTERNAL").host(OF_NODES);
        listeners.node.apply(new RegisterBrokerRecord().brokerId(2).endPoints(List.of(endpoint)));
        assertTrue(isServed(node()));
        assertFalse(isServed(listeners.connect("INTERNAL", OF_NODES, "app")));
        assertFalse(listeners.connect("INTERNAL", TWO, "broker-2").isOpen());

        listeners.node.configure(Map.of(OVERRIDES, OF_NODES + ":0"));
        assertFalse(node().isOpen());
    }

    @Test
    void namesAreResolvedInTheBackgroundAndKeepTheirLastAddresses() {
        var names = listeners.node.names;
        listeners.node.configure(Map.of(PER_IP, "0", OVERRIDES, TWO + ":5"));
        assertEquals(0, names.waitingTasks());

        names.addresses.put("app.invalid", ONE);
        listeners.node.configure(Map.of(PER_IP, "0", OVERRIDES, TWO + ":5,app.invalid:5"));
        assertEquals(0, names.lookups());
        assertTrue(isServed(client(TWO)));
        names.runTasks();
        assertTrue(isServed(client(ONE)));

        names.addresses.clear();
        setRate(null, 100);
        names.runTasks();
        assertTrue(isServed(client(ONE)));
        assertEquals(1, names.waitingTasks());

        listeners.node.configure(Map.of());
        names.runTasks();
        assertEquals(0, names.waitingTasks());
    }

    @Test
    void aNodeMayReturnUnderItsNameWithAnotherAddress() {
        var names = listeners.node.names;
        listeners.node.configure(Map.of(PER_IP, "0", OVERRIDES, ONE + ":5"));
        var endpoint =
                new RegisterBrokerRecord.BrokerEndpoint().name("INTERNAL").host("node.invalid");
        listeners.node.apply(new RegisterBrokerRecord().brokerId(2).endPoints(List.of(endpoint)));
        names.runTasks();
        names.addresses.put("node.invalid", TWO);
        names.runTasks();
        assertFalse(node().isOpen());
        names.addresses.put("node.invalid", OF_NODES);
        names.runTasks();
        assertTrue(isServed(node()));
        assertFalse(listeners.connect("INTERNAL", TWO, "broker-2").isOpen());
    }

    @Test
    void theNamesOfTheFileHoldFromTheFirstConnectionOn() {
        var node = new HandRunQuotas(Map.of(OVERRIDES, "app.invalid:0"), Map.of("app.invalid", ONE));
        try (var started = new QuotaListeners(node)) {
            assertFalse(started.connect("EXTERNAL", ONE, "app").isOpen());
            node.names.addresses.put("app.invalid", TWO);
            node.names.runTasks();
            assertTrue(started.connect("EXTERNAL", ONE, "app").isOpen());
            assertFalse(started.connect("EXTERNAL", TWO, "app").isOpen());
        }
    }

    private void setRate(String address, int rate) {
        listeners.node.set(QuotaEntity.of(QuotaEntity.IP, address), ClientQuotasImage.CONNECTION_CREATION_RATE, rate);
    }

    private Client client(String address) {
        return listeners.connect("EXTERNAL", address, "app");
    }

    private Client node() {
        return listeners.connect("INTERNAL", OF_NODES, "broker-2");
    }

    private static boolean isServed(Client client) {
        return !client.send(1, new HeartbeatRequest()).throttleTimes().isEmpty();
    }
}
