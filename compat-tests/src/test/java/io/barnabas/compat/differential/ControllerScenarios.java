package io.barnabas.compat.differential;

import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.AllocateProducerIdsRequestData;
import org.apache.kafka.common.message.AlterPartitionRequestData;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.AssignReplicasToDirsRequestData;
import org.apache.kafka.common.message.BrokerHeartbeatRequestData;
import org.apache.kafka.common.message.BrokerRegistrationRequestData;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeQuorumRequestData;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.UpdateRaftVoterRequestData;
import org.apache.kafka.common.message.UpdateRaftVoterResponseData;

/**
 * Requests to the controller listener, as brokers and admin clients with {@code bootstrap.controllers} send them
 * (KIP-919).
 */
final class ControllerScenarios {
    private static final int NOBODY = 77;
    /**
     * APIs that only Kafka's controller has: the protocol of its quorum (1, 52–54, 59) and forwarded requests (58).
     */
    private static final Set<Integer> OF_KAFKAS_CONTROLLER = Set.of(1, 52, 53, 54, 58, 59);

    private static final int FIRST_OF_OURS = 1_000;

    private static final byte TOPIC = 2;
    private static final byte BROKER = 4;
    private static final byte BROKER_LOGGER = 8;

    private ControllerScenarios() {}

    static List<Scenario> all() {
        var own = Stream.of(
                new Scenario("apiversions", ControllerScenarios::apiVersions),
                new Scenario("describe-cluster", ControllerScenarios::cluster),
                new Scenario("alter-configs", ControllerScenarios::configs),
                new Scenario("requests-of-brokers", ControllerScenarios::brokers),
                ReassignmentScenarios.repeated(),
                new Scenario("update-raft-voter", ControllerScenarios::voters));
        var shared = Stream.of(
                        TopicScenarios.all(),
                        ReassignmentScenarios.all(),
                        ClusterAdminScenarios.ofController(),
                        UnusedFeatureScenarios.ofController(),
                        ConfigScenarios.all())
                .flatMap(List::stream);
        return Stream.concat(own, shared).map(Scenario::onController).toList();
    }

    /**
     * If both products advertise an API, the version ranges must be equal. APIs that only Kafka's controller has are
     * about its quorum. Keys from {@link #FIRST_OF_OURS} on are for the nodes of our clusters.
     */
    private static void apiVersions(Session session) {
        for (int version = 0; version <= 5; version++) {
            ApiVersionsResponseData response = session.quietly(
                    new ApiVersionsRequestData().setClientSoftwareName("n").setClientSoftwareVersion("1"), version);
            session.transcript().note("v" + version + " error " + response.errorCode());
            response.supportedFeatures().stream().map(Object::toString).sorted().forEach(session.transcript()::note);
            response.finalizedFeatures().stream().map(Object::toString).sorted().forEach(session.transcript()::note);
            response.apiKeys().stream()
                    .filter(range ->
                            !OF_KAFKAS_CONTROLLER.contains((int) range.apiKey()) && range.apiKey() < FIRST_OF_OURS)
                    .map(range -> range.apiKey() + ": " + range.minVersion() + ".." + range.maxVersion())
                    .sorted()
                    .forEach(session.transcript()::note);
        }
    }

    private static void cluster(Session session) {
        for (int version = 0; version <= 2; version++) {
            session.call(new DescribeClusterRequestData(), version);
            session.call(new DescribeClusterRequestData().setIncludeClusterAuthorizedOperations(true), version);
            if (version > 0) {
                session.call(new DescribeClusterRequestData().setEndpointType((byte) 2), version);
                session.call(
                        new DescribeClusterRequestData()
                                .setEndpointType((byte) 2)
                                .setIncludeClusterAuthorizedOperations(true),
                        version);
                session.call(new DescribeClusterRequestData().setEndpointType((byte) 7), version);
            }
        }
    }

    private static void configs(Session session) {
        session.topic(session.name("t"), 1);
        for (var change : List.of(
                config(TOPIC, session.name("t"), "retention.ms", "1000"),
                config(TOPIC, session.name("t"), "retention.ms", "x"),
                config(TOPIC, session.name("t"), "no.such.key", "1"),
                config(TOPIC, session.name("none"), "retention.ms", "1000"),
                config(BROKER, "1", "log.cleaner.backoff.ms", "20000"),
                config(BROKER, "", "log.cleaner.backoff.ms", "20000"),
                config(BROKER, "77", "log.cleaner.backoff.ms", "20000"),
                config(BROKER, "x", "log.cleaner.backoff.ms", "20000"),
                config(BROKER, "", "log.cleaner.backoff.ms", "x"),
                config(BROKER, "", "no.such.key", "1"),
                config(BROKER_LOGGER, "77", "kafka", "INFO"),
                config((byte) 99, "x", "a", "b"))) {
            var request = new IncrementalAlterConfigsRequestData().setValidateOnly(true);
            request.resources().add(change);
            session.call(request, 1);
        }
    }

    private static IncrementalAlterConfigsRequestData.AlterConfigsResource config(
            byte type, String name, String key, String value) {
        var resource = new IncrementalAlterConfigsRequestData.AlterConfigsResource()
                .setResourceType(type)
                .setResourceName(name);
        resource.configs()
                .add(new IncrementalAlterConfigsRequestData.AlterableConfig()
                        .setName(key)
                        .setValue(value));
        return resource;
    }

    /** Only what is refused at once. An Apache Kafka 4.4.0 that is the only voter ended with the other requests. */
    private static void voters(Session session) {
        var quorum = new DescribeQuorumRequestData();
        quorum.topics()
                .add(new DescribeQuorumRequestData.TopicData()
                        .setTopicName("__cluster_metadata")
                        .setPartitions(List.of(new DescribeQuorumRequestData.PartitionData())));
        DescribeQuorumResponseData described = session.quietly(quorum, 2);
        int epoch = described.topics().get(0).partitions().get(0).leaderEpoch();
        for (var request : List.of(
                update(epoch, 1, 1).setClusterId("another"),
                update(epoch - 1, 1, 1),
                update(epoch + 1, 1, 1),
                update(epoch, -1, 1),
                update(epoch, 1, 1).setVoterDirectoryId(Uuid.ZERO_UUID),
                update(epoch, 1, 1).setListeners(new UpdateRaftVoterRequestData.ListenerCollection()),
                update(epoch, 1, -1))) {
            UpdateRaftVoterResponseData response = session.quietly(request, 0);
            session.transcript()
                    .note(request.voterId() + " of " + (request.currentLeaderEpoch() - epoch) + " -> "
                            + response.errorCode() + ", leader "
                            + response.currentLeader().leaderId() + ", epoch "
                            + (response.currentLeader().leaderEpoch() - epoch));
        }
    }

    private static UpdateRaftVoterRequestData update(int epoch, int voter, int highestKraftVersion) {
        var request = new UpdateRaftVoterRequestData()
                .setClusterId(null)
                .setCurrentLeaderEpoch(epoch)
                .setVoterId(voter)
                .setVoterDirectoryId(new Uuid(7, 7))
                .setKRaftVersionFeature(new UpdateRaftVoterRequestData.KRaftVersionFeature()
                        .setMaxSupportedVersion((short) highestKraftVersion));
        request.listeners()
                .add(new UpdateRaftVoterRequestData.Listener()
                        .setName("CONTROLLER")
                        .setHost("localhost")
                        .setPort(1));
        return request;
    }

    /** Requests that the controller refuses, or that change nothing. */
    private static void brokers(Session session) {
        for (int version = 0; version <= 2; version++) {
            session.call(new BrokerHeartbeatRequestData().setBrokerId(NOBODY).setBrokerEpoch(1), version);
            session.call(new BrokerHeartbeatRequestData().setBrokerId(1).setBrokerEpoch(1), version);
        }
        for (int version = 0; version <= 4; version++) {
            var registration = new BrokerRegistrationRequestData()
                    .setBrokerId(NOBODY)
                    .setClusterId("another")
                    .setIncarnationId(new Uuid(1, 2));
            session.call(registration, version);
        }
        session.call(new AllocateProducerIdsRequestData().setBrokerId(NOBODY).setBrokerEpoch(1), 0);
        session.call(new AllocateProducerIdsRequestData().setBrokerId(1).setBrokerEpoch(1), 0);
        session.call(new AssignReplicasToDirsRequestData().setBrokerId(NOBODY).setBrokerEpoch(1), 0);
        session.call(new AssignReplicasToDirsRequestData().setBrokerId(1).setBrokerEpoch(1), 0);
        for (int version = 2; version <= 3; version++) {
            session.call(new AlterPartitionRequestData().setBrokerId(NOBODY).setBrokerEpoch(1), version);
            session.call(new AlterPartitionRequestData().setBrokerId(1).setBrokerEpoch(1), version);
        }
    }
}
