package io.barnabas.compat.operation;

import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Stream;

import io.barnabas.compat.mirror.Guide;
import io.barnabas.storage.testing.FreePorts;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertTrue;

/** Runs docs/guides/schema-registry.md with {@code bin/barnabas}. */
@Tag("long")
@Tag("suite-schemas")
@Timeout(600)
class SchemaGuideIT {
    @TempDir
    Path home;

    @AfterEach
    void endNodes() throws IOException {
        Guide.endNodesIn(home);
    }

    private static void assertHas(String printed, String... texts) {
        assertTrue(Stream.of(texts).allMatch(printed::contains), printed);
    }

    @Test
    void theCommandsDoWhatTheGuideSays() throws IOException {
        var start = "cluster start --port " + FreePorts.take(20).get(0);
        try (var guide = new Guide("schema-registry.md", home, block -> block.replace("cluster start", start))) {
            guide.run("--schema-registry");
            assertHas(guide.run("produce"), "Registered version 1 of orders-value", "{\"id\":7}");
            assertHas(guide.run("schema check"), "is incompatible", "city", "exit code 2");
            assertHas(guide.run("schema list"), "Registered version 2", "This is version 1");
            assertHas(guide.run("--set"), "BACKWARD_TRANSITIVE");
            assertHas(guide.run("--reference"), "Registered version 1 of refunds-value");
            assertHas(
                    guide.run("*.proto"),
                    "version 2 of orders-value",
                    "version 1 of money",
                    "version 1 of refunds-value");
            assertHas(guide.run("schema delete"), "Deleted all 2 versions", "{\"id\":7}");
            assertHas(guide.run("--secure"), "registry is at https://", "Registered version 1 of orders-value");
            guide.run("cluster stop");
            guide.assertComplete();
        }
    }
}
