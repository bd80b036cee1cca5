package io.barnabas.compat.differential;

import java.util.List;

import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.StreamsGroupDescribeRequestData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Endpoint;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.KeyValue;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TaskOffset;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.message.SyncGroupRequestData;

import static io.barnabas.compat.differential.ConsumerGroupSteps.commit;
import static io.barnabas.compat.differential.ConsumerGroupSteps.deleteOffsets;
import static io.barnabas.compat.differential.ConsumerGroupSteps.fetch;
import static io.barnabas.compat.differential.ConsumerGroupSteps.joinClassic;
import static io.barnabas.compat.differential.ConsumerGroupSteps.listed;
import static io.barnabas.compat.differential.ConsumerGroupSteps.log;
import static io.barnabas.compat.differential.ConsumerGroupSteps.topic;
import static io.barnabas.compat.differential.StreamsSteps.configure;
import static io.barnabas.compat.differential.StreamsSteps.describe;
import static io.barnabas.compat.differential.StreamsSteps.hear;
import static io.barnabas.compat.differential.StreamsSteps.internal;
import static io.barnabas.compat.differential.StreamsSteps.join;
import static io.barnabas.compat.differential.StreamsSteps.owning;
import static io.barnabas.compat.differential.StreamsSteps.reading;
import static io.barnabas.compat.differential.StreamsSteps.ready;
import static io.barnabas.compat.differential.StreamsSteps.stay;
import static io.barnabas.compat.differential.StreamsSteps.tasks;

/** Members of streams groups (KIP-1071), their offsets and their administration. */
final class StreamsGroupScenarios {
    private StreamsGroupScenarios() {}

    static List<Scenario> all() {
        return List.of(
                new Scenario("streams-first-member-v0", session -> firstMember(session, 0)),
                new Scenario("streams-first-member-v1", session -> firstMember(session, 1)),
                new Scenario("streams-malformed", StreamsGroupScenarios::malformed),
                new Scenario("streams-fenced", StreamsGroupScenarios::fenced),
                new Scenario("streams-rebalance-of-two", StreamsGroupScenarios::rebalanceOfTwo),
                new Scenario("streams-standby-tasks", StreamsGroupScenarios::standbyTasks),
                new Scenario("streams-static-member", StreamsGroupScenarios::staticMember),
                new Scenario("streams-endpoints", StreamsGroupScenarios::endpoints),
                new Scenario("streams-shutdown", StreamsGroupScenarios::shutdown),
                new Scenario("streams-delayed", StreamsGroupScenarios::delayed),
                new Scenario("streams-client-tags", StreamsGroupScenarios::clientTags),
                new Scenario("streams-offsets", StreamsGroupScenarios::offsets),
                new Scenario("streams-offsets-in-transactions", StreamsGroupScenarios::offsetsInTransactions),
                new Scenario("streams-administration", StreamsGroupScenarios::administration),
                new Scenario("streams-and-other-protocols", StreamsGroupScenarios::otherProtocols),
                new Scenario("streams-off", GroupSettingScenarios.CLASSIC_ONLY, StreamsGroupScenarios::off),
                new Scenario("streams-full", GroupSettingScenarios.STRICT, StreamsGroupScenarios::full));
    }

    private static void firstMember(Session session, int version) {
        ready(session, 3);
        hear(session, join(session, "a").setRackId("r"), version);
        var offsets =
                List.of(new TaskOffset().setSubtopologyId("0").setPartition(1).setOffset(7));
        hear(session, owning(session, "a", 2, 0, 1, 2).setTaskOffsets(offsets), version);
        hear(session, stay(session, "a", 2).setTaskEndOffsets(offsets), version);
        var groups = List.of(session.name("g"), session.name("none"), "");
        describe(
                session,
                new StreamsGroupDescribeRequestData().setGroupIds(groups).setIncludeAuthorizedOperations(true),
                version);
        hear(session, stay(session, "a", -1), version);
        describe(session);
        log(session, "g");
    }

    private static void malformed(Session session) {
        ready(session, 2);
        hear(session, join(session, ""));
        hear(session, join(session, "a").setGroupId(" "));
        hear(session, join(session, "a").setInstanceId(""));
        hear(session, join(session, "a").setRackId(""));
        hear(session, join(session, "a").setRebalanceTimeoutMs(-1));
        hear(session, join(session, "a").setTopology(null));
        hear(session, join(session, "a").setActiveTasks(tasks(0)));
        hear(session, join(session, "a").setStandbyTasks(null));
        hear(session, join(session, "a").setWarmupTasks(tasks(0)));
        hear(session, stay(session, "a", -2));
        hear(session, stay(session, "a", -3));
        hear(session, stay(session, "a", 1));
        hear(session, stay(session, "a", -1));
        hear(session, join(session, "a"));
        hear(session, join(session, "a").setMemberEpoch(2));
        hear(session, stay(session, "a", 2).setActiveTasks(tasks(0)));
        hear(session, owning(session, "a", 2, 2));
        hear(session, owning(session, "a", 2).setStandbyTasks(tasks(-1)));
    }

    private static void fenced(Session session) {
        ready(session, 2);
        hear(session, join(session, "a"));
        hear(session, stay(session, "b", 2));
        hear(session, stay(session, "b", -1));
        hear(session, stay(session, "a", 2).setInstanceId("i"));
        hear(session, stay(session, "a", 3));
        hear(session, stay(session, "a", 1));
        hear(session, join(session, "a"));
        hear(session, stay(session, "a", 2).setRackId("r"));
        hear(session, stay(session, "a", 2));
        hear(session, owning(session, "a", 2, 0, 1));
        hear(session, owning(session, "a", 2).setStandbyTasks(tasks(0)));
    }

    private static void rebalanceOfTwo(Session session) {
        ready(session, 4);
        hear(session, join(session, "a"));
        hear(session, join(session, "b"));
        describe(session);
        hear(session, stay(session, "a", 2));
        // Only Barnabas repeats the tasks to a member that reports others.
        StreamsGroupHeartbeatResponseData revoking = session.quietly(owning(session, "a", 2, 0, 1, 2, 3), 1);
        session.transcript().note("error " + revoking.errorCode() + ", epoch " + revoking.memberEpoch());
        hear(session, stay(session, "b", 3));
        describe(session);
        hear(session, owning(session, "a", 2, 0, 1));
        hear(session, stay(session, "b", 3));
        describe(session);
        hear(session, stay(session, "a", -1));
        describe(session);
        hear(session, stay(session, "b", 3));
        describe(session);
    }

    private static void standbyTasks(Session session) {
        ready(session, 2, "streams.num.standby.replicas", "1");
        topic(session, "log", 2);
        var stateful = reading(session, "0", "t").setStateChangelogTopics(List.of(internal(session, "log")));
        hear(session, join(session, "a", stateful));
        hear(session, join(session, "b", stateful));
        hear(session, owning(session, "a", 2, 0, 1));
        hear(session, owning(session, "b", 3).setStandbyTasks(tasks(0)));
        hear(session, owning(session, "a", 2, 0).setStandbyTasks(tasks(1)));
        hear(session, stay(session, "b", 3));
        describe(session);
        hear(session, stay(session, "a", -1));
        hear(session, stay(session, "b", 3));
        configure(session, "streams.num.standby.replicas", "0");
        topic(session, "later", 1);
        hear(session, stay(session, "b", 4));
        describe(session);
    }

    private static void staticMember(Session session) {
        ready(session, 2);
        hear(session, join(session, "a").setInstanceId("i"));
        hear(session, join(session, "b").setInstanceId("i"));
        hear(session, stay(session, "b", 2).setInstanceId("i"));
        hear(session, stay(session, "b", -2).setInstanceId("i"));
        hear(session, stay(session, "a", -2).setInstanceId("j"));
        hear(session, stay(session, "a", -2).setInstanceId("i"));
        describe(session);
        hear(session, stay(session, "a", 2).setInstanceId("i"));
        hear(session, join(session, "b").setInstanceId("i").setProcessId("process-a"));
        describe(session);
        log(session, "g");
        hear(session, stay(session, "b", -2).setInstanceId("i"));
        hear(session, join(session, "c").setInstanceId("i"));
        hear(session, stay(session, "c", -1).setInstanceId("i"));
        describe(session);
    }

    private static void endpoints(Session session) {
        ready(session, 2);
        topic(session, "u", 1);
        var both = reading(session, "0", "t", "u");
        hear(
                session,
                join(session, "a", both)
                        .setUserEndpoint(new Endpoint().setHost("ha").setPort(1)));
        hear(session, stay(session, "a", 2));
        hear(
                session,
                join(session, "b", both)
                        .setUserEndpoint(new Endpoint().setHost("hb").setPort(2)));
        hear(session, stay(session, "a", 2));
        hear(session, owning(session, "a", 2, 0).setEndpointInformationEpoch(2));
        hear(session, stay(session, "b", 3).setEndpointInformationEpoch(2));
        hear(session, stay(session, "a", 3).setEndpointInformationEpoch(3));
        hear(session, stay(session, "a", 3).setEndpointInformationEpoch(9));
        describe(session);
    }

    private static void shutdown(Session session) {
        ready(session, 1);
        hear(session, join(session, "a"));
        hear(session, join(session, "b"));
        hear(session, stay(session, "b", -1).setShutdownApplication(true));
        hear(session, stay(session, "a", 2));
        hear(session, stay(session, "a", -1));
        hear(session, join(session, "c"));
        hear(session, stay(session, "c", 6).setShutdownApplication(true));
    }

    private static void delayed(Session session) {
        ready(session, 2, "streams.initial.rebalance.delay.ms", "600000");
        hear(session, join(session, "a"));
        hear(session, stay(session, "a", 1));
        describe(session);
        log(session, "g");
    }

    private static void clientTags(Session session) {
        ready(session, 1, "streams.rack.aware.assignment.tags", "zone,row");
        var zone = new KeyValue().setKey("zone").setValue("z");
        hear(session, join(session, "a").setClientTags(List.of(zone)));
        hear(session, stay(session, "a", 2), 0);
        describe(session);
        log(session, "g");
        hear(
                session,
                stay(session, "a", 2)
                        .setClientTags(
                                List.of(zone, new KeyValue().setKey("row").setValue("1"))));
    }

    /** Leaves member "a" in epoch 3 with the tasks 0 and 1, which it has had since epoch 2. */
    private static void twoMembers(Session session) {
        ready(session, 4);
        hear(session, join(session, "a"));
        hear(session, join(session, "b"));
        hear(session, owning(session, "a", 2, 0, 1));
    }

    private static void offsets(Session session) {
        twoMembers(session);
        for (int epoch : new int[] {-1, 1, 2, 3, 4}) {
            session.call(commit(session, "a", epoch, 0), 9);
            session.call(commit(session, "a", epoch, 0, 3), 10);
            session.call(fetch(session, "a", epoch), 9);
        }
        session.call(commit(session, "a", 3), 8);
        session.call(commit(session, "c", 3), 9);
        session.call(commit(session, "", -1), 9);
        session.call(fetch(session, "c", 3), 9);
        session.call(fetch(session, null, -1), 9);
        session.call(deleteOffsets(session, "t"), 0);
        hear(session, stay(session, "a", -1));
        hear(session, stay(session, "b", -1));
        session.call(commit(session, "", -1), 8);
        session.call(deleteOffsets(session, "t"), 0);
        session.call(fetch(session, null, -1), 9);
    }

    private static void offsetsInTransactions(Session session) throws Exception {
        twoMembers(session);
        var producer = new TransactionalClient(session, session.name("x"), session.name("t"));
        producer.start();
        for (int version : new int[] {5, 6}) {
            for (var member : List.of("a", "b", "c", "")) {
                for (int epoch : new int[] {-1, 1, 2, 3, 4}) {
                    var request = TransactionalCommitScenarios.offsets(
                                    session, "g", producer.producerId, producer.epoch, epoch + 10)
                            .setMemberId(member)
                            .setGenerationIdOrMemberEpoch(epoch);
                    producer.call(request, version, TransactionalCommitScenarios::error);
                }
            }
        }
        producer.end(true, 5);
        producer.describe();
        session.call(fetch(session, "a", 3), 9);
    }

    private static void administration(Session session) {
        ready(session, 1);
        hear(session, join(session, "a"));
        session.call(commit(session, "a", 2), 9);
        listed(session, 5, List.of(), List.of("streams"));
        listed(session, 5, List.of("stable"), List.of());
        listed(session, 5, List.of(), List.of("consumer"));
        listed(session, 0, List.of(), List.of());
        var delete = new DeleteGroupsRequestData().setGroupsNames(List.of(session.name("g")));
        session.call(delete, 2);
        hear(session, stay(session, "a", -1));
        session.call(delete, 2);
        describe(session);
        log(session, "g");
        hear(session, join(session, "a", reading(session, "other", "t")));
    }

    private static void otherProtocols(Session session) {
        String group = session.name("g");
        ready(session, 1);
        session.call(commit(session, "", -1), 9);
        describe(session);
        hear(session, stay(session, "a", 1));
        hear(session, join(session, "a"));
        session.call(fetch(session, "a", 2), 9);
        joinClassic(session, "g", "");
        session.call(new HeartbeatRequestData().setGroupId(group).setMemberId("a"), 4);
        session.call(new SyncGroupRequestData().setGroupId(group).setMemberId("a"), 3);
        session.call(new LeaveGroupRequestData().setGroupId(group).setMemberId("a"), 2);
        session.call(new DescribeGroupsRequestData().setGroups(List.of(group)), 6);
        ConsumerGroupSteps.describe(session, "g");
        ConsumerGroupSteps.hear(session, ConsumerGroupSteps.join(session, "c"), 1);
        hear(session, stay(session, "a", -1));
        ConsumerGroupSteps.hear(session, ConsumerGroupSteps.join(session, "c"), 1);
        var classic = joinClassic(session, "g", "");
        session.call(fetch(session, null, -1), 9);
        hear(session, join(session, "a"));
        session.call(new LeaveGroupRequestData().setGroupId(group).setMemberId(classic.memberId()), 2);
        hear(session, join(session, "a"));
        session.call(fetch(session, "a", 2), 9);
        ConsumerGroupSteps.hear(session, ConsumerGroupSteps.join(session, "c").setGroupId(session.name("h")), 1);
        hear(session, join(session, "a").setGroupId(session.name("h")));
    }

    /** Only Barnabas says why. */
    private static void off(Session session) {
        StreamsGroupHeartbeatResponseData joined = session.quietly(join(session, "a"), 1);
        StreamsGroupDescribeResponseData described =
                session.quietly(new StreamsGroupDescribeRequestData().setGroupIds(List.of(session.name("g"))), 1);
        session.transcript()
                .note(joined.errorCode() + " " + described.groups().get(0).errorCode());
    }

    private static void full(Session session) {
        ready(session, 1);
        hear(session, join(session, "a").setInstanceId("i"));
        hear(session, join(session, "b"));
        hear(session, join(session, "c"));
        hear(session, join(session, "b"));
        hear(session, stay(session, "a", -2).setInstanceId("i"));
        hear(session, join(session, "d").setInstanceId("i").setProcessId("process-a"));
    }
}
