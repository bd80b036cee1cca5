package io.barnabas.broker.tool;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.controlplane.quorum.InitialFeatures;
import io.barnabas.metadata.image.BarnabasVersion;
import org.apache.kafka.common.metadata.FeatureLevelRecord;
import org.apache.kafka.metadata.storage.Formatter;
import org.apache.kafka.server.common.MetadataVersion;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

/** The feature levels that {@code format --feature} gives a new cluster are those of Kafka's formatter. */
class FormatFeaturesTest {
    private static final String CLUSTER_ID = "4L6g3nShT-eMCtK--X86sw";
    private static final PrintStream SILENT = new PrintStream(OutputStream.nullOutputStream());

    @TempDir
    private Path dir;

    static IntStream levels() {
        return IntStream.rangeClosed(
                MetadataVersion.MINIMUM_VERSION.featureLevel(),
                MetadataVersion.latestProduction().featureLevel());
    }

    @ParameterizedTest
    @MethodSource("levels")
    void theOtherFeaturesFollowTheMetadataVersion(int level) throws Exception {
        assertSameAsKafka("metadata.version=" + level);
    }

    @Test
    void aFeatureThatIsNamedKeepsItsLevelWhereverItStands() throws Exception {
        assertSameAsKafka("transaction.version=1", "metadata.version=21", "group.version=1");
    }

    @Test
    void aFeatureThatTheMetadataVersionCannotRecordIsRefused() throws IOException {
        String[] features = {"metadata.version=21", "eligible.leader.replicas.version=1"};
        assertThrows(IllegalArgumentException.class, () -> levelsOfKafka(features));
        assertEquals(1, format(features));
        assertFalse(Files.exists(dir.resolve("ours")));
    }

    @Test
    void aClusterCanBeginBelowOurLatestLevelButNotAbove() throws IOException {
        assertEquals(1, format("barnabas.version=" + (BarnabasVersion.HIGHEST + 1)));
        assertEquals(0, format("barnabas.version=0"));
        assertEquals(
                (short) 0,
                InitialFeatures.read(BrokerConfig.load(configFile(), Map.of())).get("barnabas.version"));
    }

    private void assertSameAsKafka(String... features) throws Exception {
        assertEquals(0, format(features));
        assertEquals(levelsOfKafka(features), InitialFeatures.read(BrokerConfig.load(configFile(), Map.of())));
    }

    private int format(String... features) throws IOException {
        Files.writeString(configFile(), """
                process.roles=controller
                node.id=1
                listeners=CONTROLLER://127.0.0.1:9093
                controller.listener.names=CONTROLLER
                controller.quorum.voters=1@127.0.0.1:9093
                log.dirs=%s
                """.formatted(dir.resolve("ours")));
        var arguments = new ArrayList<>(
                List.of("format", "-t", CLUSTER_ID, "-c", configFile().toString()));
        for (var feature : features) {
            arguments.addAll(List.of("--feature", feature));
        }
        return StorageTool.run(arguments, SILENT, SILENT);
    }

    private Path configFile() {
        return dir.resolve("server.properties");
    }

    private Map<String, Short> levelsOfKafka(String... features) throws Exception {
        var data = dir.resolve("kafka").toString();
        var formatter = new Formatter()
                .setPrintStream(SILENT)
                .setClusterId(CLUSTER_ID)
                .setNodeId(1)
                .setControllerListenerName("CONTROLLER")
                .setMetadataLogDirectory(data)
                .addDirectory(data);
        for (var feature : features) {
            formatter.setFeatureLevel(feature.split("=", 2)[0], Short.valueOf(feature.split("=", 2)[1]));
        }
        formatter.run();
        var levels = new TreeMap<String, Short>();
        for (var record : formatter.bootstrapMetadata().records()) {
            if (record.message() instanceof FeatureLevelRecord feature) {
                levels.put(feature.name(), feature.featureLevel());
            }
        }
        return levels;
    }
}
