package io.barnabas.broker;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

import io.barnabas.broker.client.security.ScramAlgorithm;
import io.barnabas.broker.controlplane.quorum.ContainerUsers;
import io.barnabas.broker.format.EmptyVolumes;
import io.barnabas.broker.testing.ZooKeeperFiles;
import io.barnabas.harness.FreePorts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

/** Restarts nodes with other SCRAM users in the variables of their containers. */
@Timeout(180)
@Tag("slow")
class ContainerUsersIT {
    private static final ScramAlgorithm SCRAM = ScramAlgorithm.SHA_256;
    private static final Map<String, String> FIRST = Map.of("shop", "leaked", "former", "a");
    private static final Map<String, String> SECOND = Map.of("shop", "new", "audit", "b");

    @TempDir
    Path home;

    @Test
    void changedVariablesTakeEffectWithoutAnyPermission() throws IOException {
        var keys = "host.name=127.0.0.1 port=0 authorizer.class.name=kafka.security.authorizer.AclAuthorizer";
        assertUsers(FIRST, start("alone", keys, FIRST));
        assertUsers(SECOND, start("alone", keys, SECOND));
        assertUsers(Map.of(), start("alone", keys, Map.of()));
    }

    @Test
    void aRestartWithUnchangedVariablesUndoesNothing() throws Exception {
        var address = "127.0.0.1:" + FreePorts.take(1).get(0);
        var quorum = "controller.listener.names=CONTROLLER controller.quorum.voters=9@" + address;
        var broker = quorum + " process.roles=broker listeners=PLAINTEXT://127.0.0.1:0 node.id=";
        var controller = start(
                "controller", quorum + " process.roles=controller node.id=9 listeners=CONTROLLER://" + address, FIRST);
        try (controller) {
            assertUsers(FIRST, start("one", broker + 1, FIRST));
            assertUsers(FIRST, start("two", broker + 2, FIRST));
            assertUsers(SECOND, start("one", broker + 1, SECOND));
            assertUsers(SECOND, start("two", broker + 2, FIRST));
            assertUsers(SECOND, start("two", broker + 2, SECOND));
        }
    }

    private Broker start(String node, String keys, Map<String, String> passwords) throws IOException {
        var config = ZooKeeperFiles.config(home.resolve(node), keys);
        var text = new StringBuilder();
        passwords.forEach((name, password) -> text.append(String.join("\n", SCRAM.mechanism(), name, password, "")));
        var file = Files.writeString(home.resolve("users"), text);
        EmptyVolumes.format(config, "default");
        ContainerUsers.addToNewCluster(config, file);
        return Broker.start(config, Optional.of(file), () -> {}, stop -> {});
    }

    /** Also stops the broker. */
    private static void assertUsers(Map<String, String> passwords, Broker broker) {
        try (broker) {
            var stored = broker.cluster().image().scram();
            assertEquals(passwords.keySet(), stored.users());
            passwords.forEach((name, password) -> {
                var credential = stored.credential(name, SCRAM.type());
                var salted = SCRAM.saltedPassword(password, credential.salt(), credential.iterations());
                assertArrayEquals(SCRAM.storedKey(salted), credential.storedKey(), name);
            });
        }
    }
}
