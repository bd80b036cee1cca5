package io.barnabas.compat.releases;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

import io.barnabas.harness.FreePorts;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** Adds and removes a node of a cluster on this machine, and finds the JSON fields of these commands. */
final class LocalClusterNames {
    private LocalClusterNames() {}

    static Set<String> of(Build build, Path parent) throws IOException, InterruptedException {
        var folder = Files.createDirectory(parent.resolve("local"));
        var ports = FreePorts.take(20);
        var server = "localhost:" + ports.get(0);
        var commands = new BuildCommands(build, folder, server);
        try {
            cluster(build, folder, "start --nodes 1 --port " + ports.get(0));
            commands.run(0, "cluster add --yes --data cluster");
            commands.run(0, "cluster remove 2 --yes --data cluster");
            Files.write(
                    folder.resolve("joining.properties"),
                    List.of(
                            "process.roles=broker",
                            "node.id=3",
                            "listeners=PLAINTEXT://localhost:" + ports.get(19),
                            "controller.listener.names=CONTROLLER",
                            "controller.quorum.bootstrap.servers=localhost:" + ports.get(1),
                            "log.dirs=" + folder.resolve("joining")));
            commands.run(0, "format --join " + server + " --config joining.properties --yes");
        } finally {
            cluster(build, folder, "stop");
        }
        return commands.fields();
    }

    private static void cluster(Build build, Path folder, String action) throws IOException, InterruptedException {
        var outcome = build.run(folder, List.of(("barnabas cluster " + action + " --data cluster").split(" ")));
        assertEquals(0, outcome.status(), outcome::toString);
    }
}
