package io.barnabas.broker.simulation.everything;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import io.barnabas.broker.simulation.checkers.GroupHistory;
import io.barnabas.broker.simulation.clients.ClassicMember;
import io.barnabas.broker.simulation.clients.Clients;
import io.barnabas.broker.simulation.clients.ConsumerMember;
import io.barnabas.broker.simulation.clients.GroupMember;
import io.barnabas.broker.simulation.clients.GroupOffsetReader;
import io.barnabas.broker.simulation.clients.SimulatedClient;
import io.barnabas.broker.simulation.clients.StreamsMember;
import io.barnabas.broker.simulation.clients.Target;
import io.barnabas.broker.simulation.machines.EventQueue;
import io.barnabas.broker.simulation.machines.SimulatedCluster;
import io.barnabas.broker.simulation.machines.SimulatedTime;

/** The classic, consumer and streams groups of one run of {@link EverythingSimulation}. */
final class GroupLoad {
    private static final Map<Ingredient, MemberFactory> KINDS = new EnumMap<>(Map.of(
            Ingredient.CLASSIC_GROUPS, ClassicMember::new,
            Ingredient.CONSUMER_GROUPS, ConsumerMember::new,
            Ingredient.STREAMS_GROUPS, StreamsMember::new));

    private final SimulatedCluster cluster;
    private final EventQueue events;
    private final Recipe recipe;
    private final Clients clients;
    private final List<Group> groups = new ArrayList<>();
    private final List<GroupMember> members = new ArrayList<>();

    private interface MemberFactory {
        GroupMember create(SimulatedCluster cluster, String name, GroupHistory group, String topic, int commits);
    }

    private record Group(Ingredient kind, GroupHistory history, List<Target> targets) {
        String topic() {
            return targets.get(0).topic();
        }
    }

    GroupLoad(SimulatedCluster cluster, Recipe recipe, Clients clients) {
        this.cluster = cluster;
        this.events = cluster.events();
        this.recipe = recipe;
        this.clients = clients;
    }

    static boolean isIn(Recipe recipe) {
        return KINDS.keySet().stream().anyMatch(recipe::has);
    }

    /** Takes the partitions of the topic that all groups read. */
    void start(List<Target> targets) {
        KINDS.keySet().stream().filter(recipe::has).forEach(kind -> {
            var group = new Group(kind, new GroupHistory(cluster, kind.name()), targets);
            groups.add(group);
            for (long atMs = 0; atMs < recipe.busyMs(); atMs += events.between(0, 7_000)) {
                recipe.later(atMs, () -> clients.begin(newMember(group, (int) events.between(3, 15))));
            }
            recipe.plan(kind, 1, () -> clients.begin(newReader(group, 4)));
        });
        cluster.destroyed().onChange((image, id, was, now) -> {
            if (id.topic().equals(GroupHistory.TOPIC) && now.leader() != was.leader() && now.leader() >= 0) {
                // The next commit would hide what a new coordinator has lost.
                groups.stream().map(group -> newReader(group, 1)).forEach(reader -> {
                    reader.hurry(6);
                    clients.begin(reader);
                });
            }
        });
    }

    private GroupMember newMember(Group group, int commits) {
        var member =
                KINDS.get(group.kind).create(cluster, clients.name("member"), group.history, group.topic(), commits);
        members.add(member);
        return member;
    }

    private GroupOffsetReader newReader(Group group, int times) {
        return new GroupOffsetReader(cluster, group.history, group.topic(), times);
    }

    void hurry() {
        members.removeIf(SimulatedClient::isDone);
        members.stream().filter(member -> events.chance(0.3)).forEach(member -> member.hurry(4));
    }

    void beginAudit() {
        groups.forEach(group -> clients.begin(newReader(group, 1)));
    }

    /** All members have left or vanished. Of two new ones, the one that stays must get all partitions. */
    void takeOverAll(SimulatedTime time) {
        var staying = startIdleMembers();
        var going = startIdleMembers();
        time.poll("the last members have partitions", () -> Stream.concat(staying.stream(), going.stream())
                .allMatch(GroupMember::isSettled));
        going.forEach(GroupMember::goAway);
        time.poll("the last members have all partitions", () -> staying.stream().allMatch(GroupMember::ownsAll));
        staying.forEach(GroupMember::vanish);
    }

    private List<GroupMember> startIdleMembers() {
        var started = groups.stream()
                .map(group -> newMember(group, Integer.MAX_VALUE))
                .toList();
        for (var member : started) {
            member.commitNoMore();
            member.stepWithin(0);
        }
        return started;
    }

    void endAudit() {
        groups.stream()
                .filter(group -> group.history.offsets().hasCompared())
                .forEach(group -> group.targets.forEach(target -> recipe.arose(group.kind, target.id())));
    }

    /** Lets much time pass. A group with a member must keep its offsets, and the others must lose them. */
    void expireOffsets(SimulatedTime time) {
        if (groups.isEmpty()) {
            return;
        }
        var active = events.oneOf(groups);
        var member = newMember(active, Integer.MAX_VALUE);
        member.stepWithin(0);
        time.poll("a new member has committed", member::hasCommitted);
        member.commitNoMore();
        var idle = groups.stream().filter(group -> !group.equals(active)).toList();
        idle.forEach(group -> group.history.offsets().mayExpire());
        // The last member of an idle group may have vanished, and counts until its session ends.
        time.pass(GroupMember.SESSION_TIMEOUT_MS);
        for (var group : idle) {
            time.poll("the offsets of " + group.history.groupId() + " have expired", () -> !ageAndRead(time, group));
        }
        ageAndRead(time, active);
        member.vanish();
    }

    private boolean ageAndRead(SimulatedTime time, Group group) {
        cluster.network().clocks().advanceAll(2 * EverythingSettings.OFFSETS_RETENTION_MS);
        time.pass(1_100);
        var reader = newReader(group, 1);
        reader.stepWithin(0);
        time.poll("the offsets are read", reader::isDone);
        return reader.hasFoundOffset();
    }
}
