package io.barnabas.broker.tool.command;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

import io.barnabas.broker.tool.command.MirrorPair.End;
import io.barnabas.harness.FreePorts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The commands log in to the source with a user that the target rarely needs, so their warnings name it separately. */
@Tag("slow")
class MirrorOwnUserIT {
    private static final String SCRAM = "org.apache.kafka.common.security.scram.ScramLoginModule required";
    private static final String OWN =
            "Not copied for the source's user mirror: its ACLs on the cluster and its password";

    @Test
    void isSetApartFromTheUsersThatMustMove(@TempDir Path folder) throws Exception {
        var ports = FreePorts.take(2);
        var secured = "127.0.0.1:" + ports.get(1);
        var listeners = "PLAINTEXT://127.0.0.1:" + ports.get(0) + ",LOGIN://" + secured;
        var file = Files.write(
                folder.resolve("source.properties"),
                List.of("bootstrap.servers=" + secured, "security.protocol=SASL_PLAINTEXT"));
        var ofSource = new HashMap<>(OnMirrorPair.WITH_ACLS);
        ofSource.putAll(Map.of(
                "listeners",
                listeners + ",CONTROLLER://127.0.0.1:0",
                "advertised.listeners",
                listeners,
                "listener.security.protocol.map",
                "PLAINTEXT:PLAINTEXT,LOGIN:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT",
                "sasl.enabled.mechanisms",
                "SCRAM-SHA-256,SCRAM-SHA-512",
                "listener.name.login.scram-sha-256.sasl.jaas.config",
                SCRAM + ";",
                "listener.name.login.scram-sha-512.sasl.jaas.config",
                SCRAM + ";"));
        var ofTarget = new HashMap<>(OnMirrorPair.WITH_ACLS);
        ofTarget.put("mirror.source.config", file.toString());
        try (var pair = new MirrorPair(folder, ofSource, ofTarget)) {
            var from = " --from-config " + file;
            pair.source.done("topic create orders");
            pair.source.done("user add mirror --write-java " + file);
            pair.source.done("acl allow mirror read,describe-configs topic:*");
            pair.source.done("acl allow mirror describe group:*");
            pair.source.done("acl allow mirror describe,describe-configs cluster");
            pair.source.shows("acl list", "describe-configs +cluster");

            var report =
                    pair.target.shows("assess --measure 0" + from, "user mirror needs credentials and permissions");
            assertFalse(report.out().contains("--passwords"), report::toString);
            assertTrue(report.out().contains("Grant it ALTER on the cluster, or stop the writers"), report::toString);

            pair.source.done("acl deny mirror all topic:secret");
            var start = "mirror start" + from + " --accept uncopied-topics:topic:secret";
            pair.target.shows("assess --measure 0" + from, Pattern.quote("  barnabas " + start + "\n"));
            pair.target.refuses("mirror start --yes" + from, "hides from its user");
            pair.target.shows(start + " --yes", OWN);
            var alone = pair.target.done("mirror sync" + from);
            assertTrue(alone.contains(OWN), alone);
            assertEquals(
                    1, alone.lines().filter(line -> line.startsWith("WARN")).count(), alone);

            pair.source.done("user add shop --generate");
            pair.source.done("acl allow shop describe cluster");
            pair.target.shows("mirror sync" + from, "passwords: shop\\..*" + OWN);

            var wrong = Files.writeString(folder.resolve("passwords"), "shop=typo");
            pair.target.refuses("mirror sync --passwords " + wrong + from, "for these users: shop.");
            pair.target.shows("acl list shop", "describe +cluster");
            removeItsRights(pair.target);
            removeItsRights(pair.source);
            pair.source.done("acl remove mirror describe,describe-configs,alter cluster");
            pair.source.done("user remove mirror");
            pair.target.shows("acl list mirror", "There are no such ACLs");
            pair.source.shows("acl list mirror", "There are no such ACLs");
        }
    }

    /** Runs the commands with which docs/reference/migration.md removes the ACLs of this user. */
    private static void removeItsRights(End end) {
        end.shows("acl list mirror", "topic:\\*");
        end.done("acl remove --deny mirror all topic:secret");
        end.done("acl remove mirror read,write,describe-configs topic:*");
        end.done("acl remove mirror read,describe group:*");
    }
}
