package io.barnabas.containers;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Map;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Checks that the files in docs/examples work. {@link RecreatedContainersIT} runs the one with three nodes. */
class ExamplesIT {
    @Test
    void theComposeFileStartsABrokerThatBecomesHealthy() throws Exception {
        try (var compose = new Compose("docker-compose.yml", Images.barnabas())) {
            compose.run("up", "-d");
            compose.awaitHealthy("kafka");
            try (var admin = Admin.create(Map.of("bootstrap.servers", "localhost:9092"))) {
                assertEquals(
                        "4L6g3nShT-eMCtK--X86sw",
                        admin.describeCluster().clusterId().get());
            }
        }
    }

    @Test
    void theWorkflowUsesExistingFilesOnly() throws IOException {
        var steps = new ArrayList<JsonNode>();
        var workflow = new YAMLMapper()
                .readTree(Compose.EXAMPLES.resolve("github-actions.yml").toFile());
        workflow.at("/jobs/test/steps").forEach(steps::add);
        assertFalse(steps.isEmpty());
        for (var step : steps) {
            assertTrue(step.has("uses") || step.has("run"), step::toString);
            for (var word : step.path("run").asText().split("\\s+")) {
                // The workflow checks this project out into the folder "barnabas".
                if (word.startsWith("barnabas/")) {
                    var file = Images.PROJECT.resolve(word.substring("barnabas/".length()));
                    assertTrue(Files.exists(file), () -> "There is no " + file);
                    assertTrue(word.endsWith(".yml") || Files.isExecutable(file), () -> file + " cannot be executed");
                }
            }
        }
    }
}
