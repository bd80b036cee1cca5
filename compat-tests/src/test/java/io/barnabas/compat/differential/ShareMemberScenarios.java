package io.barnabas.compat.differential;

import java.util.List;

import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData;

import static io.barnabas.compat.differential.ShareMemberSteps.alter;
import static io.barnabas.compat.differential.ShareMemberSteps.awaitOffsets;
import static io.barnabas.compat.differential.ShareMemberSteps.delete;
import static io.barnabas.compat.differential.ShareMemberSteps.deleteGroups;
import static io.barnabas.compat.differential.ShareMemberSteps.describe;
import static io.barnabas.compat.differential.ShareMemberSteps.hear;
import static io.barnabas.compat.differential.ShareMemberSteps.join;
import static io.barnabas.compat.differential.ShareMemberSteps.offsets;
import static io.barnabas.compat.differential.ShareMemberSteps.offsetsOf;
import static io.barnabas.compat.differential.ShareMemberSteps.ready;
import static io.barnabas.compat.differential.ShareMemberSteps.stay;
import static io.barnabas.compat.differential.ShareMemberSteps.untilAssigned;

/** The members of share groups (KIP-932), and what administrators do with these groups. */
final class ShareMemberScenarios {
    private ShareMemberScenarios() {}

    static List<Scenario> all() {
        return List.of(
                new Scenario("sharegroup-first-member", ShareMemberScenarios::firstMember),
                new Scenario("sharegroup-malformed", ShareMemberScenarios::malformed),
                new Scenario("sharegroup-epochs", ShareMemberScenarios::epochs),
                new Scenario("sharegroup-more-members-than-partitions", ShareMemberScenarios::crowd),
                new Scenario("sharegroup-other-protocols", ShareMemberScenarios::otherProtocols),
                new Scenario("sharegroup-offsets", ShareMemberScenarios::offsetsOfAdministrators),
                new Scenario("sharegroup-offset-errors", ShareMemberScenarios::offsetErrors),
                new Scenario("sharegroup-topics-change", ShareMemberScenarios::topicsChange));
    }

    private static void firstMember(Session session) {
        ready(session, 2);
        hear(session, join(session, "a").setRackId("r"));
        int epoch = untilAssigned(session, "a", 2);
        hear(session, stay(session, "a", epoch));
        hear(session, join(session, "a").setMemberEpoch(epoch));
        describe(session, session.name("g"));
        offsets(session, 1, null);
        ConsumerGroupSteps.listed(session, 5, List.of("stable"), List.of("share"));
        deleteGroups(session, "g");
        hear(session, stay(session, "a", -1));
        describe(session, session.name("g"));
        ConsumerGroupSteps.listed(session, 0, List.of(), List.of());
        ConsumerGroupSteps.log(session, "g");
        deleteGroups(session, "g", "none");
        describe(session, session.name("g"));
        offsets(session, 1, "t", 0);
    }

    private static void malformed(Session session) {
        ready(session, 1);
        for (String memberId : List.of("", " ", "m".repeat(37))) {
            hear(session, join(session, memberId));
        }
        hear(session, join(session, "a").setGroupId(""));
        hear(session, join(session, "a").setGroupId(" "));
        hear(session, join(session, "a").setRackId(""));
        hear(session, join(session, "a").setSubscribedTopicNames(List.of()));
        hear(session, stay(session, "a", 0));
        hear(session, stay(session, "a", -2));
        hear(session, stay(session, "a", 1));
        hear(session, stay(session, "a", -1));
        describe(session, "");
    }

    private static void epochs(Session session) {
        ready(session, 2);
        int epoch = untilAssigned(session, "a", 2);
        for (int sent : new int[] {epoch + 1, epoch - 1, epoch - 2}) {
            hear(session, stay(session, "a", sent));
        }
        hear(session, stay(session, "b", epoch));
        hear(session, stay(session, "b", -1));
        hear(session, stay(session, "a", epoch).setSubscribedTopicNames(List.of(session.name("none"))));
        hear(session, stay(session, "a", epoch + 1).setSubscribedTopicNames(List.of()));
        hear(session, join(session, "a"));
        describe(session, session.name("g"));
    }

    private static void crowd(Session session) {
        ready(session, 2);
        untilAssigned(session, "a", 2);
        for (String memberId : List.of("b", "c", "d")) {
            session.quietly(join(session, memberId), 1);
        }
        hear(session, join(session, "e"));
        hear(session, stay(session, "e", 1));
        hear(session, stay(session, "e", -1));
        List.of("a", "b", "c", "d").forEach(memberId -> untilAssigned(session, memberId, 1));
        describe(session, session.name("g"));
    }

    private static void otherProtocols(Session session) {
        ready(session, 1);
        untilAssigned(session, "a", 1);
        for (int round = 0; round < 2; round++) {
            ConsumerGroupSteps.hear(session, ConsumerGroupSteps.join(session, "b"), 1);
            ConsumerGroupSteps.describe(session, "g");
            session.call(GroupSteps.join(session, "g", "", null), 7);
            session.call(GroupSteps.join(session, "g", "a", null), 7);
            var group = session.name("g");
            session.call(new HeartbeatRequestData().setGroupId(group).setMemberId("a"), 4);
            session.call(new SyncGroupRequestData().setGroupId(group).setMemberId("a"), 4);
            session.call(GroupSteps.leave(session, "g", "a"), 4);
            session.call(new DescribeGroupsRequestData().setGroups(List.of(group)), 6);
            session.call(ConsumerGroupSteps.commit(session, "", -1), 8);
            session.call(ConsumerGroupSteps.commit(session, "a", 3), 9);
            session.call(ConsumerGroupSteps.fetch(session, "a", 3), 9);
            session.call(ConsumerGroupSteps.deleteOffsets(session, "t"), 0);
            hear(session, stay(session, "a", -1));
        }
        var consumers = session.name("c");
        session.quietly(ConsumerGroupSteps.commit(session, "", -1).setGroupId(consumers), 9);
        hear(session, join(session, "a").setGroupId(consumers));
        describe(session, consumers);
        session.call(alter(session, "t", 0, 0).setGroupId(consumers), 0);
        session.call(delete(session, "t").setGroupId(consumers), 0);
        session.call(offsetsOf(consumers, null), 1);
    }

    private static void offsetsOfAdministrators(Session session) {
        ready(session, 2);
        session.quietly(Session.produce(session.name("t"), 0, -1, Session.records(Compression.NONE, "a", "b", "c")), 9);
        session.call(alter(session, "t", 1, 0), 0);
        awaitOffsets(session, 1);
        describe(session, session.name("g"));
        for (int version = 0; version <= 1; version++) {
            offsets(session, version, null);
            offsets(session, version, "t", 0, 1);
        }
        int epoch = untilAssigned(session, "a", 2);
        session.transcript().note("epoch " + epoch);
        offsets(session, 1, null);
        session.call(alter(session, "t", 2, 0), 0);
        session.call(delete(session, "t"), 0);
        hear(session, stay(session, "a", -1));
        session.call(delete(session, "t"), 0);
        offsets(session, 1, null);
        offsets(session, 1, "t", 0);
        session.call(delete(session, "t"), 0);
        session.call(alter(session, "t", 9, 0), 0);
        offsets(session, 1, "t", 0);
    }

    private static void offsetErrors(Session session) {
        ready(session, 1);
        offsets(session, 1, null);
        offsets(session, 1, "t", 0);
        offsets(session, 1, "none", 0);
        session.call(offsetsOf("", null), 1);
        session.call(delete(session, "t"), 0);
        session.call(delete(session, "t").setGroupId(""), 0);
        session.call(alter(session, "t", 0, 0).setGroupId(""), 0);
        session.call(alter(session, "t", 0, 0, 5), 0);
        awaitOffsets(session, 1);
        session.call(alter(session, "none", 0, 0), 0);
        session.call(delete(session, "none"), 0);
        session.call(delete(session, "t").setTopics(List.of()), 0);
        session.call(alter(session, "t", -1, 0), 0);
        offsets(session, 1, "t", 0);
    }

    private static void topicsChange(Session session) {
        ready(session, 1);
        untilAssigned(session, "a", 1);
        var more = new CreatePartitionsRequestData().setTimeoutMs(30_000);
        more.topics()
                .add(new CreatePartitionsRequestData.CreatePartitionsTopic()
                        .setName(session.name("t"))
                        .setCount(2)
                        .setAssignments(null));
        session.quietly(more, 3);
        session.awaitLeaders(session.name("t"), 2);
        untilAssigned(session, "a", 2);
        offsets(session, 1, null);
        session.quietly(
                new DeleteTopicsRequestData()
                        .setTopicNames(List.of(session.name("t")))
                        .setTimeoutMs(30_000),
                5);
        untilAssigned(session, "a", 0);
        offsets(session, 1, null);
    }
}
