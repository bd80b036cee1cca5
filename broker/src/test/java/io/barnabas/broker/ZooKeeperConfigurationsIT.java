package io.barnabas.broker;

import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.stream.Collectors;

import io.barnabas.broker.client.security.ScramAlgorithm;
import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.config.ConfigException;
import io.barnabas.broker.controlplane.quorum.ContainerUsers;
import io.barnabas.broker.controlplane.quorum.SingleBrokerCheck;
import io.barnabas.broker.format.ClusterRecipe;
import io.barnabas.broker.format.EmptyVolumes;
import io.barnabas.broker.testing.CapturedLog;
import io.barnabas.broker.testing.RawClient;
import io.barnabas.broker.testing.ScramLogin;
import io.barnabas.broker.testing.ZooKeeperFiles;
import io.barnabas.harness.FreePorts;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.CreateTopicsRequest;
import io.barnabas.protocol.message.CreateTopicsResponse;
import io.barnabas.protocol.message.SaslAuthenticateRequest;
import io.barnabas.protocol.message.SaslAuthenticateResponse;
import io.barnabas.protocol.message.SaslHandshakeRequest;
import io.barnabas.protocol.message.SaslHandshakeResponse;
import io.barnabas.storage.testing.Wait;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Starts brokers with configurations for ZooKeeper, alone and as the cluster that their refusals describe. */
@Timeout(180)
@Tag("slow")
class ZooKeeperConfigurationsIT {
    private static final String OPEN = "host.name=127.0.0.1 port=0 ";
    private static final String SECURED =
            "listeners=SASL_PLAINTEXT://127.0.0.1:0 security.inter.broker.protocol=SASL_PLAINTEXT"
                    + " sasl.enabled.mechanisms=SCRAM-SHA-256 sasl.mechanism.inter.broker.protocol=SCRAM-SHA-256"
                    + " listener.name.sasl_plaintext.scram-sha-256.sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule\trequired\tusername=admin\tpassword=secret;"
                    + " authorizer.class.name=kafka.security.authorizer.AclAuthorizer super.users=User:admin ";

    @TempDir
    Path home;

    private static Broker start(BrokerConfig config) {
        return Broker.start(config, () -> {});
    }

    private static short create(RawClient client, int replicas) throws IOException {
        try (client) {
            var topic = new CreateTopicsRequest.CreatableTopic()
                    .name("orders")
                    .numPartitions(1)
                    .replicationFactor((short) replicas);
            var request = new CreateTopicsRequest().timeoutMs(60_000).topics(List.of(topic));
            return client.call(request, 7, CreateTopicsResponse.class)
                    .topics()
                    .get(0)
                    .errorCode();
        }
    }

    private static RawClient logIn(Broker broker, String user) throws IOException {
        var client = new RawClient(broker.port("SASL_PLAINTEXT"));
        var login = new ScramLogin(ScramAlgorithm.named("SCRAM-SHA-256").orElseThrow(), user, "secret");
        client.call(new SaslHandshakeRequest().mechanism("SCRAM-SHA-256"), 1, SaslHandshakeResponse.class);
        var challenge =
                client.call(new SaslAuthenticateRequest().authBytes(login.first()), 2, SaslAuthenticateResponse.class);
        var last = new SaslAuthenticateRequest().authBytes(login.last(challenge.authBytes()));
        assertEquals(0, client.call(last, 2, SaslAuthenticateResponse.class).errorCode());
        return client;
    }

    private void addUser(BrokerConfig config, String name, String password) throws IOException {
        ContainerUsers.addToNewCluster(
                config, Files.write(home.resolve("users"), List.of("SCRAM-SHA-256", name, password)));
    }

    /** Earlier images ran variables for ZooKeeper as node 1 with a controller listener. */
    @Test
    void aNodeKeepsItsTopicsWithEitherKindOfConfiguration() throws IOException {
        var forKraft = ZooKeeperFiles.config(
                home,
                "process.roles=broker,controller node.id=1 controller.quorum.voters=1@localhost:9093"
                        + " controller.listener.names=CONTROLLER listeners=PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0");
        try (var broker = start(forKraft)) {
            assertEquals(0, create(new RawClient(broker.port("PLAINTEXT")), 1));
        }
        var withSign = ZooKeeperFiles.config(home, OPEN + "default.replication.factor=3");
        assertTrue(SingleBrokerCheck.run(withSign, Map.of(), line -> {}).get(1).contains("one of several"));
        try (var log = CapturedLog.of(Broker.class.getName())) {
            for (var config : List.of(withSign, forKraft)) {
                try (var broker = start(config)) {
                    assertEquals(
                            ErrorCode.TOPIC_ALREADY_EXISTS.code(), create(new RawClient(broker.port("PLAINTEXT")), 1));
                }
            }
            assertEquals(1, log.lines("[KafkaServer id=1] started").size());
        }
    }

    @Test
    void thePrivateControllerEnforcesAclsAndHasNoPort() throws IOException {
        var config = ZooKeeperFiles.config(home.resolve("data"), SECURED);
        EmptyVolumes.format(config, "default");
        addUser(config, "admin", "replaced");
        addUser(config, "admin", "secret");
        addUser(config, "guest", "secret");
        assertThrows(ConfigException.class, () -> addUser(config, "guest", ""));
        try (var log = CapturedLog.of(Broker.class.getName());
                var broker = start(config)) {
            assertEquals(List.of(), log.lines("Nobody can log in"));
            assertEquals(Set.of("SASL_PLAINTEXT"), broker.boundListeners());
            assertEquals(ErrorCode.TOPIC_AUTHORIZATION_FAILED.code(), create(logIn(broker, "guest"), 1));
            assertEquals(0, create(logIn(broker, "admin"), 1));
        }
        addUser(config, "admin", "too late");
        try (var broker = start(config)) {
            assertEquals(ErrorCode.TOPIC_ALREADY_EXISTS.code(), create(logIn(broker, "admin"), 1));
        }
    }

    @Test
    void theControllersAskForCertificatesIfTheBrokersDo() throws IOException {
        var tls = "listeners=SSL://127.0.0.1:0 security.inter.broker.protocol=SSL ssl.client.auth=";
        var mutual = new ClusterRecipe(ZooKeeperFiles.config(home, tls + "required"), Optional.empty()).lines(2);
        assertEquals("required", block(String.join("\n", mutual), 1).get("listener.name.quorum.ssl.client.auth"));
        var open = new ClusterRecipe(ZooKeeperFiles.config(home, tls + "none"), Optional.empty()).lines(2);
        assertTrue(open.toString().contains("ask for no login"), open::toString);
    }

    @Test
    void dataOfKafkaWithZooKeeperStayAsTheyAre() throws IOException {
        var identity = "version=0\nbroker.id=1001\n";
        var file = Files.writeString(home.resolve("meta.properties"), identity);
        var refusal = assertThrows(ConfigException.class, () -> start(ZooKeeperFiles.config(home, OPEN)));
        assertTrue(refusal.getMessage().contains("barnabas mirror"), refusal::getMessage);
        assertEquals(identity, Files.readString(file));
        assertEquals(List.of("meta.properties"), List.of(home.toFile().list()));
    }

    /** Otherwise a broker that has run alone could join with the partitions of another metadata log. */
    @Test
    void thePrintedClusterHasANewId() throws IOException {
        var lines = new ArrayList<String>();
        var config = ZooKeeperFiles.config(home, "broker.id=2 cluster.id=used");
        assertThrows(
                ConfigException.class,
                () -> SingleBrokerCheck.run(config, Map.of("BARNABAS_VARIABLE_PREFIX", "KAFKA_"), lines::add));
        assertTrue(block(String.join("\n", lines), 2).containsKey("CLUSTER_ID"), lines::toString);
        assertFalse(lines.contains("CLUSTER_ID=used"), lines::toString);
    }

    @Test
    void aContainerIsToldItsVariables() throws IOException {
        var lines = new ArrayList<String>();
        var environment = Map.of("BARNABAS_VARIABLE_PREFIX", "KAFKA_CFG_");
        var config =
                ZooKeeperFiles.config(home, "broker.id=2 zookeeper.connect=b:2182,a/chroot super.users=User:CN=a\\,b");
        var refusal = assertThrows(ConfigException.class, () -> SingleBrokerCheck.run(config, environment, lines::add));
        assertTrue(refusal.getMessage().contains("KAFKA_CFG_ZOOKEEPER_SINGLE_BROKER=true"), refusal::getMessage);
        assertTrue(lines.contains("KAFKA_CFG_CONTROLLER_QUORUM_VOTERS=9001@a:2181,9002@b:2182"), lines::toString);
        assertEquals("User:CN=a\\,b", block(String.join("\n", lines), 1).get("KAFKA_SUPER_USERS"));

        var declared = ZooKeeperFiles.config(home, "broker.id=2 zookeeper.single.broker=true");
        assertEquals(1, SingleBrokerCheck.run(declared, environment, lines::add).size());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void thePrintedLinesMakeOneCluster(boolean isSecured) throws Exception {
        var shared = (isSecured ? SECURED : OPEN) + "default.replication.factor=2 zookeeper.connect=127.0.0.1:"
                + FreePorts.take(1).get(0);
        var first = ZooKeeperFiles.keys(home.resolve("first"), shared + " broker.id=-1");
        var second = ZooKeeperFiles.keys(home.resolve("second"), shared + " broker.id=2");
        var parts = new StartedParts();
        try {
            parts.add(follow(second, true));
            parts.add(follow(first, false));
            var broker = parts.add(follow(second, false));
            // With -1, the controller takes default.replication.factor, for which it needs both brokers.
            assertEquals(0, create(isSecured ? logIn(broker, "admin") : new RawClient(broker.port("PLAINTEXT")), -1));
            for (var dir : List.of("first", "second")) {
                Wait.until("a replica", Duration.ofMinutes(1), () -> Files.exists(home.resolve(dir + "/orders-0")));
            }
        } finally {
            parts.close();
        }
    }

    /** Does what the refusal of a broker says, for the controller or for the broker itself. */
    private Broker follow(Map<String, String> written, boolean isController) throws IOException {
        var lines = new ArrayList<String>();
        assertThrows(
                ConfigException.class, () -> SingleBrokerCheck.run(BrokerConfig.of(written), Map.of(), lines::add));
        var printed = String.join("\n", lines);
        assertFalse(printed.contains("secret"), printed);
        var keys = new HashMap<>(written);
        written.forEach((key, value) -> keys.put(key.replace(".sasl_plaintext.", ".quorum."), value));
        keys.keySet().removeIf(key -> isController && !key.matches(".*sasl\\..*|admin.listeners"));
        keys.putAll(block(printed, isController ? 1 : 2));
        var config = BrokerConfig.of(keys);
        assertEquals(
                config.securityProtocol(BrokerConfig.of(written).interBrokerListenerName()),
                config.securityProtocol("QUORUM"));
        EmptyVolumes.format(config, printed.replaceAll("(?s).* -t (\\S+) .*", "$1"));
        if (printed.contains("--add-scram")) {
            addUser(config, "admin", "secret");
        }
        return start(config);
    }

    /** The refusal prints blocks of settings, each below a comment line. They count from 1. */
    private static Map<String, String> block(String printed, int number) throws IOException {
        var properties = new Properties();
        properties.load(new StringReader(printed.split("(?m)^#.*$", -1)[number]));
        return properties.stringPropertyNames().stream().collect(Collectors.toMap(key -> key, properties::getProperty));
    }
}
