package io.barnabas.compat.differential;

import java.util.List;

import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.BrokerRegistrationRequestData;
import org.apache.kafka.common.message.BrokerRegistrationResponseData;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.UnregisterBrokerRequestData;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** Reassignments in a cluster with a single broker. */
final class ReassignmentScenarios {
    static final int ABSENT = 78;

    private ReassignmentScenarios() {}

    static List<Scenario> all() {
        return List.of(new Scenario("alter-reassignments", session -> {
            var topic = session.name("t");
            session.topic(topic, 2);
            for (int version = 0; version <= 1; version++) {
                session.call(alter(topic, 0, List.of(1)), version);
                session.call(alter(topic, 0, List.of(2)), version);
                session.call(alter(topic, 0, List.of(1, 1)), version);
                session.call(alter(topic, 0, List.of(1, 2)), version);
                session.call(alter(topic, 0, List.of(-1)), version);
                session.call(alter(topic, 0, List.of()), version);
                session.call(alter(topic, 0, null), version);
                session.call(alter(topic, 7, List.of(1)), version);
                session.call(alter(session.name("none"), 0, List.of(1)), version);
                session.call(new AlterPartitionReassignmentsRequestData(), version);
            }
            session.call(alter(topic, 0, List.of(1)).setAllowReplicationFactorChange(false), 1);
            session.call(new ListPartitionReassignmentsRequestData().setTopics(null), 0);
            session.call(list(topic, 0, 1, 9), 0);
            session.call(list(session.name("none"), 0), 0);
        }));
    }

    /** For the controller listener, where a second broker can register. It never runs, so its replica stays behind. */
    static Scenario repeated() {
        return new Scenario("repeated-reassignment", session -> {
            var topic = session.name("t");
            session.topic(topic, 1);
            register(session);
            try {
                for (var target : List.of(List.of(1, ABSENT), List.of(ABSENT))) {
                    for (var replicas : List.of(target, target, target.size() == 1 ? target : List.of(ABSENT, 1))) {
                        session.call(alter(topic, 0, replicas), 1);
                        session.call(list(topic, 0), 0);
                    }
                    session.call(alter(topic, 0, null), 1);
                    session.call(list(topic, 0), 0);
                }
            } finally {
                session.call(new UnregisterBrokerRequestData().setBrokerId(ABSENT), 0);
            }
        });
    }

    static void register(Session session) {
        DescribeClusterResponseData cluster =
                session.quietly(new DescribeClusterRequestData().setEndpointType((byte) 2), 1);
        // Under this name the answer has barnabas.version too, without which no broker can register.
        ApiVersionsResponseData versions = session.quietly(
                new ApiVersionsRequestData()
                        .setClientSoftwareName("barnabas-test")
                        .setClientSoftwareVersion("1"),
                4);
        var request = new BrokerRegistrationRequestData()
                .setBrokerId(ABSENT)
                .setClusterId(cluster.clusterId())
                .setIncarnationId(Uuid.randomUuid())
                .setLogDirs(List.of(Uuid.randomUuid()));
        request.listeners()
                .add(new BrokerRegistrationRequestData.Listener()
                        .setName("UNUSED")
                        .setHost("127.0.0.1")
                        .setPort(1));
        versions.supportedFeatures().forEach(feature -> request.features()
                .add(new BrokerRegistrationRequestData.Feature()
                        .setName(feature.name())
                        .setMinSupportedVersion(feature.minVersion())
                        .setMaxSupportedVersion(feature.maxVersion())));
        BrokerRegistrationResponseData response = session.quietly(request, 4);
        assertEquals(0, response.errorCode());
    }

    static AlterPartitionReassignmentsRequestData alter(String topic, int partition, List<Integer> replicas) {
        var asked = new AlterPartitionReassignmentsRequestData.ReassignablePartition()
                .setPartitionIndex(partition)
                .setReplicas(replicas);
        var request = new AlterPartitionReassignmentsRequestData().setTimeoutMs(10_000);
        request.topics()
                .add(new AlterPartitionReassignmentsRequestData.ReassignableTopic()
                        .setName(topic)
                        .setPartitions(List.of(asked)));
        return request;
    }

    private static ListPartitionReassignmentsRequestData list(String topic, Integer... partitions) {
        return new ListPartitionReassignmentsRequestData()
                .setTimeoutMs(10_000)
                .setTopics(List.of(new ListPartitionReassignmentsRequestData.ListPartitionReassignmentsTopics()
                        .setName(topic)
                        .setPartitionIndexes(List.of(partitions))));
    }
}
