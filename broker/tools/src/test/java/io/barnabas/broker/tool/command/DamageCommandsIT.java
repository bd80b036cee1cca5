package io.barnabas.broker.tool.command;

import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

import io.barnabas.broker.client.doctor.FindingKind;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** What an operator sees of damage on a broker that has the only replica, in segments of two batches. */
@Tag("slow")
class DamageCommandsIT extends OnExaminedBroker {
    @BeforeEach
    void fill() throws Exception {
        start(Map.of());
        done("topic create orders --config internal.segment.bytes=2500");
        write(Duration.ZERO);
    }

    @Test
    void aLostRecordIsNamedAndGivenUp() throws Exception {
        assertSays(0, "No damage is known.", "check");
        try (var segment = new RandomAccessFile(file(4, ".log").toFile(), "rw")) {
            segment.seek(500);
            segment.write('?');
        }
        assertSays(
                2,
                "\"firstOffset\":4,\"lastOffset\":4,\"cause\":\"changed-bytes\",\"state\":\"lost\"",
                "check",
                "orders",
                "--json");
        var finding = doctor.awaitFinding(FindingKind.RECORDS_LOST, "CRITICAL", "orders-0", "offsets 4 to 4");
        assertTrue(doctor.apply(finding).err().contains("Nothing was changed."));
        assertSays(2, "lost", "list");

        doctor.apply(finding, "--yes");
        assertSays(0, "given-up", "list");
        doctor.awaitQuiet();
        assertEquals(9, done("consume orders --from beginning --max 9").lines().count());
    }

    @Test
    void recordsBehindACutAreNamedAndRestored() throws Exception {
        stop();
        broker = null;
        // This leaves what a power loss before the first flush would.
        for (var name : List.of(
                ".kafka_cleanshutdown",
                "barnabas-boot",
                "recovery-point-offset-checkpoint",
                "orders-0/barnabas-segments")) {
            Files.deleteIfExists(home.resolve("data").resolve(name));
        }
        try (var segment = new RandomAccessFile(file(4, ".log").toFile(), "rw")) {
            segment.seek(500);
            segment.write('?');
        }
        start(Map.of());

        var finding = doctor.awaitFinding(FindingKind.RECORDS_SET_ASIDE, "orders-0", "offsets 5 to 9");
        assertTrue(doctor.apply(finding).out().contains("orders"));
        done("topic restore orders --as rescued --yes");
        assertEquals(5, done("consume rescued --from beginning --max 5").lines().count());
        doctor.awaitQuiet();
    }

    @Test
    void aMissingIndexIsRebuiltAndTheDiskIsSuspected() throws Exception {
        Files.delete(file(4, ".timeindex"));
        assertSays(0, "repaired", "check", "--broker", "1");
        assertTrue(Files.exists(file(4, ".timeindex")));
        start(Map.of());
        var finding = doctor.awaitFinding(FindingKind.REPLICA_REPAIRED, "orders-0", "may be failing");
        doctor.apply(finding);

        assertTrue(doctor.apply(finding.commands().get(1)).out().contains("WARNING replica-repaired"));
        assertEquals(2, doctor.examine("--accept", "records-lost").code());
        assertEquals(
                0,
                doctor.examine("--accept", "records-lost", "--accept", "replica-repaired")
                        .code());
        var mistyped = doctor.examine("--accept", "repaired");
        assertEquals(1, mistyped.code());
        assertTrue(mistyped.err().contains("must be one of disk-hung, no-controller, "), mistyped::toString);
    }

    @Test
    void theOldestSegmentsMayBeDeletedToFreeSpace() throws Exception {
        stop();
        broker = null;
        Files.delete(file(0, ".log"));
        start(Map.of());
        assertEquals(8, done("consume orders --from beginning --max 8").lines().count());
        assertSays(0, "given-up", "check");
    }

    /** Otherwise the way back would look open to a user who may describe each topic by its name. */
    @Test
    void damageOfTheMetadataNeedsNoRightOnATopic() throws Exception {
        stop();
        broker = null;
        try (var files = Files.walk(home)) {
            Files.delete(files.filter(file -> file.endsWith("vote")).findAny().orElseThrow());
        }
        start(Map.of(
                "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "allow.everyone.if.no.acl.found", "true"));
        assertSays(0, "__cluster_metadata", "list");
        try (var admin = Admin.create(broker.clientSettings())) {
            var ofAnother = new AclBinding(
                    new ResourcePattern(ResourceType.TOPIC, "*", PatternType.LITERAL),
                    new AccessControlEntry("User:shop", "*", AclOperation.ALL, AclPermissionType.ALLOW));
            admin.createAcls(List.of(ofAnother)).all().get();
        }
        await().atMost(Duration.ofMinutes(1)).until(() -> !done("topic list").contains("orders"));

        assertSays(2, "__cluster_metadata", "list");
    }

    @Test
    void wrongNamesAreRefused() {
        assertSays(1, "ordrs", "check", "ordrs");
        assertSays(1, "--broker must be one of [1].", "list", "--broker", "7");
        assertSays(0, "nothing is given up", "give-up", "orders", "--yes");
    }

    private Path file(long baseOffset, String ending) {
        return home.resolve("data/orders-0/" + "%020d".formatted(baseOffset) + ending);
    }

    private void assertSays(int code, String text, String... words) {
        var answer = new Running(broker.bootstrapServers(), "", "damage " + String.join(" ", words)).answer();
        assertEquals(code, answer.code(), answer::toString);
        assertTrue((answer.out() + answer.err()).contains(text), answer::toString);
    }
}
