package io.barnabas.broker.coordinator.group.share;

import java.util.function.Function;
import java.util.function.LongPredicate;

import io.barnabas.broker.coordinator.group.state.ConsumerGroupConfig.Pace;
import io.barnabas.broker.coordinator.group.state.Refusal;
import io.barnabas.protocol.ErrorCode;

/**
 * The broker's settings for share groups.
 *
 * @param maxSize {@code group.share.max.size}, in members
 * @param pace returns the timeouts and intervals of a group, by group id
 * @param hasRoomFor returns whether the groups of the broker may take so many more bytes of the heap
 */
public record ShareGroupConfig(int maxSize, Function<String, Pace> pace, LongPredicate hasRoomFor) {
    /** Returns null if the groups may take this much more memory. */
    Refusal refusalOf(long heapBytes) {
        return heapBytes <= 0 || hasRoomFor.test(heapBytes)
                ? null
                : new Refusal(
                        ErrorCode.COORDINATOR_NOT_AVAILABLE,
                        "The groups of this broker use all the memory that they may. Try again later.");
    }

    /** Returns null if a group with this id may be created. The id is stored for each of the group's partitions. */
    Refusal refusalOfNewGroup(String id) {
        return id.length() > ShareGroup.MAX_ID_LENGTH
                ? new Refusal(
                        ErrorCode.INVALID_GROUP_ID,
                        "The id of a share group may have at most " + ShareGroup.MAX_ID_LENGTH + " characters.")
                : refusalOf(ShareGroup.OBJECT_BYTES + id.length());
    }
}
