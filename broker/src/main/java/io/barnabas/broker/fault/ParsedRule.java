package io.barnabas.broker.fault;

import io.barnabas.protocol.ErrorCode;

/**
 * A valid rule.
 *
 * @param text one line for people, without control characters
 * @param error NONE unless the action has one
 */
record ParsedRule(
        String text,
        FaultAction action,
        ErrorCode error,
        long delayMs,
        RuleSelectors selectors,
        long skip,
        long times) {
    static final long ALWAYS = Long.MAX_VALUE;

    /** Whether the rule closes every connection of the clients that it selects. */
    boolean isOutage() {
        return action == FaultAction.DISCONNECT
                && times == ALWAYS
                && skip == 0
                && selectors.api() == null
                && selectors.topic() == null
                && selectors.group() == null;
    }
}
