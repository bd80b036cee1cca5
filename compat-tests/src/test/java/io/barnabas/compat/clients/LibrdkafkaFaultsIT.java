package io.barnabas.compat.clients;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;

import io.barnabas.compat.cluster.ChildCluster;
import io.barnabas.compat.cluster.Extras;
import io.barnabas.compat.cluster.Product;
import io.barnabas.compat.cluster.Role;
import io.barnabas.compat.releases.Build;
import io.barnabas.compat.schemas.StockClient;
import io.barnabas.harness.TestProcesses;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** Runs the recipes of docs/guides/test-failures.md with librdkafka and {@code barnabas fault}. */
@Tag("suite-tools")
class LibrdkafkaFaultsIT {
    @TempDir
    Path home;

    @Test
    @Tag("slow")
    void onOneNode() throws IOException {
        runRecipes(1);
    }

    @Test
    @Tag("long")
    void onThreeNodes() throws IOException {
        runRecipes(3);
    }

    private void runRecipes(int count) throws IOException {
        var recipes = StockClient.python("failure_recipes.py");
        var settings = Map.of(
                "test.faults.enable",
                "true",
                "default.replication.factor",
                Integer.toString(count),
                "group.initial.rebalance.delay.ms",
                "0");
        var nodes = Extras.NONE.prepare(Product.BARNABAS, home, Collections.nCopies(count, Role.BOTH), null, settings);
        try (var cluster = ChildCluster.started(nodes)) {
            var bin = Build.in(Build.SOURCES).distribution().resolve("bin");
            recipes.environment().put("PATH", bin + File.pathSeparator + System.getenv("PATH"));
            recipes.environment().put("BARNABAS_SERVER", cluster.bootstrapServers());
            var exit = TestProcesses.run(recipes, Duration.ofMinutes(5));
            assertEquals(0, exit.code(), exit.text());
        }
    }
}
