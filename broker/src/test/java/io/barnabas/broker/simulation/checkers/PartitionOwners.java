package io.barnabas.broker.simulation.checkers;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.barnabas.broker.simulation.machines.EventQueue;
import io.barnabas.broker.simulation.machines.SimulatedCluster;

/**
 * Checks that a group gives no partition to two members. A member cannot know that its session has expired, so it may
 * believe to own what another has got. That is a fault only if the coordinator afterwards still takes it for a member.
 */
public final class PartitionOwners {
    private final EventQueue events;
    private final Losses losses;
    private final String groupId;
    private final List<Hold> holds = new ArrayList<>();
    private final List<Overlap> overlaps = new ArrayList<>();
    /** When the coordinator of each leader epoch first accepted a request. */
    private final Map<Integer, Long> loadedMs = new HashMap<>();

    private record Hold(String member, int partition, long askedMs, long sinceMs) {}

    private record Overlap(Hold first, Hold second) {}

    PartitionOwners(SimulatedCluster cluster, String groupId) {
        this.events = cluster.events();
        this.losses = cluster.losses();
        this.groupId = groupId;
    }

    /** The rightful coordinator has given a member a partition, in answer to a request of this time. */
    public void given(String member, int partition, long askedMs) {
        var hold = new Hold(member, partition, askedMs, events.nowMs());
        for (var other : holds) {
            if (other.partition == partition && !other.member.equals(member) && other.sinceMs < askedMs) {
                overlaps.add(new Overlap(other, hold));
            }
        }
        holds.add(hold);
    }

    /** Called before a member tells the coordinator that it has given up a partition. */
    public void released(String member, int partition) {
        holds.removeIf(hold -> hold.member.equals(member) && hold.partition == partition);
    }

    /** The member leaves, joins again or is in doubt about a request. */
    public void ended(String member) {
        holds.removeIf(hold -> hold.member.equals(member));
        overlaps.removeIf(overlap -> overlap.first.member.equals(member));
    }

    /** Whether the coordinator had shown by then that it has loaded the group. */
    public boolean wasLoaded(ReplicaView asked) {
        return loadedMs.getOrDefault(asked.leaderEpoch(), Long.MAX_VALUE) < asked.timeMs();
    }

    /** A coordinator that cannot commit loads its groups again, in the same epoch. */
    public void mayLoadAgain() {
        loadedMs.clear();
    }

    /** The rightful coordinator has accepted a request from a member. */
    public void confirmed(String member, ReplicaView asked) {
        long askedMs = asked.timeMs();
        loadedMs.putIfAbsent(asked.leaderEpoch(), events.nowMs());
        for (var overlap : overlaps) {
            if (overlap.first.member.equals(member)
                    && overlap.second.sinceMs < askedMs
                    && !isExcused("owners of partitions", overlap.first.askedMs)) {
                throw new AssertionError("Group " + groupId + " has two owners of one partition: " + overlap);
            }
        }
    }

    /** The coordinator has accepted a commit from an epoch that the member had at this time, and has left since. */
    public void acceptedFormerMember(String member, int epoch, long askedMs) {
        if (!isExcused("commits of former members", askedMs)) {
            throw new AssertionError(
                    "Group " + groupId + " accepts a commit of " + member + " from its epoch " + epoch);
        }
    }

    /** The rightful coordinator does not know a member that joined at this time, although its session is alive. */
    public void forgot(String member, long joinedMs) {
        if (!isExcused("forgotten members", joinedMs)) {
            throw new AssertionError("Group " + groupId + " has forgotten " + member);
        }
    }

    private boolean isExcused(String what, long sinceMs) {
        return losses.excuse(what, losses.touchSince(Losses.inTopic(GroupHistory.TOPIC), sinceMs));
    }
}
