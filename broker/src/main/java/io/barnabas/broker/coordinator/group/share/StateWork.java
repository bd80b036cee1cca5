package io.barnabas.broker.coordinator.group.share;

import java.util.List;

import io.barnabas.broker.coordinator.Effect;
import io.barnabas.broker.coordinator.share.ShareKey;
import io.barnabas.protocol.ErrorCode;

/**
 * Calls that the share coordinator must get for one group. Whoever makes them reports to {@link ShareProtocol#done}.
 */
public final class StateWork implements Effect {
    private final String groupId;
    private final List<Call> calls;

    /** One call for one share partition. */
    public sealed interface Call {
        ShareKey key();
    }

    /** Replaces the state. A start offset of -1 leaves the choice to the partition's leader. */
    public record Initialize(ShareKey key, int stateEpoch, long startOffset) implements Call {}

    /** Deletes the state. */
    public record Delete(ShareKey key) implements Call {}

    /**
     * Why a call failed.
     *
     * @param storedEpoch the state epoch that has fenced the call; -1 if there is none
     */
    public record Failure(ErrorCode error, String message, int storedEpoch) {}

    StateWork(String groupId, List<Call> calls) {
        this.groupId = groupId;
        this.calls = calls;
    }

    public String groupId() {
        return groupId;
    }

    public List<Call> calls() {
        return calls;
    }
}
