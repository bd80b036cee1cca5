package io.barnabas.broker.plugin;

import java.io.File;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;

import javax.management.ObjectName;

import org.apache.kafka.common.metrics.Gauge;
import org.apache.kafka.common.metrics.Monitorable;
import org.apache.kafka.common.metrics.PluginMetrics;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class PluginLoaderTest {
    private static final String KIND = "common.metrics.Monitorable";

    @TempDir
    Path folder;

    public static final class MonitoredPlugin implements Monitorable {
        @Override
        public void withPluginMetrics(PluginMetrics metrics) {
            metrics.addMetric(
                    metrics.metricName("calls", "", new LinkedHashMap<>()), (Gauge<Integer>) (config, now) -> 7);
        }
    }

    private static Path placeOf(Class<?> type) throws Exception {
        return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
    }

    private PluginLoader withKafka() throws Exception {
        Files.createSymbolicLink(
                Files.createDirectories(folder.resolve("my plugin/lib")).resolve("clients.jar"),
                placeOf(Monitorable.class));
        return new PluginLoader(Map.of(PluginLoader.KEY, folder + " , " + placeOf(getClass()) + ","), Map.of());
    }

    private static void assertSays(String words, Executable action) {
        var message = assertThrows(PluginException.class, action).getMessage();
        assertTrue(message.contains(words), message);
    }

    @Test
    void aPluginSeesOnlyItsJarsAndSlf4j() throws Exception {
        var loader = withKafka();
        assertEquals(loader.classLoader(), loader.kafka(KIND).type().getClassLoader());
        assertEquals(Logger.class, loader.load(Logger.class.getName()).type());
        assertSays("io.netty.channel.Channel is missing", () -> loader.load("io.netty.channel.Channel"));
        assertSays("Check its name", () -> loader.load("com.example.Mistyped"));
        assertSays("do not see Barnabas's libs", () -> loader.load("io.netty.channel.Channel"));
        assertSays("belongs to Kafka's server", () -> loader.load("kafka.server.KafkaConfig"));
        assertSays("does not implement", () -> loader.create("a.key", "java.lang.Object", KIND));
    }

    @Test
    void classpathHasWildcardsAndMayNameWhatDoesNotExist() throws Exception {
        Files.createSymbolicLink(folder.resolve("clients.JAR"), placeOf(Monitorable.class));
        var loader = new PluginLoader(
                Map.of(),
                Map.of("CLASSPATH", String.join(File.pathSeparator, "", folder + "/absent/*", folder + "/*")));
        assertEquals(loader.classLoader(), loader.kafka(KIND).type().getClassLoader());
        assertSays("does not exist", () -> new PluginLoader(Map.of(PluginLoader.KEY, folder + "/absent"), Map.of())
                .kafka(KIND));
    }

    @Test
    void theMetricsOfAPluginAreAnMBeanUntilItIsClosed() throws Exception {
        var server = ManagementFactory.getPlatformMBeanServer();
        var name = new ObjectName("kafka.server:type=plugins,config=a.key,class=MonitoredPlugin");
        try (var plugin = withKafka().create("a.key", MonitoredPlugin.class.getName(), KIND)) {
            plugin.monitor(Map.of());
            assertEquals(7, server.getAttribute(name, "calls"));
        }
        assertFalse(server.isRegistered(name));
    }
}
