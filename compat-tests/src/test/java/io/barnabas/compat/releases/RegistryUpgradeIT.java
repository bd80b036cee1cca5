package io.barnabas.compat.releases;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.barnabas.broker.schema.RegistryClient;
import io.barnabas.broker.schema.RegistryRefusedException;
import io.barnabas.broker.schema.SchemaDefinition;
import io.barnabas.broker.schema.SubjectAdmin;
import io.barnabas.compat.cluster.ChildBroker;
import io.barnabas.compat.cluster.ChildCluster;
import io.barnabas.compat.cluster.Product;
import io.barnabas.compat.cluster.Role;
import io.barnabas.harness.FreePorts;
import io.barnabas.storage.testing.RoomyFolder;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** An operator turns the schema registry on while a cluster of 0.4.0 is upgraded node by node. */
@Tag("long")
@Tag("suite-releases")
class RegistryUpgradeIT {
    private static final SchemaDefinition SCHEMA = new SchemaDefinition("AVRO", "\"string\"", List.of());

    @Test
    void theRegistryWritesOnceAllNodesAreUpgraded(@TempDir(factory = RoomyFolder.class) Path folder) throws Exception {
        var nodes = ChildBroker.unformatted(
                Product.BARNABAS,
                folder,
                List.of(Role.CONTROLLER, Role.BROKER, Role.BROKER),
                Map.of("offsets.topic.replication.factor", "2"),
                List.of("-XX:TieredStopAtLevel=1"));
        for (var node : nodes) {
            Released.FOURTH.installOn(node);
        }
        var url = "http://127.0.0.1:" + FreePorts.take(1).get(0);
        try (var cluster = ChildCluster.started(nodes);
                var client = new RegistryClient(url, Map.of())) {
            var registry = new SubjectAdmin(client);
            cluster.node(2).configure(Map.of("schema.registry.listeners", url));
            upgrade(cluster.node(2));
            assertRefused(registry, "The active controller must be upgraded first");

            upgrade(cluster.node(1));
            assertRefused(registry, "until all nodes support barnabas.version 2");
            assertTrue(cluster.node(3).isRunning());

            upgrade(cluster.node(3));
            int id = registry.register("orders-value", SCHEMA);
            assertEquals(SCHEMA, registry.byId(id, Optional.empty()));
        }
    }

    private static void upgrade(ChildBroker node) throws IOException {
        node.stop();
        node.install(Build.in(Build.SOURCES).distribution());
        node.start();
    }

    private static void assertRefused(SubjectAdmin registry, String words) {
        var refusal = assertThrows(RegistryRefusedException.class, () -> registry.register("orders-value", SCHEMA));
        assertTrue(refusal.getMessage().contains(words), refusal.getMessage());
    }
}
