package io.barnabas.broker;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.controlplane.quorum.NodeIdentity;
import io.barnabas.broker.network.ConnectionLimits;
import io.barnabas.broker.telemetry.Telemetry;
import io.barnabas.broker.testing.RawClient;
import io.barnabas.broker.testing.TestBroker;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.CreateTopicsRequest;
import io.barnabas.protocol.message.CreateTopicsRequest.CreatableTopic;
import io.barnabas.protocol.message.CreateTopicsResponse;
import io.barnabas.storage.runtime.Clock;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** The controller listener of nodes that are also brokers, and of nodes that are not. */
@Tag("slow")
class ControllerListenerIT {
    @TempDir
    Path logDir;

    @Test
    void anAdminClientNeedsNoBroker() throws Exception {
        try (var node = TestBroker.start(logDir)) {
            var controller = "127.0.0.1:" + node.broker().port("CONTROLLER");
            var admin = Admin.create(Map.of("bootstrap.controllers", controller));
            try {
                assertEquals(1, get(admin.describeCluster().controller()).id());
                assertEquals(1, get(admin.describeMetadataQuorum().quorumInfo()).leaderId());
                var brokers = new ConfigResource(ConfigResource.Type.BROKER, "");
                var change = new AlterConfigOp(new ConfigEntry("max.connections", "1000"), AlterConfigOp.OpType.SET);
                get(admin.incrementalAlterConfigs(Map.of(brokers, List.of(change)))
                        .all());
                assertEquals(
                        "1000",
                        get(admin.describeConfigs(List.of(brokers)).all())
                                .get(brokers)
                                .get("max.connections")
                                .value());
            } finally {
                admin.close(Duration.ofSeconds(5));
            }
        }
    }

    /** Topics cannot be created, because there is no broker for the replicas. */
    @Test
    void aControllerStartsWithoutABroker() throws Exception {
        var config = BrokerConfig.of(Map.of(
                "process.roles", "broker,controller",
                "node.id", "1",
                "controller.quorum.voters", "1@localhost:0",
                "controller.listener.names", "CONTROLLER",
                "listeners", "PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0",
                "log.dirs", logDir.toString()));
        var limits = new ConnectionLimits(100, System::nanoTime);
        try (var controller = new ControllerServer(
                config, limits, new Telemetry(), new NodeSecurity(config, new Telemetry(), Clock.SYSTEM))) {
            controller.bind();
            controller.start(NodeIdentity.of(config), () -> {});
            try (var client = new RawClient(controller.ports().get("CONTROLLER"))) {
                var request = new CreateTopicsRequest().timeoutMs(30_000);
                request.topics()
                        .add(new CreatableTopic().name("t").numPartitions(1).replicationFactor((short) 1));
                var response = client.call(request, 7, CreateTopicsResponse.class);
                assertEquals(
                        ErrorCode.INVALID_REPLICATION_FACTOR.code(),
                        response.topics().get(0).errorCode());
            }
        }
    }

    private static <T> T get(Future<T> future) throws Exception {
        return future.get(30, TimeUnit.SECONDS);
    }
}
