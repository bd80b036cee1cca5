package io.barnabas.broker.tool.command;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;

import io.barnabas.broker.registry.state.JsonFields;
import io.barnabas.broker.testing.ForeignRegistry;
import io.barnabas.broker.testing.KnownSchemas;
import io.barnabas.protocol.message.JoinGroupRequest;
import io.barnabas.protocol.message.JoinGroupResponse;
import io.barnabas.protocol.message.LeaveGroupRequest;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

import static io.barnabas.broker.testing.KnownSchemas.ANY_PORT;
import static io.barnabas.broker.testing.KnownSchemas.LISTENERS;
import static io.barnabas.broker.tool.command.BackedUpCluster.assertHas;
import static io.barnabas.protocol.schema.SchemaTopic.NAME;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

/** Another registry and the built-in one take turns on one topic. */
@Tag("slow")
class SchemaTakeOverIT extends OnOneStore {
    private static final String GROUP = "schema-registry";
    private final KnownSchemas known = new KnownSchemas();

    @Test
    void anotherRegistryWorksUntilTheTakeOverAndAfterTheRelease() throws Exception {
        var cluster = start("one", LISTENERS, ANY_PORT);
        var node = cluster.node();
        assertHas(node.done("schema status --json"), "\"state\":\"absent\"");
        var foreign = new ForeignRegistry(node.servers(), known).create();
        known.assertServedBy(node.registry());
        KnownSchemas.assertReadOnly(node.registry());
        refusesWhileOthersWrite(cluster);
        assertHas(node.done("schema take-over"), "Nothing was changed");
        foreign.register();

        node.done("schema take-over --yes");
        assertHas(node.done("schema status --json"), "\"state\":\"writing\"");
        assertEquals(10_014, known.register(node.registry(), "Ours"));
        assertViolation(foreign::register);
        assertViolation(() -> cluster.deleteBefore(NAME, 1));
        assertViolation(() -> node.admin().deleteTopics(List.of(NAME)).all().get());
        assertViolation(() -> node.admin()
                .createPartitions(Map.of(NAME, NewPartitions.increaseTo(2)))
                .all()
                .get());
        for (var unsafe : List.of(
                "cleanup.policy=compact,delete", "durability=replicated", "unclean.leader.election.enable=true")) {
            node.refuses("config set topic _schemas " + unsafe, "schema release");
        }
        node.refuses("config unset topic _schemas cleanup.policy", "schema release");

        node.done("schema release --yes");
        KnownSchemas.assertReadOnly(node.registry());
        foreign.register();
        known.assertServedBy(node.registry());
    }

    @Test
    void theReleaseListsTheTextsThatAnotherRegistryMayNotFind() throws Exception {
        var node = start("one", LISTENERS, ANY_PORT).node();
        var text = "syntax = \"proto3\";\n\nmessage M {\n  map<int32, int32> a = 1;\n}\n";
        var foreign = new ForeignRegistry(node.servers(), known).create();
        for (var subject : List.of("former", "gone")) {
            foreign.write(
                    "{\"keytype\":\"SCHEMA\",\"subject\":\"" + subject + "\",\"version\":1,\"magic\":1}",
                    JsonFields.print(Map.of("id", 900, "schemaType", "PROTOBUF", "schema", text)));
        }
        node.done("schema take-over --yes");
        node.done("schema delete gone --yes");
        KnownSchemas.succeed(
                "POST", node.registry() + "/subjects/new/versions", Map.of("schemaType", "PROTOBUF", "schema", text));

        assertHas(node.done("schema release"), "its schema:\n- former [1]\nConsumers", "Nothing was changed");
        assertHas(node.done("schema release --yes"), "- former [1]", "auto.register.schemas=true", "read-only now");
    }

    private static void refusesWhileOthersWrite(BackedUpCluster cluster) throws Exception {
        try (var client = cluster.node().client();
                var producer = cluster.topics().producer("transactional.id", "open")) {
            var protocol = new JoinGroupRequest.JoinGroupRequestProtocol().name("v0");
            JoinGroupResponse joined = client.askCoordinator(
                    GROUP,
                    new JoinGroupRequest()
                            .groupId(GROUP)
                            .groupInstanceId("first")
                            .protocolType("sr")
                            .protocols(List.of(protocol))
                            .sessionTimeoutMs(300_000)
                            .rebalanceTimeoutMs(300_000));
            assertEquals(0, joined.errorCode());
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>(NAME, "junk", "junk")).get();

            cluster.node().refuses("schema take-over --yes", "schema-registry has members");
            assertHas(cluster.node().done("schema status"), "has members", "open transaction");

            producer.abortTransaction();
            client.askCoordinator(
                    GROUP,
                    new LeaveGroupRequest()
                            .groupId(GROUP)
                            .members(List.of(new LeaveGroupRequest.MemberIdentity().memberId(joined.memberId()))));
            cluster.node().shows("schema status --json", "\"obstacles\":\\[]");
        }
    }

    private static void assertViolation(Executable change) {
        assertInstanceOf(
                PolicyViolationException.class,
                assertThrows(ExecutionException.class, change).getCause());
    }

    @Test
    void compactionKeepsEverySpellingAndFreesNoId() throws Exception {
        var cluster = start("one", LISTENERS, ANY_PORT, "log.cleaner.backoff.ms", "50");
        new ForeignRegistry(cluster.node().servers(), known).create();
        cluster.node().done("schema take-over --yes");
        var url = cluster.node().registry();
        var kept = known.copy();
        known.register(url, "Purged");
        for (var query : List.of("", "?permanent=true")) {
            assertEquals(
                    200,
                    KnownSchemas.send("DELETE", url + "/subjects/PurgedJSON" + query, Map.of())
                            .statusCode());
        }

        cluster.topics().set(NAME, "segment.ms", "1", "min.cleanable.dirty.ratio", "0", "delete.retention.ms", "0");
        await().atMost(Running.PATIENCE).until(() -> {
            // Only a new record rolls the segment.
            KnownSchemas.succeed("PUT", url + "/config/other", Map.of("compatibility", "NONE"));
            KnownSchemas.succeed("DELETE", url + "/config/other", Map.of());
            return !cluster.node().read(NAME).contains("PurgedJSON");
        });
        stop(cluster);

        var restarted = start("one", LISTENERS, ANY_PORT).node().registry();
        kept.assertServedBy(restarted);
        assertEquals("FULL", KnownSchemas.get(restarted + "/config").get("compatibilityLevel"));
        assertEquals(known.highestId() + 1, known.register(restarted, "Next"));
    }
}
