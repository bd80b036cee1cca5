package io.barnabas.broker.tool.command;

import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.ClusterChannel;
import io.barnabas.broker.client.connection.SystemClientClock;
import io.barnabas.broker.tool.mirror.MirrorClusters;
import io.barnabas.broker.tool.mirror.TopicChoice;
import io.barnabas.broker.tool.mirror.check.NoOutput;
import io.barnabas.broker.tool.mirror.copy.MirrorSync;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.DescribeAclsRequest;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** A source with ACLs, whose user may not see everything, and a target without an authorizer. */
@Tag("slow")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class MirrorRightsIT extends OnMirrorPair {
    private static final String CUT_OVER =
            "mirror cut-over --quiet-time 2 --writers-stopped --producers-restarted --topics ";
    private static final Map<String, String> OPEN_WITHOUT_ACLS = Map.of(
            "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "allow.everyone.if.no.acl.found", "true");

    MirrorRightsIT() {
        super(OPEN_WITHOUT_ACLS, Map.of());
    }

    /** Later commands remember the option, so a test must not depend on whether another has given it. */
    private void mirrorWithoutAcls(String topic, int records) {
        pair.mirror(topic, records);
        target.done("mirror start --yes --without-acls");
    }

    @AfterEach
    void removeAcls() throws Exception {
        source.admin().deleteAcls(List.of(AclBindingFilter.ANY)).all().get();
        await().atMost(Running.PATIENCE)
                .ignoreExceptions()
                .until(
                        () -> source.admin()
                                .describeAcls(AclBindingFilter.ANY)
                                .values()
                                .get(),
                        acls -> acls.isEmpty());
    }

    /** Leaves everybody all rights on a resource but DESCRIBE. */
    private void hide(ResourceType type, String name) throws Exception {
        var resource = new ResourcePattern(type, name, PatternType.LITERAL);
        var all = new AccessControlEntry("User:*", "*", AclOperation.ALL, AclPermissionType.ALLOW);
        var describe = new AccessControlEntry("User:*", "*", AclOperation.DESCRIBE, AclPermissionType.DENY);
        source.admin()
                .createAcls(List.of(new AclBinding(resource, all), new AclBinding(resource, describe)))
                .all()
                .get();
    }

    @Test
    @Order(1)
    void aCopyThatNoAclGuardsNeedsAConfirmation() throws Exception {
        source.done("topic create secret");
        hide(ResourceType.GROUP, "any");
        assertEquals(
                0, target.shows(pair.start("--topics secret"), "--without-acls").code());
        target.refuses(pair.start("--topics secret --yes"), "--without-acls");
        assertFalse(target.done("topic list").contains("secret"));
        target.done(pair.start("--topics secret --yes --without-acls"));
        target.shows("mirror status", "secret +copying");
        target.done("mirror start --rate 0 --yes");
        pair.mirror("remembered", 1);
    }

    @Test
    void aGroupThatMayNotBeDescribedHindersNoOther() throws Exception {
        mirrorWithoutAcls("shared", 5);
        source.commit("foreign", "shared", new OffsetAndMetadata(1));
        target.done("mirror sync");
        source.commit("ours", "shared", new OffsetAndMetadata(3));
        var consumer = join("foreign", "elsewhere");
        try (consumer) {
            hide(ResourceType.GROUP, "foreign");
            var words = "may not describe the group foreign, so its offsets are not copied";
            assertEquals(0, target.shows("mirror sync", "foreign").code());
            assertEquals(3, target.committed("ours", "shared").offset());
            assertEquals(2, target.run("mirror verify --topics shared").code());
            assertTrue(target.done("mirror verify --topics shared --accept uncopied-groups")
                    .contains("were not compared: foreign."));
            target.refuses(CUT_OVER + "shared", words);
            target.refuses(CUT_OVER + "shared --yes", words);
            var moved = target.done(CUT_OVER + "shared --yes --json --accept uncopied-groups");
            assertTrue(moved.contains("\"refusedGroups\":[\"foreign\"]"), moved);
            assertEquals(1, target.committed("foreign", "shared").offset());
        }
    }

    /** A member of a group at the source, which reads a new topic. */
    private KafkaConsumer<String, String> join(String group, String topic) {
        source.done("topic create " + topic);
        return source.join(group, "consumer", topic);
    }

    @Test
    void aGroupThatReadsAHiddenTopicHoldsUpNoCutOver() throws Exception {
        mirrorWithoutAcls("visible", 1);
        var consumer = join("stranger", "invisible");
        try (consumer) {
            hide(ResourceType.TOPIC, "invisible");
            await().atMost(Running.PATIENCE)
                    .until(() -> !source.done("topic list").contains("invisible"));
            assertTrue(target.done(CUT_OVER + "visible --yes").contains("Moved 1 topic"));
        }
    }

    @Test
    void aUserWhoCannotListAllGroupsIsWarned() throws Exception {
        mirrorWithoutAcls("listed", 1);
        assertFalse(target.done("mirror sync").contains("unnoticed"));
        hide(ResourceType.CLUSTER, "kafka-cluster");
        assertEquals(0, target.shows("mirror sync", "ACLs are not copied").code());
        assertTrue(target.done("mirror sync").contains("are left out unnoticed"));
        target.refuses(CUT_OVER + "listed", "are left out unnoticed");
    }

    @Test
    void aSyncWithoutTheAclsAddsNoTopicAndDoesNotCount() {
        pair.mirror("late", 1);
        target.done("mirror start --yes --topics late.*");
        source.done("topic create later");
        source.shows("topic list", "later");
        var clock = new SystemClientClock(() -> false);
        try (var here = target.client();
                var there = source.client()) {
            var failing = withoutAcls(there.useClock(clock));
            var migration = new MirrorClusters(here.useClock(clock), servers -> failing, new NoOutput());
            long lastSyncMs = migration.state().newest().lastSyncMs();
            var problems = new MirrorSync(migration).all(TopicChoice.ALL).problems();
            assertTrue(problems.get(0).startsWith("ACLs are not synced"), problems::toString);
            assertEquals(lastSyncMs, migration.state().newest().lastSyncMs());
            assertNull(migration.state().topic("later"));
        }
        target.shows("mirror sync", "Synced 1 new topic");
    }

    /** The same cluster, but DescribeAcls times out. */
    private static Client withoutAcls(Client client) {
        var channel = (ClusterChannel) Proxy.newProxyInstance(
                ClusterChannel.class.getClassLoader(),
                new Class<?>[] {ClusterChannel.class},
                (proxy, method, arguments) -> {
                    if (arguments != null && arguments[arguments.length - 1] instanceof DescribeAclsRequest) {
                        throw new ApiException(ErrorCode.REQUEST_TIMED_OUT, "No answer.");
                    }
                    return method.invoke(client.channel(), arguments);
                });
        return new Client(channel, client.clock(), Client.Limits.patient(0, client.retryMs()));
    }

    @Test
    void aLoginGoesOnlyToTheServersOfItsFile() throws Exception {
        pair.mirror("login", 1);
        var file = Files.write(
                folder.resolve("other.properties"),
                List.of(
                        "bootstrap.servers=" + target.servers(),
                        "security.protocol=SASL_PLAINTEXT",
                        "sasl.mechanism=PLAIN",
                        "sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required"
                                + " username=\"mover\" password=\"secret\";"));
        for (var command : List.of("mirror sync", "mirror verify", CUT_OVER + "login")) {
            target.refuses(command + " --from-config " + file, "has none of these addresses");
        }
    }
}
