package io.barnabas.broker.format;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.config.ConfigException;
import io.barnabas.protocol.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class EmptyVolumesTest {
    private static final Map<String, String> STATIC = Map.of("controller.quorum.voters", "1@a:9093,2@b:9093,3@c:9093");
    private static final Map<String, String> DYNAMIC = Map.of("controller.quorum.bootstrap.servers", "a:9093,b:9093");

    @TempDir
    Path dir;

    private BrokerConfig node(String roles, Map<String, String> quorum, String clusterId) {
        var keys = new HashMap<>(quorum);
        keys.put("process.roles", roles);
        keys.put("node.id", roles.equals("broker") ? "4" : "1");
        keys.put(
                "listeners",
                roles.replace("broker", "PLAINTEXT://a:9092").replace("controller", "CONTROLLER://a:9093"));
        keys.put("controller.listener.names", "CONTROLLER");
        keys.put("log.dirs", dir.resolve("one") + "," + dir.resolve("two"));
        keys.put("cluster.id", clusterId);
        return BrokerConfig.of(keys);
    }

    private static String start(BrokerConfig config) {
        EmptyVolumes.format(config, "default");
        return DirectoryIdentity.ensure(config);
    }

    @ParameterizedTest
    @CsvSource({"'broker,controller',true", "controller,true", "broker,true", "broker,false"})
    void everyKindOfNodeIsFormattedOnce(String roles, boolean isStatic) throws IOException {
        var config = node(roles, isStatic ? STATIC : DYNAMIC, "");
        assertEquals("default", start(config));
        var first = DirectoryIdentity.read(dir.resolve("two")).directoryId();
        assertEquals("default", start(config));
        assertEquals(first, DirectoryIdentity.read(dir.resolve("two")).directoryId());
    }

    @Test
    void theConfiguredIdReplacesTheDefault() {
        assertEquals("mine", start(node("broker", STATIC, "mine")));
    }

    /** Earlier images chose a random id. A first start may also have ended between two directories. */
    @Test
    void aFormattedVolumeKeepsItsId() throws IOException {
        DirectoryIdentity.format(dir.resolve("two"), "random", 4, Uuid.random());
        assertEquals("random", start(node("broker", STATIC, "")));
    }

    @Test
    void nothingIsFormattedBesideData() throws IOException {
        Files.createDirectories(dir.resolve("two/orders-0"));
        assertThrows(ConfigException.class, () -> start(node("broker", STATIC, "")));
        assertFalse(Files.exists(dir.resolve("one")) || Files.exists(dir.resolve("two/meta.properties")));
    }

    @Test
    void aControllerWithoutKnownVotersIsRefusedAsByApacheKafkasImage() {
        var refusal = assertThrows(ConfigException.class, () -> start(node("controller", DYNAMIC, "")));
        assertTrue(refusal.getMessage().contains("Set KAFKA_CONTROLLER_QUORUM_VOTERS"), refusal::getMessage);
        assertFalse(Files.exists(dir.resolve("one")));
    }

    @Test
    void aVolumeThatCannotBeWrittenIsNamed() throws IOException {
        Files.createFile(dir.resolve("one"));
        var refusal = assertThrows(ConfigException.class, () -> start(node("broker", STATIC, "")));
        assertTrue(refusal.getMessage().contains(dir.resolve("one") + " cannot be written"), refusal::getMessage);
    }
}
