package io.barnabas.compat.differential;

import java.util.List;

import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ReadShareGroupStateSummaryResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * The topic id 0, which a client sends if its metadata had no ids. The scenarios of OffsetCommit, OffsetFetch and
 * DeleteTopics have it too.
 */
final class ZeroTopicIdScenarios {
    private static final Uuid ZERO = Uuid.ZERO_UUID;

    private ZeroTopicIdScenarios() {}

    static List<Scenario> all() {
        return List.of(
                new Scenario("produce-zero-topic-id", ZeroTopicIdScenarios::produce),
                new Scenario("fetch-zero-topic-id", ZeroTopicIdScenarios::fetch),
                new Scenario("metadata-zero-topic-id", ZeroTopicIdScenarios::metadata),
                new Scenario("txn-commit-zero-topic-id", ZeroTopicIdScenarios::transactionalCommit),
                new Scenario("consumer-zero-topic-id", ZeroTopicIdScenarios::ownedPartitions),
                new Scenario("sharefetch-zero-topic-id", ZeroTopicIdScenarios::shareFetch),
                new Scenario("sharegroup-state-zero-topic-id", ZeroTopicIdScenarios::shareState));
    }

    private static void produce(Session session) {
        var id = session.topic(session.name("t"), 1);
        session.call(produce(ZERO), 13);
        session.call(produce(ZERO).setAcks((short) 5), 13);
        session.call(produce(id), 13);
        // An empty name is what the id 0 is in later versions.
        session.call(produce(ZERO), 12);
    }

    private static ProduceRequestData produce(Uuid id) {
        var request = Session.produce("", 0, -1, Session.records(Compression.NONE, "a"));
        var topic = request.topicData().iterator().next();
        request.topicData().clear();
        request.topicData().add(topic.duplicate().setTopicId(id));
        return request;
    }

    private static void fetch(Session session) {
        for (int version = 13; version <= ApiKeys.FETCH.latestVersion(false); version++) {
            session.call(FetchScenarios.fetch("", ZERO, FetchScenarios.at(0, 0)), version);
        }
    }

    private static void metadata(Session session) {
        session.topic(session.name("t"), 1);
        for (int version = 10; version <= ApiKeys.METADATA.latestVersion(false); version++) {
            for (var name : List.of(session.name("t"), session.name("missing"), "")) {
                var topic = new MetadataRequestData.MetadataRequestTopic()
                        .setTopicId(ZERO)
                        .setName(name);
                session.call(
                        new MetadataRequestData()
                                .setAllowAutoTopicCreation(false)
                                .setTopics(List.of(topic)),
                        version);
            }
        }
    }

    private static void transactionalCommit(Session session) {
        var topic = new TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic()
                .setTopicId(ZERO)
                .setPartitions(List.of(new TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition()));
        var request = new TxnOffsetCommitRequestData()
                .setTransactionalId(session.name("x"))
                .setGroupId(session.name("g"))
                .setTopics(List.of(topic));
        session.call(request, ApiKeys.TXN_OFFSET_COMMIT.latestVersion(false));
    }

    private static void ownedPartitions(Session session) {
        ConsumerGroupSteps.ready(session, 1);
        ConsumerGroupHeartbeatResponseData joined = session.call(ConsumerGroupSteps.join(session, "a"), 1);
        var owned = new ConsumerGroupHeartbeatRequestData.TopicPartitions()
                .setTopicId(ZERO)
                .setPartitions(List.of(0));
        session.call(ConsumerGroupSteps.stay(session, "a", joined.memberEpoch()).setTopicPartitions(List.of(owned)), 1);
        session.call(ConsumerGroupSteps.stay(session, "a", -1), 1);
    }

    private static void shareFetch(Session session) {
        for (int version = 1; version <= 2; version++) {
            var reader = new ShareReader(session, "member-" + version, ZERO, version);
            reader.findNothing();
            reader.acknowledge(0, 0, 1);
            reader.call(reader.request(10, 50, 0, 0, 1));
        }
    }

    private static void shareState(Session session) {
        var state = new ShareStateRequests(session.name("g"), ZERO, 0);
        Session.await("the share coordinator", () -> {
            FindCoordinatorResponseData found = session.quietly(ShareStateRequests.find(state.key()), 6);
            ReadShareGroupStateSummaryResponseData summary = session.quietly(state.summarize(), 1);
            var error =
                    Errors.forCode(summary.results().get(0).partitions().get(0).errorCode());
            return found.coordinators().get(0).errorCode() == 0
                    && !List.of(
                                    Errors.NOT_COORDINATOR,
                                    Errors.COORDINATOR_NOT_AVAILABLE,
                                    Errors.COORDINATOR_LOAD_IN_PROGRESS)
                            .contains(error);
        });
        session.call(state.initialize(1, 0), 0);
        session.call(state.read(0), 0);
        session.call(state.write(1, 0, 0, -1), 1);
        session.call(state.summarize(), 1);
        session.call(state.delete(), 0);
    }
}
