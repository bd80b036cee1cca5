package io.barnabas.broker.tool.command;

import java.nio.file.Path;
import java.util.Map;

import io.barnabas.broker.testing.TestCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The commands connect to a broker without a registry, while another broker has one. */
@Tag("slow")
class PartialRegistryIT {
    private static final int WITH_REGISTRY = 4;

    private TestCluster cluster;

    @Test
    void plainTextNeverReachesATopicWithASubject(@TempDir Path dir) throws Exception {
        try (var started = TestCluster.start(dir, Map.of())) {
            cluster = started;
            run(0, "", "topic create orders", "");
            cluster.addBroker(WITH_REGISTRY, Map.of("schema.registry.listeners", "http://127.0.0.1:0"));
            awaitMetadata("joined");
            run(0, "\"int\"", "schema register orders-value=- --type avro", "");
            awaitMetadata("registered");
            run(1, "text\n", "produce orders", "Line 1");
            run(0, "7\n", "produce orders", "encoded");
            assertEquals("7\n", run(0, "", "consume orders", ""));

            run(0, "", "schema release --yes", "");
            awaitMetadata("released");
            run(1, "text\n", "produce orders", "Line 1");

            run(0, "", "schema take-over --yes", "");
            cluster.stop(WITH_REGISTRY);
            awaitMetadata("plain");
            run(1, "text\n", "produce orders", "--schema-registry none");
            run(0, "a\n", "produce plain --schema-registry none", "");
            assertEquals("a\n", run(0, "", "consume plain", ""));

            run(0, "", "schema release --yes", "");
            awaitMetadata("unused");
            run(0, "b\n", "produce plain", "");
        }
    }

    /** A broker that knows a new topic also knows all earlier changes. */
    private void awaitMetadata(String topic) throws Exception {
        run(0, "", "topic create " + topic, "");
        cluster.awaitTopics(topic);
    }

    private String run(int code, String input, String command, String notice) {
        var answer = new Running(cluster.running().get(1).bootstrapServers(), input, command).answer();
        assertEquals(code, answer.code(), answer::toString);
        assertTrue(answer.err().contains(notice), answer::toString);
        return answer.out();
    }
}
