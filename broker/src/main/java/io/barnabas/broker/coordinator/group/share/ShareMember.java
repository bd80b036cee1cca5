package io.barnabas.broker.coordinator.group.share;

import java.util.Map;
import java.util.Set;

import io.barnabas.broker.coordinator.group.state.Member;
import io.barnabas.broker.coordinator.group.state.MemberProfile;
import io.barnabas.broker.coordinator.group.state.MemberTimers;
import io.barnabas.protocol.Uuid;

/**
 * A member of a share group, as its records describe it. The collections never change.
 *
 * @param target its partitions in the group's target assignment; null if it is not part of that yet
 * @param assigned the partitions that it was told to read
 */
record ShareMember(
        String id,
        Profile profile,
        Map<Uuid, Set<Integer>> target,
        int epoch,
        int previousEpoch,
        Map<Uuid, Set<Integer>> assigned) {
    /** Approximate heap size of a partition in a set. */
    private static final int PARTITION_BYTES = 60;

    /** What a member says about itself. */
    record Profile(String rackId, String clientId, String clientHost, Set<String> topics) {
        static final Profile NONE = new Profile(null, "", "", Set.of());
    }

    static ShareMember unknown(String id) {
        return new ShareMember(id, Profile.NONE, null, 0, -1, Map.of());
    }

    ShareMember withProfile(Profile next) {
        return new ShareMember(id, next, target, epoch, previousEpoch, assigned);
    }

    ShareMember withTarget(Map<Uuid, Set<Integer>> next) {
        return new ShareMember(id, profile, next, epoch, previousEpoch, assigned);
    }

    ShareMember withProgress(int nextEpoch, int nextPreviousEpoch, Map<Uuid, Set<Integer>> nextAssigned) {
        return new ShareMember(id, profile, target, nextEpoch, nextPreviousEpoch, nextAssigned);
    }

    long heapBytes(String groupId) {
        long bytes = Member.OBJECT_BYTES
                + MemberTimers.heapBytes(groupId, id)
                + Member.bytesOfTexts(profile.clientId(), profile.rackId());
        for (String topic : profile.topics()) {
            bytes += MemberProfile.TOPIC_BYTES + 2L * topic.length();
        }
        return bytes + heapBytes(assigned) + (target == null ? 0 : heapBytes(target));
    }

    private static long heapBytes(Map<Uuid, Set<Integer>> partitions) {
        long bytes = 0;
        for (var topic : partitions.values()) {
            bytes += MemberProfile.TOPIC_BYTES + (long) topic.size() * PARTITION_BYTES;
        }
        return bytes;
    }
}
