package io.barnabas.broker.admin;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.telemetry.Telemetry;
import io.barnabas.protocol.message.NodeReportResponse.DamageReport;
import io.barnabas.protocol.message.NodeReportResponse.StalledLog;
import io.barnabas.protocol.message.NodeReportResponse.UncleanElection;
import io.barnabas.storage.file.RealDisk;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

class ControllerHealthTest {
    /** A node with both roles is asked as a controller while its broker is not registered. */
    @Test
    void namesNoTopicOfTheBrokerInTheSameNode(@TempDir Path dir) {
        var ofMetadata = new DamageReport().topicName("__cluster_metadata");
        var telemetry = new Telemetry();
        telemetry.healthSource(health -> health.topicsWithoutBackup(List.of("salaries"))
                .stalledLogs(List.of(new StalledLog().topicName("salaries")))
                .uncleanElections(List.of(new UncleanElection().topicName("salaries")))
                .damage(List.of(ofMetadata, new DamageReport().topicName("salaries"))));
        var config = BrokerConfig.of(Map.of(
                "process.roles", "broker,controller",
                "node.id", "1",
                "listeners", "PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0",
                "controller.quorum.voters", "1@127.0.0.1:0",
                "controller.listener.names", "CONTROLLER",
                "log.dirs", dir.toString()));

        var report = new ControllerHealth(config, telemetry, new RealDisk(), Runnable::run)
                .read()
                .toCompletableFuture()
                .join();

        assertFalse(report.toString().contains("salaries"), report::toString);
        assertEquals(List.of(ofMetadata), report.health().damage());
    }
}
