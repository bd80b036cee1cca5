package io.barnabas.broker.testing;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;

import io.barnabas.broker.Broker;
import io.barnabas.broker.config.BrokerConfig;

/** A broker on a free loopback port. It has Kafka's defaults, except for settings that a test overrides. */
public final class TestBroker implements AutoCloseable {
    /** What a broker of a test has besides Kafka's defaults, alone or in a {@link TestCluster}. */
    static final Map<String, String> DEFAULTS = Map.of(
            "listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT",
            "admin.listeners", "",
            "offsets.topic.replication.factor", "1",
            "offsets.topic.num.partitions", "3",
            "transaction.state.log.replication.factor", "1",
            "transaction.state.log.min.isr", "1",
            "transaction.state.log.num.partitions", "3",
            "share.coordinator.state.topic.num.partitions", "3",
            "group.initial.rebalance.delay.ms", "0");

    private final Broker broker;

    private TestBroker(Broker broker) {
        this.broker = broker;
    }

    public static TestBroker start(Path logDir) throws Exception {
        return start(logDir, Map.of());
    }

    public static TestBroker start(Path logDir, Map<String, String> overrides) throws Exception {
        return start(config(logDir, overrides), TestBroker::isUseless);
    }

    static TestBroker start(BrokerConfig config, Runnable onFatal) {
        return new TestBroker(Broker.start(config, onFatal));
    }

    /** The configuration of such a broker, for a test that does not start it. */
    public static BrokerConfig config(Map<String, String> overrides) {
        return config(Path.of("unused"), overrides);
    }

    private static BrokerConfig config(Path logDir, Map<String, String> overrides) {
        var properties = new LinkedHashMap<String, String>();
        properties.put("process.roles", "broker,controller");
        properties.put("node.id", "1");
        properties.put("controller.quorum.voters", "1@localhost:0");
        properties.put("controller.listener.names", "CONTROLLER");
        properties.put("listeners", "PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0");
        properties.put("log.dirs", logDir.toString());
        properties.putAll(DEFAULTS);
        properties.putAll(overrides);
        return BrokerConfig.of(properties);
    }

    static void isUseless() {
        throw new AssertionError("The node cannot go on; its log has the reason");
    }

    public int port() {
        return broker.port("PLAINTEXT");
    }

    public String bootstrapServers() {
        return "127.0.0.1:" + port();
    }

    /** Settings for one of Kafka's own clients. */
    public Map<String, Object> clientSettings() {
        var settings = new HashMap<String, Object>();
        settings.put("bootstrap.servers", bootstrapServers());
        return settings;
    }

    public Broker broker() {
        return broker;
    }

    @Override
    public void close() {
        broker.close();
    }
}
