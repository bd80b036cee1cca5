package io.barnabas.compat.image;

import java.io.IOException;
import java.nio.file.Path;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** Where the image puts the records, and where it finds them. */
@Tag("slow")
class ImageVolumesTest {
    private ContainerSetUp container;

    @BeforeEach
    void create(@TempDir Path root) throws IOException {
        container = new ContainerSetUp(root);
    }

    @ParameterizedTest
    @CsvSource({
        "KAFKA_NUM_PARTITIONS=2, /tmp, /var/lib/kafka/data",
        "KAFKA_PROCESS_ROLES=broker, /tmp, /tmp/kafka-logs",
        "KAFKA_PROCESS_ROLES=broker, /var/lib/kafka/data, /var/lib/kafka/data",
        "KAFKA_PROCESS_ROLES=broker, /var/lib/kafka, /var/lib/kafka/kafka-logs",
        "KAFKA_PROCESS_ROLES=broker, /tmp/kafka-logs, /tmp/kafka-logs",
        "KAFKA_NODE_ID=1, /tmp/kraft-combined-logs, /tmp/kraft-combined-logs",
        "KAFKA_ZOOKEEPER_CONNECT=zk, /kafka, /kafka/kafka-logs",
        "KAFKA_CFG_NODE_ID=0, /bitnami, /bitnami/kafka/data",
        "KAFKA_CFG_NODE_ID=0, /bitnami/kafka/data, /bitnami/kafka/data",
        "KAFKA_CFG_NODE_ID=0, /var/lib/kafka/data, /var/lib/kafka/data"
    })
    void aNewNodeUsesTheMountedVolume(String variable, String mount, String directory) throws IOException {
        container.with(variable).mount(mount).assertKeys("log.dirs=" + directory);
    }

    @ParameterizedTest
    @CsvSource({
        "KAFKA_PROCESS_ROLES=broker, /var/lib/kafka/data, /tmp/kafka-logs",
        "KAFKA_CFG_NODE_ID=1, /bitnami/kafka, /var/lib/kafka/data",
        "KAFKA_CFG_LOG_DIRS=/elsewhere, /elsewhere, /var/lib/kafka/data",
        "KAFKA_LOG_DIR=/elsewhere, /elsewhere, /var/lib/kafka/data",
        "KAFKA_ZOOKEEPER_CONNECT=zk, /kafka, /var/lib/kafka/data",
        "KAFKA_ZOOKEEPER_CONNECT=zk, /kafka, /kafka/kafka-logs-0123456789ab"
    })
    void existingDataWins(String variable, String mount, String directory) throws IOException {
        container.with(variable).mount(mount).file(directory + "/meta.properties", "");
        container.assertKeys("log.dirs=" + directory);
    }

    @Test
    void aVariableThatEarlierReleasesIgnoredHidesNoRecords() throws IOException {
        container.file(
                "/mnt/shared/config/server.properties",
                "log.dirs=" + container.path("/a") + ", " + container.path("/b"));
        container.file("/a/meta.properties", "").file("/b/meta.properties", "");
        container.with("KAFKA_CFG_LOG_DIRS=" + container.path("/new")).assertKeys("log.dirs=/a, /b");
        container.file("/bitnami/kafka/data/meta.properties", "").assertKeys("log.dirs=/a, /b");
        container.assertSaid("The data in '/bitnami/kafka/data' is not used");
    }

    @Test
    void theDirectoryForTheMetadataWinsOnlyWithTopics() throws IOException {
        container.mount("/bitnami").with("KAFKA_METADATA_LOG_DIR=" + container.path("/var/lib/kafka/data"));
        container.file("/var/lib/kafka/data/meta.properties", "").assertKeys("log.dirs=/bitnami/kafka/data");
        container.file("/var/lib/kafka/data/orders-0/0.log", "").assertKeys("log.dirs=/var/lib/kafka/data");
    }

    @ParameterizedTest
    @CsvSource({
        "/var/lib/kafka, /var/lib/kafka",
        "/bitnami/kafka, /bitnami/kafka",
        "/var/lib/kafka/data, /var/lib/kafka/data/kafka/data",
        "/kafka, /kafka/data"
    })
    void aNewNodeDoesNotStartBesideTheDataOnItsVolume(String mount, String directory) throws IOException {
        container
                .mount(mount)
                .file(directory + "/meta.properties", "")
                .assertRefused("'" + directory + "' has the data");
        container.with("KAFKA_LOG_DIRS=" + container.path(directory)).assertKeys("log.dirs=" + directory);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            KAFKA_LOG_DIRS=~/var/lib/kafka/data | /var/lib/kafka | anonymous volume, not on the one at /var/lib/kafka,
            KAFKA_ZOOKEEPER_CONNECT=zk | /kafka/kafka-logs-old-name | anonymous volume
            KAFKA_LOG_DIRS=~/var/lib/kafka/data-1 | /var/lib/kafka/data | /var/lib/kafka/data-1 is not on a volume
            KAFKA_LOG_DIRS=~/a, ~/b | /a | WARN /b is not on a volume
            KAFKA_METADATA_LOG_DIR=~/b | /var/lib/kafka/data | /b is not on a volume
            """)
    void eachDirectoryThatMissesTheVolumeIsNamed(String variable, String mount, String warning) throws IOException {
        container
                .with(variable.replace("~", container.path("").toString()))
                .mount(mount)
                .keys();
        container.assertSaid(warning);
    }

    @Test
    void theUserChoosesBetweenTwoDirectoriesWithData() throws IOException {
        container.mount("/bitnami").file("/bitnami/kafka/data/orders-0/0.log", "");
        container.file("/var/lib/kafka/data/meta.properties", "").assertRefused("Set KAFKA_LOG_DIRS");
        container.with("KAFKA_CFG_LOG_DIRS=/empty, " + container.path("/bitnami/kafka/data") + " ");
        container.assertRefused("Several directories");
        container
                .with("KAFKA_LOG_DIRS=" + container.path("/var/lib/kafka/data"))
                .assertKeys("log.dirs=/var/lib/kafka/data");
        container.assertSaid("The data in '/bitnami/kafka/data' is not used");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "log.dir=/a/b",
                "log.dirs : /a/b\r\n",
                "# c\\\n\tlog.dirs /a\\\r\n  /b\n",
                "a=b\rlog.dirs=/a/b\r",
                "log\\.dirs=/a/b"
            })
    void theDirectoryOfAMountedFileStays(String text) throws IOException {
        container.file("/mnt/shared/config/server.properties", text).file("/tmp/kafka-logs/meta.properties", "");
        var keys = container.keys();
        assertEquals("/a/b", keys.getOrDefault("log.dirs", keys.get("log.dir")));
        container.assertSaid("/a/b is not on a volume");
    }

    @Test
    void aNodeThatIgnoredBitnamisVariablesKeepsItsIdButJoinsNoCluster() throws IOException {
        container
                .file("/var/lib/kafka/data/meta.properties", "node.id=1\n")
                .file("/var/lib/kafka/data/__cluster_metadata-1/log", "");
        container.with("KAFKA_CFG_NODE_ID=0", "KAFKA_CFG_CONTROLLER_QUORUM_VOTERS=0@a:9093");
        container.assertKeys("node.id=1", "controller.quorum.voters=1@a:9093");
        container.with("KAFKA_CFG_CONTROLLER_QUORUM_VOTERS=0@a:9093,1@b:9093").assertRefused("a cluster of its own");
    }
}
