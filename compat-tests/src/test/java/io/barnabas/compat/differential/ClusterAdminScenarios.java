package io.barnabas.compat.differential;

import java.util.List;
import java.util.concurrent.atomic.AtomicReference;

import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.AddRaftVoterRequestData;
import org.apache.kafka.common.message.AddRaftVoterResponseData;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersResponseData;
import org.apache.kafka.common.message.DescribeQuorumRequestData;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.ElectLeadersResponseData;
import org.apache.kafka.common.message.RemoveRaftVoterRequestData;
import org.apache.kafka.common.message.UnregisterBrokerRequestData;
import org.apache.kafka.common.message.UnregisterControllerRequestData;
import org.apache.kafka.common.message.UpdateFeaturesRequestData;

/** Requests about the quorum, elections, feature levels and producers, on a cluster with one node. */
final class ClusterAdminScenarios {
    private static final int PREFERRED = 0;
    private static final int UNCLEAN = 1;

    private static final int UPGRADE = 1;
    private static final int SAFE_DOWNGRADE = 2;
    private static final int UNSAFE_DOWNGRADE = 3;

    private ClusterAdminScenarios() {}

    static List<Scenario> all() {
        return List.of(
                new Scenario("describe-quorum", ClusterAdminScenarios::quorum),
                new Scenario("elect-leaders", ClusterAdminScenarios::elections),
                new Scenario("elect-leaders-everywhere", ClusterAdminScenarios::electionsEverywhere),
                new Scenario("update-features", ClusterAdminScenarios::features),
                new Scenario("update-features-v0", ClusterAdminScenarios::featuresWithAllowDowngrade),
                new Scenario("unregister-broker", ClusterAdminScenarios::unregistrations),
                new Scenario("raft-voters", ClusterAdminScenarios::voters),
                new Scenario("describe-producers", ClusterAdminScenarios::producers));
    }

    /** The scenarios whose requests the controller can answer too. */
    static List<Scenario> ofController() {
        return all().stream()
                .filter(scenario -> !scenario.name().equals("describe-producers"))
                .toList();
    }

    private static void quorum(Session session) {
        for (int version = 0; version <= 2; version++) {
            describeQuorum(session, quorum("__cluster_metadata", 0), version);
            describeQuorum(session, quorum("__cluster_metadata", 1), version);
            describeQuorum(session, quorum("__cluster_metadata", 0, 1), version);
            describeQuorum(session, quorum("__cluster_metadata"), version);
            describeQuorum(session, quorum("other", 0), version);
            describeQuorum(session, new DescribeQuorumRequestData(), version);
            var two = quorum("__cluster_metadata", 0);
            two.topics().add(quorum("other", 0).topics().get(0));
            describeQuorum(session, two, version);
        }
    }

    private static DescribeQuorumRequestData quorum(String topic, int... partitions) {
        var asked = new DescribeQuorumRequestData.TopicData().setTopicName(topic);
        for (int partition : partitions) {
            asked.partitions().add(new DescribeQuorumRequestData.PartitionData().setPartitionIndex(partition));
        }
        var request = new DescribeQuorumRequestData();
        request.topics().add(asked);
        return request;
    }

    /** Offsets, times and epochs differ between the products, so only their relations go into the transcript. */
    private static void describeQuorum(Session session, DescribeQuorumRequestData request, int version) {
        var response = withObserversCaughtUp(session, request, version);
        for (var topic : response.topics()) {
            for (var partition : topic.partitions()) {
                long highWatermark = partition.highWatermark();
                partition.setHighWatermark(Long.signum(highWatermark));
                partition.setLeaderEpoch(Integer.signum(partition.leaderEpoch()));
                for (var replicas : List.of(partition.currentVoters(), partition.observers())) {
                    for (var replica : replicas) {
                        replica.setLogEndOffset(replica.logEndOffset() >= highWatermark ? 1 : 0);
                        replica.setLastFetchTimestamp(Long.signum(replica.lastFetchTimestamp()));
                        replica.setLastCaughtUpTimestamp(Long.signum(replica.lastCaughtUpTimestamp()));
                    }
                }
            }
        }
        session.transcript().add("DescribeQuorum", response, (short) version);
    }

    /** The controller learns only a moment later that a broker has got the newest metadata. */
    private static DescribeQuorumResponseData withObserversCaughtUp(
            Session session, DescribeQuorumRequestData request, int version) {
        var last = new AtomicReference<DescribeQuorumResponseData>();
        Session.await("observers that have caught up", () -> {
            last.set(session.quietly(request, version));
            return last.get().topics().stream()
                    .flatMap(topic -> topic.partitions().stream())
                    .allMatch(partition -> partition.observers().stream()
                            .allMatch(observer -> observer.logEndOffset() >= partition.highWatermark()));
        });
        return last.get();
    }

    private static void elections(Session session) {
        String topic = session.name("t");
        session.topic(topic, 2);
        session.call(elect(PREFERRED, topic, 0, 1), 0);
        for (int version = 1; version <= 2; version++) {
            for (int type : new int[] {PREFERRED, UNCLEAN}) {
                session.call(elect(type, topic, 0, 1), version);
                session.call(elect(type, topic, 9, 0, 0, -1), version);
                session.call(elect(type, session.name("none"), 0, 1), version);
                session.call(elect(type, topic), version);
                session.call(new ElectLeadersRequestData().setElectionType((byte) type), version);
            }
            session.call(elect(7, topic, 0), version);
        }
    }

    private static ElectLeadersRequestData elect(int type, String topic, Integer... partitions) {
        var request = new ElectLeadersRequestData().setElectionType((byte) type);
        request.topicPartitions()
                .add(new ElectLeadersRequestData.TopicPartitions()
                        .setTopic(topic)
                        .setPartitions(List.of(partitions)));
        return request;
    }

    /** The response also contains topics of other scenarios, so only the errors can be compared. */
    private static void electionsEverywhere(Session session) {
        session.topic(session.name("t"), 2);
        for (int version = 0; version <= 2; version++) {
            for (int type : version == 0 ? new int[] {PREFERRED} : new int[] {PREFERRED, UNCLEAN, 7}) {
                ElectLeadersResponseData response = session.quietly(
                        new ElectLeadersRequestData()
                                .setElectionType((byte) type)
                                .setTopicPartitions(null),
                        version);
                session.transcript()
                        .note("v" + version + " type " + type + ": error " + response.errorCode() + ", "
                                + response.replicaElectionResults().stream()
                                        .filter(result -> result.topic().equals(session.name("t")))
                                        .toList());
            }
        }
    }

    private static void features(Session session) {
        for (int version = 1; version <= 2; version++) {
            session.call(new UpdateFeaturesRequestData(), version);
            session.call(features("no.such.feature", 1, UPGRADE), version);
            session.call(features("no.such.feature", 0, UPGRADE), version);
            session.call(features("no.such.feature", 0, SAFE_DOWNGRADE), version);
            session.call(features("", 1, UPGRADE), version);
            session.call(features("streams.version", 1, UPGRADE), version);
            session.call(features("streams.version", 2, UPGRADE), version);
            session.call(features("streams.version", 0, UPGRADE), version);
            session.call(features("streams.version", -1, UPGRADE), version);
            session.call(features("streams.version", 1, SAFE_DOWNGRADE), version);
            session.call(features("streams.version", 1, 0), version);
            session.call(features("streams.version", 1, 9), version);
            session.call(features("streams.version", 0, SAFE_DOWNGRADE).setValidateOnly(true), version);
            session.call(features("streams.version", 0, SAFE_DOWNGRADE), version);
            finalized(session, false);
            session.call(features("streams.version", 0, SAFE_DOWNGRADE), version);
            session.call(features("streams.version", 0, UNSAFE_DOWNGRADE), version);
            session.call(features("streams.version", 1, SAFE_DOWNGRADE), version);
            session.call(features("streams.version", 1, UPGRADE).setValidateOnly(true), version);
            finalized(session, false);
            session.call(features("streams.version", 1, UPGRADE), version);
            finalized(session, true);
            session.call(features("metadata.version", 30, UPGRADE), version);
            session.call(features("metadata.version", 31, UPGRADE), version);
            session.call(features("metadata.version", 6, SAFE_DOWNGRADE), version);
            session.call(features("metadata.version", 0, UNSAFE_DOWNGRADE), version);
            session.call(features("metadata.version", 29, UPGRADE), version);
            session.call(features("metadata.version", 1000, UPGRADE), version);
            session.call(features("kraft.version", 0, SAFE_DOWNGRADE), version);
            session.call(features("kraft.version", 1, UPGRADE).setValidateOnly(true), version);
            session.call(features("kraft.version", 2, UPGRADE), version);
            var two = features("share.version", 0, SAFE_DOWNGRADE);
            two.featureUpdates().add(update("streams.version", 9, UPGRADE));
            session.call(two, version);
            finalized(session, true);
        }
    }

    private static void featuresWithAllowDowngrade(Session session) {
        session.call(features("streams.version", 0, UPGRADE), 0);
        var down = features("streams.version", 0, UPGRADE);
        down.featureUpdates().find("streams.version").setAllowDowngrade(true);
        session.call(down, 0);
        finalized(session, true);
        session.call(features("streams.version", 1, UPGRADE), 0);
        finalized(session, true);
    }

    private static UpdateFeaturesRequestData features(String name, int level, int type) {
        var request = new UpdateFeaturesRequestData();
        request.featureUpdates().add(update(name, level, type));
        return request;
    }

    private static UpdateFeaturesRequestData.FeatureUpdateKey update(String name, int level, int type) {
        return new UpdateFeaturesRequestData.FeatureUpdateKey()
                .setFeature(name)
                .setMaxVersionLevel((short) level)
                .setUpgradeType((byte) type);
    }

    /** Kafka responds to UpdateFeatures a moment before ApiVersions shows the change. */
    private static void finalized(Session session, boolean withStreams) {
        Session.await(
                "the changed features",
                () -> ClientScenarios.finalizedFeatures(session).containsKey("streams.version") == withStreams);
        session.transcript().note("finalized " + ClientScenarios.finalizedFeatures(session));
    }

    private static void unregistrations(Session session) {
        session.call(new UnregisterBrokerRequestData().setBrokerId(77), 0);
        session.call(new UnregisterBrokerRequestData().setBrokerId(-1), 0);
        session.call(new UnregisterControllerRequestData().setControllerId(77), 0);
        session.call(new UnregisterControllerRequestData().setControllerId(-1), 0);
        session.call(new UnregisterControllerRequestData().setControllerId(1), 0);
    }

    /** The case of a wrong cluster id is missing, because the response contains the right one. */
    private static void voters(Session session) {
        var directory = new Uuid(7, 7);
        session.call(add(-1, directory), 1);
        session.call(add(77, Uuid.ZERO_UUID), 0);
        AddRaftVoterResponseData withoutListener = session.quietly(add(77, directory), 1);
        session.transcript().note("without a listener: " + withoutListener.errorCode());
        var complete = add(77, directory);
        complete.listeners()
                .add(new AddRaftVoterRequestData.Listener()
                        .setName("CONTROLLER")
                        .setHost("localhost")
                        .setPort(1));
        session.call(complete, 1);
        session.call(remove(-1, directory), 0);
        session.call(remove(77, Uuid.ZERO_UUID), 0);
        session.call(remove(77, directory), 0);
    }

    private static AddRaftVoterRequestData add(int voter, Uuid directory) {
        return new AddRaftVoterRequestData()
                .setClusterId(null)
                .setTimeoutMs(1_000)
                .setVoterId(voter)
                .setVoterDirectoryId(directory);
    }

    private static RemoveRaftVoterRequestData remove(int voter, Uuid directory) {
        return new RemoveRaftVoterRequestData()
                .setClusterId(null)
                .setVoterId(voter)
                .setVoterDirectoryId(directory);
    }

    private static void producers(Session session) {
        String topic = session.name("t");
        session.topic(topic, 3);
        session.quietly(Session.produce(topic, 0, -1, Session.idempotent(4_711, 2, 0, "a", "b", "c")), 9);
        session.quietly(Session.produce(topic, 0, -1, Session.idempotent(4_711, 2, 3, "d")), 9);
        session.quietly(Session.produce(topic, 1, -1, Session.records(Compression.NONE, "a")), 9);
        session.call(producers(topic, 0, 1, 2, 9, -1), 0);
        session.call(producers(session.name("none"), 0), 0);
        session.call(producers("__cluster_metadata", 0), 0);
        session.call(producers("bad name", 0), 0);
        session.call(producers(topic), 0);
        session.call(new DescribeProducersRequestData(), 0);
        session.quietly(Session.produce(topic, 0, -1, Session.idempotent(4_712, 0, 0, "e")), 9);
        DescribeProducersResponseData two = session.quietly(producers(topic, 0, 0), 0);
        session.transcript()
                .note("after a second producer: "
                        + two.topics().get(0).partitions().stream()
                                .map(partition -> partition.activeProducers().size())
                                .toList());
    }

    static DescribeProducersRequestData producers(String topic, Integer... partitions) {
        var request = new DescribeProducersRequestData();
        request.topics()
                .add(new DescribeProducersRequestData.TopicRequest()
                        .setName(topic)
                        .setPartitionIndexes(List.of(partitions)));
        return request;
    }
}
