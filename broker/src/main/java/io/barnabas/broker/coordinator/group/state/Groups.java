package io.barnabas.broker.coordinator.group.state;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;

import io.barnabas.broker.coordinator.CoordinatorRecord;
import io.barnabas.broker.coordinator.Deadlines;
import io.barnabas.protocol.coordinator.GroupMetadataValue;
import io.barnabas.protocol.message.JoinGroupRequest.JoinGroupRequestProtocol;

/** The shard's groups, by id. */
public final class Groups {
    private final TreeMap<String, Group> groups = new TreeMap<>();
    private final Deadlines<Alarm> deadlines;
    private final GroupCounts counts;
    private final GroupAccounts accounts;
    private final List<Group> displaced = new ArrayList<>();

    public Groups(Deadlines<Alarm> deadlines, GroupCounts counts, GroupAccounts accounts) {
        this.accounts = accounts;
        this.deadlines = deadlines;
        this.counts = counts;
    }

    /** The memory of these groups. */
    public GroupAccounts accounts() {
        return accounts;
    }

    /** Null if there is none. */
    public Group find(String id) {
        return groups.get(id);
    }

    /** Null if there is none, or it speaks another protocol. */
    public ClassicGroup classic(String id) {
        return groups.get(id) instanceof ClassicGroup group ? group : null;
    }

    /** Null if there is none, or it speaks another protocol. */
    public ConsumerGroup consumer(String id) {
        return groups.get(id) instanceof ConsumerGroup group ? group : null;
    }

    /** The consumer group with this id. If there is none, a new one replaces whatever group has the id. */
    public ConsumerGroup consumerOrNew(String id) {
        var found = consumer(id);
        if (found == null) {
            found = new ConsumerGroup(id, deadlines);
            put(found);
        }
        return found;
    }

    /** Group ids after the given one, or all ids if it is null, in ascending order; a live view. */
    public Collection<String> idsAfter(String id) {
        return (id == null ? groups : groups.tailMap(id, false)).keySet();
    }

    /** A copy, in the order of ids. */
    public Collection<Group> all() {
        return new ArrayList<>(groups.values());
    }

    public ClassicGroup create(String id, long nowEpochMs) {
        var group = new ClassicGroup(id, deadlines, nowEpochMs);
        add(group);
        return group;
    }

    private void add(Group group) {
        groups.put(group.id(), group);
        group.stateCount().enter(group.id(), counts, accounts);
    }

    /** Creates a group that does not belong to the shard until {@link #put}. */
    public ClassicGroup detachedClassic(String id, long nowEpochMs) {
        return new ClassicGroup(id, deadlines, nowEpochMs);
    }

    /** Adds a group. It replaces any group with the same id. */
    public void put(Group group) {
        displace(group.id());
        add(group);
    }

    /**
     * Creates a group without members and protocol type, unless the group exists. It holds offsets that clients
     * committed without joining a group.
     */
    public void createIfMissing(String id, long nowEpochMs) {
        var known = groups.get(id);
        if (known == null || !known.keepsOffsets()) {
            displace(id);
            create(id, nowEpochMs);
        }
    }

    public void remove(String id) {
        var group = groups.remove(id);
        if (group != null) {
            group.stateCount().leave();
            group.cancelTimers();
        }
    }

    /**
     * Removes a group because of a record of another protocol. Releases without share and streams groups skipped their
     * records in an adopted log, and may have given the same id to a new group. The newer group wins.
     */
    public void displace(String id) {
        var group = groups.get(id);
        if (group != null && !(group instanceof ClassicGroup) && !(group instanceof ConsumerGroup)) {
            displaced.add(group);
        }
        remove(id);
    }

    /**
     * Returns the tombstones of the displaced groups, once. Without them, such a group would return when compaction has
     * removed its successor.
     */
    public List<CoordinatorRecord> takeTombstonesOfDisplaced() {
        var tombstones = new ArrayList<CoordinatorRecord>();
        for (var former : displaced) {
            var successor = groups.get(former.id());
            if (successor == null || !successor.type().equals(former.type())) {
                tombstones.addAll(former.tombstones());
            }
        }
        displaced.clear();
        return tombstones;
    }

    /** Replaces a group by the content of a GroupMetadata record. */
    public void restore(String id, GroupMetadataValue value) {
        displace(id);
        var group = create(id, value.currentStateTimestamp());
        group.restore(
                value.generation(),
                value.protocolType(),
                value.protocol(),
                value.leader(),
                value.currentStateTimestamp());
        for (var member : value.members()) {
            group.restore(member(group, value, member));
        }
        group.restored();
    }

    private static Member member(
            ClassicGroup group, GroupMetadataValue value, GroupMetadataValue.MemberMetadata recorded) {
        // Records older than version 1 have no rebalance timeout.
        int rebalanceTimeoutMs =
                recorded.rebalanceTimeout() == -1 ? recorded.sessionTimeout() : recorded.rebalanceTimeout();
        var protocol = new JoinGroupRequestProtocol()
                .name(value.protocol() == null ? "" : value.protocol())
                .metadata(recorded.subscription());
        var member = new Member(
                recorded.memberId(),
                recorded.groupInstanceId(),
                recorded.clientId(),
                recorded.clientHost(),
                value.protocolType(),
                rebalanceTimeoutMs,
                recorded.sessionTimeout(),
                List.of(protocol),
                group.newSession(recorded.memberId()));
        member.assignment(recorded.assignment());
        return member;
    }
}
