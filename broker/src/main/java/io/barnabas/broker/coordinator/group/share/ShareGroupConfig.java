package io.barnabas.broker.coordinator.group.share;

import java.util.function.Function;

import io.barnabas.broker.coordinator.group.state.ConsumerGroupConfig.Pace;
import io.barnabas.broker.coordinator.group.state.GroupAccounts;
import io.barnabas.broker.coordinator.group.state.Refusal;
import io.barnabas.protocol.ErrorCode;

/**
 * The broker's settings for share groups.
 *
 * @param maxSize {@code group.share.max.size}, in members
 * @param pace returns the timeouts and intervals of a group, by group id
 */
public record ShareGroupConfig(int maxSize, Function<String, Pace> pace) {
    /** Returns null if a group with this id may be created. The id is stored for each of the group's partitions. */
    static Refusal refusalOfNewGroup(String id, GroupAccounts accounts) {
        return id.length() > ShareGroup.MAX_ID_LENGTH
                ? new Refusal(
                        ErrorCode.INVALID_GROUP_ID,
                        "The id of a share group may have at most " + ShareGroup.MAX_ID_LENGTH + " characters.")
                : accounts.refusalOf(id, 0, 0);
    }
}
