package io.barnabas.broker.coordinator.group.state;

import java.util.function.BiConsumer;

import io.barnabas.broker.coordinator.CoordinatorRecord;
import io.barnabas.broker.coordinator.DecisionBuilder;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.Uuid;

/** The rules of one kind of group in one shard. Each shard has its own instance, which only its thread uses. */
public interface GroupProtocol {
    /**
     * Applies a record, while the shard is loaded and whenever a decision writes one.
     *
     * @return false if the record belongs to another protocol
     */
    boolean replay(CoordinatorRecord record);

    /** Starts the timers of a group after the load. Called for every group, also for those of other protocols. */
    void loaded(Group group, DecisionBuilder builder);

    /** Handles a timer that is due. Called for every alarm, also for those of other protocols. */
    void onAlarm(Alarm alarm, DecisionBuilder builder);

    /** Called when a topic has been deleted. */
    default void topicDeleted(Uuid topicId, DecisionBuilder builder) {}

    /**
     * Takes over the deletion of a group that has state outside of the shard. Called for groups of all protocols.
     *
     * @param done gets the result once, in this decision or a later one
     * @return false if the group's tombstones are all that its deletion needs
     */
    default boolean delete(Group group, BiConsumer<ErrorCode, DecisionBuilder> done, DecisionBuilder builder) {
        return false;
    }
}
