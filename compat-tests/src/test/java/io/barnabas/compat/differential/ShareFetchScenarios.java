package io.barnabas.compat.differential;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchResponseData;

import static io.barnabas.compat.differential.ShareReader.PATIENT_MS;

/** ShareFetch and ShareAcknowledge: sessions, locks, delivery counts and errors. */
final class ShareFetchScenarios {
    private static final int GAP = 0;
    private static final int ACCEPT = 1;
    private static final int RELEASE = 2;
    private static final int REJECT = 3;
    private static final int RENEW = 4;
    private static final byte RECORD_LIMIT = 1;
    private static final byte GROUP_CONFIGS = 32;
    private static final Uuid UNKNOWN_ID = new Uuid(7, 7);

    private ShareFetchScenarios() {}

    static List<Scenario> all() {
        var all = new ArrayList<Scenario>();
        for (int version : Session.versions(ApiMessageType.SHARE_FETCH)) {
            all.add(new Scenario("sharefetch-records-v" + version, session -> records(session, version)));
            all.add(new Scenario("sharefetch-sessions-v" + version, session -> sessions(session, version)));
            all.add(new Scenario("sharefetch-refusals-v" + version, session -> refusals(session, version)));
        }
        all.add(new Scenario("sharefetch-record-limit", ShareFetchScenarios::recordLimit));
        all.add(new Scenario("sharefetch-failing-records", ShareFetchScenarios::failingRecords));
        all.add(new Scenario("sharefetch-full-window", ShareFetchScenarios::fullWindow));
        all.add(new Scenario("sharefetch-renew", ShareFetchScenarios::renew));
        all.add(new Scenario("sharefetch-partitions", ShareFetchScenarios::partitions));
        return all;
    }

    private static void records(Session session, int version) {
        var topic = prepare(session, 10, 10, 10, 10, 10, 10);
        var first = new ShareReader(session, "a", topic, version);
        var second = new ShareReader(session, "b", topic, version);
        first.fetch(15);
        second.call(second.request(30, PATIENT_MS).setBatchSize(15));
        first.acknowledge(0, 19, RELEASE);
        second.call(second.request(20, PATIENT_MS, 20, 39, ACCEPT));
        first.call(first.request(500, PATIENT_MS).setMaxBytes(1));
        first.findNothing();
        first.acknowledge(50, 53, ACCEPT, RELEASE, REJECT, GAP);
        second.fetch(500);
        second.call(second.request(0, 0, 0, 19, REJECT));
        second.acknowledge(0, 19, ACCEPT);
        second.findNothing();
    }

    private static void sessions(Session session, int version) {
        var topic = prepare(session, 10, 10);
        var reader = new ShareReader(session, "a", topic, version);
        reader.call(reader.request(10, 0).setShareSessionEpoch(1));
        reader.call(reader.request(10, 0).setShareSessionEpoch(-1));
        reader.call(reader.acknowledgement().setShareSessionEpoch(0));
        reader.call(reader.acknowledgement().setShareSessionEpoch(1));
        reader.call(reader.acknowledgement().setShareSessionEpoch(-1));
        reader.call(reader.request(10, 0, 0, 9, ACCEPT).setShareSessionEpoch(0));
        reader.call(reader.request(10, 0).setShareSessionEpoch(0).setGroupId(null));
        for (var member : new String[] {null, "", "m".repeat(37)}) {
            reader.call(reader.request(10, 0).setShareSessionEpoch(0).setMemberId(member));
            reader.call(reader.acknowledgement().setMemberId(member));
        }

        var opened = new ShareReader(session, "a", topic, version);
        opened.fetch(10);
        opened.call(opened.request(10, 0).setShareSessionEpoch(7));
        opened.call(opened.acknowledgement().setShareSessionEpoch(-2));
        var reopened = new ShareReader(session, "a", topic, version);
        reopened.fetch(10);
        reopened.call(reopened.acknowledgement());
        reopened.call(reopened.request(10, PATIENT_MS, 0, 9, ACCEPT).setShareSessionEpoch(-1));
        reopened.findNothing();
        // Kafka releases the records after its response, and does not wake a fetch for them.
        Session.await("the release", () -> isReleased(session, topic));
    }

    private static boolean isReleased(Session session, Uuid topic) {
        var request = ShareReader.opening(session.name("g"), "b", topic)
                .setMaxBytes(1 << 20)
                .setMaxRecords(10)
                .setBatchSize(10)
                .setMaxWaitMs(50);
        ShareFetchResponseData response = session.quietly(request, 2);
        var acquired = response.responses().stream()
                .flatMap(found -> found.partitions().stream())
                .flatMap(partition -> partition.acquiredRecords().stream())
                .toList();
        acquired.forEach(range -> session.transcript().note(range.toString()));
        return !acquired.isEmpty();
    }

    private static void refusals(Session session, int version) {
        var topic = prepare(session, 10, 10, 10);
        var reader = new ShareReader(session, "a", topic, version);
        var other = new ShareReader(session, "b", topic, version);
        reader.fetch(10);
        other.fetch(10);
        reader.acknowledge(9, 0, ACCEPT);
        reader.acknowledge(-5, 0, ACCEPT);
        reader.acknowledge(0, 9);
        reader.acknowledge(0, 9, ACCEPT, ACCEPT);
        reader.acknowledge(0, 9, 5);
        reader.acknowledge(0, 9, -1);
        reader.acknowledge(0, 9, RENEW);
        reader.call(ShareReader.add(reader.acknowledgement(5, 9, ACCEPT), topic, 0, 0, 4, ACCEPT));
        reader.call(ShareReader.add(reader.acknowledgement(), UNKNOWN_ID, 0, 0, 9, ACCEPT));
        reader.call(ShareReader.add(reader.acknowledgement(), topic, 9, 0, 9, ACCEPT));
        reader.call(ShareReader.add(reader.acknowledgement(), topic, 1, 0, 9, ACCEPT));
        reader.acknowledge(20, 29, ACCEPT);
        reader.acknowledge(0, 29, ACCEPT);
        reader.acknowledge(10, 19, ACCEPT);
        reader.call(ShareReader.add(reader.acknowledgement(0, 9, ACCEPT), topic, 0, 10, 19, ACCEPT));
        reader.call(reader.request(0, 0, 10, 19, ACCEPT));
        other.acknowledge(10, 19, ACCEPT);
        other.acknowledge(10, 19, ACCEPT);
        reader.acknowledge(0, 9, ACCEPT);
        reader.acknowledge(0, 9, ACCEPT);
        reader.acknowledge(20, 29, ACCEPT);
    }

    private static void recordLimit(Session session) {
        var topic = prepare(session, 10, 10, 10);
        var first = new ShareReader(session, "a", topic, 2);
        var second = new ShareReader(session, "b", topic, 2);
        first.call(first.request(3, PATIENT_MS).setShareAcquireMode(RECORD_LIMIT));
        second.call(second.request(5, PATIENT_MS).setShareAcquireMode(RECORD_LIMIT));
        first.acknowledge(0, 2, ACCEPT, RELEASE, ACCEPT);
        second.call(second.request(2, PATIENT_MS).setShareAcquireMode(RECORD_LIMIT));
        first.call(first.request(1, PATIENT_MS).setShareAcquireMode(RECORD_LIMIT));
        first.call(
                first.request(15, PATIENT_MS).setShareAcquireMode(RECORD_LIMIT).setBatchSize(5));
    }

    private static void failingRecords(Session session) {
        var reader = new ShareReader(session, "a", prepare(session, 100), 2);
        for (int last : new int[] {99, 99, 99, 49, 0, 1}) {
            reader.fetch(500);
            reader.acknowledge(last == 1 ? 1 : 0, last, RELEASE);
        }
    }

    private static void fullWindow(Session session) {
        configure(session, "share.partition.max.record.locks", "100");
        var reader = new ShareReader(session, "a", prepare(session, 60, 60, 60), 2);
        reader.call(reader.request(500, PATIENT_MS).setBatchSize(60));
        reader.findNothing();
        reader.acknowledge(60, 119, RELEASE);
        reader.fetch(500);
        reader.acknowledge(60, 119, ACCEPT);
        reader.findNothing();
        reader.acknowledge(0, 59, ACCEPT);
        reader.fetch(500);
    }

    private static void renew(Session session) {
        configure(session, "share.record.lock.duration.ms", "20000");
        var reader = new ShareReader(session, "a", prepare(session, 10, 10), 2);
        reader.fetch(10);
        reader.call(reader.acknowledgement(0, 9, RENEW).setIsRenewAck(true));
        reader.call(reader.request(0, 0, 0, 9, RENEW).setIsRenewAck(true));
        reader.call(reader.request(10, 0, 0, 9, RENEW).setIsRenewAck(true));
        reader.uncount();
        configure(session, "share.renew.acknowledge.enable", "false");
        reader.call(reader.acknowledgement(0, 9, RENEW).setIsRenewAck(true));
        reader.acknowledge(0, 9, ACCEPT);
    }

    private static void partitions(Session session) {
        var topic = prepare(session, 10, 10);
        var reader = new ShareReader(session, "a", topic, 2);
        var opening = reader.request(10, PATIENT_MS);
        ShareReader.partition(opening, topic, 9);
        ShareReader.partition(opening, UNKNOWN_ID, 0);
        reader.call(opening);
        var forgetting = reader.request(500, 50);
        forgetting.topics().clear();
        forgetting.forgottenTopicsData().add(forgotten(topic, 0, 9));
        reader.call(forgetting);
        reader.acknowledge(0, 9, ACCEPT);

        var uninitialized = new ShareReader(session, "b", session.topic(session.name("other"), 1), 2);
        uninitialized.fetch(10);
    }

    private static ShareFetchRequestData.ForgottenTopic forgotten(Uuid topic, Integer... partitions) {
        return new ShareFetchRequestData.ForgottenTopic().setTopicId(topic).setPartitions(List.of(partitions));
    }

    /** Creates a topic with two partitions and batches in the first, where the group starts at offset 0. */
    static Uuid prepare(Session session, int... batchSizes) {
        var name = session.name("t");
        var topicId = session.topic(name, 2);
        for (int size : batchSizes) {
            var values = Collections.nCopies(size, "v").toArray(String[]::new);
            session.quietly(Session.produce(name, 0, -1, Session.records(Compression.NONE, values)), 9);
        }
        var request = new AlterShareGroupOffsetsRequestData().setGroupId(session.name("g"));
        request.topics()
                .add(new AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestTopic()
                        .setTopicName(name)
                        .setPartitions(List.of(
                                new AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestPartition())));
        Session.await("the start offset", () -> {
            session.quietly(GuardedRequests.find(4, session.name("g")), 4);
            AlterShareGroupOffsetsResponseData response = session.quietly(request, 0);
            return response.errorCode() == 0
                    && response.responses().stream()
                            .flatMap(topic -> topic.partitions().stream())
                            .allMatch(partition -> partition.errorCode() == 0);
        });
        return topicId;
    }

    static void configure(Session session, String key, String value) {
        var resource = new IncrementalAlterConfigsRequestData.AlterConfigsResource()
                .setResourceType(GROUP_CONFIGS)
                .setResourceName(session.name("g"));
        resource.configs()
                .add(new IncrementalAlterConfigsRequestData.AlterableConfig()
                        .setName(key)
                        .setValue(value));
        var request = new IncrementalAlterConfigsRequestData();
        request.resources().add(resource);
        session.call(request, 1);
        var describe = new DescribeConfigsRequestData()
                .setResources(List.of(new DescribeConfigsRequestData.DescribeConfigsResource()
                        .setResourceType(GROUP_CONFIGS)
                        .setResourceName(session.name("g"))
                        .setConfigurationKeys(List.of(key))));
        Session.await(key, () -> {
            DescribeConfigsResponseData response = session.quietly(describe, 4);
            return value.equals(response.results().get(0).configs().get(0).value());
        });
        // Kafka describes a config before it applies it. It has applied it when it shows a later change.
        session.topic(session.name(key), 1);
    }
}
