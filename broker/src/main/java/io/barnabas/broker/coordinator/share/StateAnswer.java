package io.barnabas.broker.coordinator.share;

import io.barnabas.protocol.ErrorCode;

/**
 * The answer to a {@link StateCall}.
 *
 * @param message null if there is no error
 * @param state {@link StoredState#NONE} unless the call has read a state
 */
public record StateAnswer(ErrorCode error, String message, StoredState state) {
    public static final StateAnswer DONE = of(StoredState.NONE);

    public static StateAnswer of(StoredState state) {
        return new StateAnswer(ErrorCode.NONE, null, state);
    }

    public static StateAnswer refused(ErrorCode error) {
        return refused(error, error.message());
    }

    public static StateAnswer refused(ErrorCode error, String message) {
        return new StateAnswer(error, message, StoredState.NONE);
    }
}
