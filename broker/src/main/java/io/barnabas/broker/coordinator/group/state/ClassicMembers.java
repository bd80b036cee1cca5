package io.barnabas.broker.coordinator.group.state;

import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.JoinGroupRequest.JoinGroupRequestProtocol;

/**
 * The members of a classic group and their leader. The members are in the order in which they joined: the next leader
 * is the oldest member. A static member that returns keeps its place under a new id (KIP-345).
 */
public final class ClassicMembers implements Iterable<Member> {
    private final Map<String, Member> byId = new LinkedHashMap<>();
    private final Map<String, String> idsByInstance = new HashMap<>();
    private final SupportedProtocols supported = new SupportedProtocols();
    private String leaderId;
    private long heapBytes;

    @Override
    public Iterator<Member> iterator() {
        return Collections.unmodifiableCollection(byId.values()).iterator();
    }

    public List<Member> copy() {
        return List.copyOf(byId.values());
    }

    int size() {
        return byId.size();
    }

    boolean isEmpty() {
        return byId.isEmpty();
    }

    /** Approximate heap size of the members without their assignments. */
    long heapBytes() {
        return heapBytes;
    }

    /** Null if there is no such member. */
    public Member get(String memberId) {
        return byId.get(memberId);
    }

    public boolean has(String memberId) {
        return byId.containsKey(memberId);
    }

    /** Null if no member has this instance id. */
    public String idOfStatic(String instanceId) {
        return idsByInstance.get(instanceId);
    }

    /** NONE, UNKNOWN_MEMBER_ID or FENCED_INSTANCE_ID. */
    public ErrorCode check(String memberId, String instanceId) {
        if (instanceId != null) {
            String known = idsByInstance.get(instanceId);
            if (known == null) {
                return ErrorCode.UNKNOWN_MEMBER_ID;
            }
            if (!known.equals(memberId)) {
                return ErrorCode.FENCED_INSTANCE_ID;
            }
        }
        return has(memberId) ? ErrorCode.NONE : ErrorCode.UNKNOWN_MEMBER_ID;
    }

    /** Null without members. */
    public String leaderId() {
        return leaderId;
    }

    public boolean isLeader(String memberId) {
        return memberId.equals(leaderId);
    }

    /**
     * Takes over the leader from a GroupMetadata record. If it is null, the first member that is added becomes the
     * leader.
     */
    void restoreLeader(String memberId) {
        leaderId = memberId;
    }

    /**
     * Makes sure that the leader has joined the current rebalance, and elects another one if necessary. False if no
     * member has joined: no generation can begin without a leader.
     */
    public boolean electJoinedLeader() {
        if (leaderId == null) {
            return false;
        }
        if (byId.get(leaderId).awaitsJoin()) {
            return true;
        }
        for (var member : byId.values()) {
            if (member.awaitsJoin()) {
                leaderId = member.id();
                return true;
            }
        }
        return false;
    }

    void put(Member member) {
        if (leaderId == null) {
            leaderId = member.id();
        }
        byId.put(member.id(), member);
        if (member.isStatic()) {
            idsByInstance.put(member.instanceId(), member.id());
        }
        supported.add(member);
        heapBytes += member.heapBytes();
    }

    void remove(Member member) {
        byId.remove(member.id());
        supported.remove(member);
        heapBytes -= member.heapBytes();
        if (member.isStatic()) {
            idsByInstance.remove(member.instanceId());
        }
        if (isLeader(member.id())) {
            leaderId = isEmpty() ? null : byId.keySet().iterator().next();
        }
    }

    /** Gives a static member its old place under a new id. */
    void replace(Member old, Member renamed) {
        heapBytes += renamed.heapBytes() - old.heapBytes();
        var inOrder = copy();
        byId.clear();
        for (var member : inOrder) {
            var kept = member == old ? renamed : member;
            byId.put(kept.id(), kept);
        }
        if (isLeader(old.id())) {
            leaderId = renamed.id();
        }
        idsByInstance.put(renamed.instanceId(), renamed.id());
    }

    /** Takes over what a member says about itself when it rejoins. */
    void update(Member member, List<JoinGroupRequestProtocol> protocols, int rebalanceTimeoutMs, int sessionTimeoutMs) {
        supported.remove(member);
        heapBytes -= member.heapBytes();
        member.describeItself(protocols, rebalanceTimeoutMs, sessionTimeoutMs);
        supported.add(member);
        heapBytes += member.heapBytes();
    }

    /** Whether all members support one of these protocols. */
    boolean supportAnyOf(List<JoinGroupRequestProtocol> protocols) {
        return supported.hasAnyOfAll(protocols, size());
    }

    /** The protocol with the most votes. Every member votes for the first of its protocols that all members support. */
    public String mostWantedProtocol() {
        return supported.mostWanted(byId.values());
    }

    /** The longest rebalance timeout of any member. */
    public int rebalanceTimeoutMs() {
        int longest = 0;
        for (var member : byId.values()) {
            longest = Math.max(longest, member.rebalanceTimeoutMs());
        }
        return longest;
    }
}
