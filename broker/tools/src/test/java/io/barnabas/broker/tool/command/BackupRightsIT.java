package io.barnabas.broker.tool.command;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import io.barnabas.broker.testing.ClusterPlan;
import io.barnabas.broker.testing.TestCluster;
import io.barnabas.broker.tier.TieredTopics;
import io.barnabas.broker.tool.command.Running.Answer;
import io.barnabas.storage.testing.Wait;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static io.barnabas.broker.tool.command.BackedUpCluster.TIERED;
import static io.barnabas.broker.tool.command.BackedUpCluster.assertHas;
import static io.barnabas.broker.tool.command.BackedUpCluster.numbers;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

/** Three brokers without super users. They share their principal with the commands. */
@Tag("long")
@Tag("suite-tiering")
class BackupRightsIT {
    private static final int GROUPS = 6;

    private final TestCluster nodes;
    private final TieredTopics topics;

    BackupRightsIT(@TempDir Path home) throws Exception {
        var settings = TieredTopics.brokerSettings(
                BackedUpCluster.store(home),
                "authorizer.class.name",
                "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "allow.everyone.if.no.acl.found",
                "true",
                "remote.backup.interval.ms",
                "500",
                "remote.delete.delay.ms",
                "0",
                "remote.sweep.delay.ms",
                "3600000");
        nodes = new TestCluster(new ClusterPlan(home).combined(1).brokers(2, 3).set(settings));
        for (int id = 1; id <= 3; id++) {
            nodes.start(id);
        }
        topics = new TieredTopics(nodes.node(1).bootstrapServers());
        topics.create(new NewTopic("orders", 3, (short) 3).configs(TIERED));
        topics.write("orders", 0, 10, 10);
        for (var group : numbers(0, GROUPS)) {
            topics.admin()
                    .alterConsumerGroupOffsets(group, Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(4)))
                    .all()
                    .get();
        }
    }

    @AfterEach
    void stop() {
        topics.close();
        nodes.close();
    }

    private Answer run(String command) {
        return new Running("127.0.0.1:" + nodes.plan().brokerPort(1), "", command).answer();
    }

    private static AclBinding acl(ResourceType type, AclOperation operation, AclPermissionType permission) {
        var name = type == ResourceType.CLUSTER ? "kafka-cluster" : "*";
        return new AclBinding(
                new ResourcePattern(type, name, PatternType.LITERAL),
                new AccessControlEntry("User:ANONYMOUS", "*", operation, permission));
    }

    private static AclBinding onCluster(AclOperation operation) {
        return acl(ResourceType.CLUSTER, operation, AclPermissionType.ALLOW);
    }

    @Test
    void nodesNeedOnlyClusterActionAndCommandsOnlyAlter() throws Exception {
        var denials = List.of(
                acl(ResourceType.TOPIC, AclOperation.ALL, AclPermissionType.DENY),
                acl(ResourceType.GROUP, AclOperation.ALL, AclPermissionType.DENY));
        topics.admin()
                .createAcls(List.of(
                        onCluster(AclOperation.CLUSTER_ACTION),
                        onCluster(AclOperation.ALTER),
                        onCluster(AclOperation.DESCRIBE)))
                .all()
                .get();
        topics.admin().createAcls(denials).all().get();
        Wait.until(() -> !run("topic list").out().contains("orders"));
        assertHas(run("backup --json").out(), "\"offsets\":10", "\"groups\":" + GROUPS);
        // An automatic backup may replace the planned one, which is deleted at once here.
        Wait.until(() -> run("restore --topics orders --as copy --yes").code() == 0
                || run("backup --json").out().contains("copy"));
        Wait.until(() -> run("backup --json")
                .out()
                .matches("(?s).*\"copy\",[^}]*\"offsets\":10,[^}]*\"groups\":" + GROUPS + ".*"));

        topics.admin()
                .deleteAcls(List.of(onCluster(AclOperation.ALTER).toFilter()))
                .all()
                .get();
        Wait.until(() -> run("backup").err().contains("lacks a permission"));
        assertHas(run("restore --yes").err(), "needs ALTER on the cluster");
        // The automatic backups go on, and each replaces the one before.
        var listed = run("backup --list").out().lines().skip(1).toList();
        assertFalse(listed.isEmpty());
        Wait.until(() -> {
            var now = run("backup --list").out().lines().skip(1).toList();
            return now.size() == 1 && !listed.contains(now.get(0));
        });
    }

    @Test
    void aMissingCoordinatorFailsTheBackup() throws Exception {
        nodes.stop(3);
        var answer = run("backup");
        assertEquals(1, answer.code(), answer::toString);
        assertHas(answer.err(), "__consumer_offsets-", "has no leader");
    }
}
