package io.barnabas.broker.balance;

import java.util.List;
import java.util.Locale;

/**
 * What the automatic balance is doing, for other threads.
 *
 * @param sentence says more about the state
 * @param moves those under way that this controller has begun
 * @param waiting how many planned moves have not begun
 */
record BalanceStatus(State state, String sentence, List<OwnMove> moves, int waiting) {
    static final BalanceStatus OFF = new BalanceStatus(State.OFF, "", List.of(), 0);

    enum State {
        /** It is turned off, or this is not the active controller. */
        OFF,
        IDLE,
        MOVING,
        /** For a broker, an operator or the end of a pause. */
        WAITING,
        /** Something should be moved and cannot be, or too many brokers are away. */
        BLOCKED;

        String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }
}
