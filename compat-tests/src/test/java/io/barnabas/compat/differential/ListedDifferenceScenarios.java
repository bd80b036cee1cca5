package io.barnabas.compat.differential;

import java.util.List;
import java.util.function.Function;

import io.barnabas.compat.cluster.OwnKeys;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.message.UpdateFeaturesRequestData;
import org.apache.kafka.common.message.UpdateFeaturesResponseData;
import org.apache.kafka.common.protocol.Errors;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Differences that docs/reference/compatibility.md and docs/internals/differences.md list. Each product must behave as they say,
 * so that an entry cannot outlive its reason. All else goes into the transcript.
 */
final class ListedDifferenceScenarios {
    private static final String SHARE_VERSION = "share.version";
    private static final String OFF = "Share groups are off: they need level 1 of share.version, which is at 0.";
    private static final byte UPGRADE = 1;
    private static final byte SAFE_DOWNGRADE = 2;
    private static final byte TOPIC = 2;

    private ListedDifferenceScenarios() {}

    static List<Scenario> all() {
        return List.of(
                new Scenario("order-of-topic-configs", ListedDifferenceScenarios::orderOfConfigs),
                new Scenario("order-of-client-quotas", ListedDifferenceScenarios::orderOfQuotas),
                new Scenario("produce-behind-refused-batch", ListedDifferenceScenarios::behindRefusedBatch),
                new Scenario("txn-add-no-transactions", ListedDifferenceScenarios::noTransactions),
                new Scenario("sharegroup-empty-epochs", ListedDifferenceScenarios::epochsOfEmptyGroup),
                new Scenario("sharegroup-off", ListedDifferenceScenarios::shareGroupsOff));
    }

    private static void orderOfConfigs(Session session) {
        session.topic(session.name("t"), 1, "retention.ms", "1000000", "cleanup.policy", "compact");
        var resource = new DescribeConfigsRequestData.DescribeConfigsResource()
                .setResourceType(TOPIC)
                .setResourceName(session.name("t"))
                .setConfigurationKeys(null);
        DescribeConfigsResponseData response =
                session.quietly(new DescribeConfigsRequestData().setResources(List.of(resource)), 4);
        var configs = response.results().get(0).configs().stream()
                .filter(config -> !OwnKeys.NAMES.contains(config.name()))
                .toList();
        noteOrder(session, configs, config -> config.name(), config -> config.value());
    }

    private static void orderOfQuotas(Session session) {
        var client = QuotaScenarios.entity("client-id", session.name("c"));
        var keys =
                List.of("request_percentage", "producer_byte_rate", "consumer_byte_rate", "controller_mutation_rate");
        for (var key : keys) {
            session.call(QuotaScenarios.alter(QuotaScenarios.entry(client, key, 1_000)), 1);
        }
        var request = QuotaScenarios.filter(QuotaScenarios.component("client-id", 0, session.name("c")));
        Session.await("all quotas", () -> {
            DescribeClientQuotasResponseData response = session.quietly(request, 1);
            return response.entries().stream().anyMatch(entry -> entry.values().size() == keys.size());
        });
        DescribeClientQuotasResponseData response = session.quietly(request, 1);
        noteOrder(session, response.entries().get(0).values(), quota -> quota.key(), quota -> quota.value());
    }

    /** Kafka's order is that of a hash table. */
    private static <T> void noteOrder(
            Session session, List<T> entries, Function<T, String> name, Function<T, Object> value) {
        var names = entries.stream().map(name).toList();
        assertEquals(
                session.expected(false, true),
                names.equals(names.stream().sorted().toList()),
                names::toString);
        entries.stream()
                .map(entry -> name.apply(entry) + "=" + value.apply(entry))
                .sorted()
                .forEach(session.transcript()::note);
    }

    private static void behindRefusedBatch(Session session) {
        var topic = session.name("t");
        session.transcript().note(write(session, topic, 0).name());
        session.topic(topic, 1);
        session.call(Session.produce(topic, 0, -1, Session.idempotent(8, 0, 0, "of another producer")), 9);
        assertEquals(session.expected(Errors.NONE, Errors.UNKNOWN_TOPIC_OR_PARTITION), write(session, topic, 1));
        assertEquals(session.expected(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER, Errors.NONE), write(session, topic, 0));
    }

    private static Errors write(Session session, String topic, int sequence) {
        ProduceResponseData response =
                session.quietly(Session.produce(topic, 0, -1, Session.idempotent(7, 0, sequence, "a")), 9);
        return Errors.forCode(response.responses()
                .iterator()
                .next()
                .partitionResponses()
                .get(0)
                .errorCode());
    }

    /** Kafka responds when the last transaction of the request has its result, and so never if there is none. */
    private static void noTransactions(Session session) {
        for (short version = 4; version <= 5; version++) {
            var connection = session.connect();
            var request = new AddPartitionsToTxnRequestData();
            int id = connection.send(request, version);
            boolean isAnswered = session.expected(false, true);
            if (isAnswered) {
                assertEquals(new AddPartitionsToTxnResponseData(), connection.receive(request.apiKey(), version, id));
            } else {
                assertTrue(connection.staysSilent(500));
            }
        }
    }

    /** Both give an empty group its group epoch as the assignment epoch, but only Barnabas raises it for new state. */
    private static void epochsOfEmptyGroup(Session session) {
        ShareMemberSteps.ready(session, 1);
        session.call(ShareMemberSteps.alter(session, "t", 0, 0), 0);
        ShareMemberSteps.awaitOffsets(session, 1);
        int first = epochOfEmptyGroup(session);
        session.call(ShareMemberSteps.alter(session, "t", 0, 0), 0);
        int second = epochOfEmptyGroup(session);
        assertEquals(session.expected(0, 1), second - first);

        ShareMemberSteps.untilAssigned(session, "a", 1);
        ShareMemberSteps.hear(session, ShareMemberSteps.stay(session, "a", -1));
        session.transcript().note("after a member: " + (epochOfEmptyGroup(session) - second));
        session.call(ShareMemberSteps.alter(session, "t", 0, 0), 0);
        session.transcript().note("after new offsets: " + (epochOfEmptyGroup(session) - second));
        session.call(ShareMemberSteps.delete(session, "t"), 0);
        session.transcript().note("after their deletion: " + (epochOfEmptyGroup(session) - second));
    }

    private static int epochOfEmptyGroup(Session session) {
        ShareGroupDescribeResponseData response =
                session.quietly(new ShareGroupDescribeRequestData().setGroupIds(List.of(session.name("g"))), 1);
        var group = response.groups().get(0);
        assertEquals("Empty", group.groupState());
        assertEquals(group.groupEpoch(), group.assignmentEpoch());
        return group.assignmentEpoch();
    }

    private static void shareGroupsOff(Session session) {
        session.topic(session.name("t"), 1);
        short level = shareVersion(session);
        setShareVersion(session, (short) 0, SAFE_DOWNGRADE);
        try {
            askWhileOff(session);
        } finally {
            setShareVersion(session, level, UPGRADE);
        }
    }

    private static void askWhileOff(Session session) {
        var group = session.name("g");
        var general = Errors.UNSUPPORTED_VERSION.message();
        ShareGroupHeartbeatResponseData heard = session.quietly(ShareMemberSteps.join(session, "a"), 1);
        noteRefusal(session, heard.errorCode(), heard.errorMessage(), null);
        ShareGroupDescribeResponseData described =
                session.quietly(new ShareGroupDescribeRequestData().setGroupIds(List.of(group)), 1);
        noteRefusal(
                session,
                described.groups().get(0).errorCode(),
                described.groups().get(0).errorMessage(),
                null);
        var reader = new ShareReader(session, "a", Uuid.randomUuid(), 2);
        reader.findNothing();
        reader.call(reader.acknowledgement());
        DescribeShareGroupOffsetsResponseData offsets = session.quietly(ShareMemberSteps.offsetsOf(group, null), 1);
        noteRefusal(
                session,
                offsets.groups().get(0).errorCode(),
                offsets.groups().get(0).errorMessage(),
                null);
        AlterShareGroupOffsetsResponseData altered = session.quietly(ShareMemberSteps.alter(session, "t", 0, 0), 0);
        noteRefusal(session, altered.errorCode(), altered.errorMessage(), general);
        DeleteShareGroupOffsetsResponseData deleted = session.quietly(ShareMemberSteps.delete(session, "t"), 0);
        noteRefusal(session, deleted.errorCode(), deleted.errorMessage(), general);
    }

    private static void noteRefusal(Session session, short errorCode, String message, String ofKafka) {
        session.transcript().note(Errors.forCode(errorCode).name());
        assertEquals(session.expected(ofKafka, OFF), message);
    }

    private static void setShareVersion(Session session, short level, byte type) {
        var request = new UpdateFeaturesRequestData();
        request.featureUpdates()
                .add(new UpdateFeaturesRequestData.FeatureUpdateKey()
                        .setFeature(SHARE_VERSION)
                        .setMaxVersionLevel(level)
                        .setUpgradeType(type));
        UpdateFeaturesResponseData response = session.quietly(request, 2);
        assertEquals(0, response.errorCode(), response::toString);
        Session.await("level " + level + " of " + SHARE_VERSION, () -> shareVersion(session) == level);
    }

    private static short shareVersion(Session session) {
        ApiVersionsResponseData response = session.quietly(
                new ApiVersionsRequestData().setClientSoftwareName("test").setClientSoftwareVersion("1"), 4);
        var feature = response.finalizedFeatures().find(SHARE_VERSION);
        return feature == null ? 0 : feature.maxVersionLevel();
    }
}
