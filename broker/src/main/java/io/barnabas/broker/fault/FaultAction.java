package io.barnabas.broker.fault;

import java.util.Locale;
import java.util.Set;

import io.barnabas.protocol.message.ApiKey;

/** What a rule does with a request. */
enum FaultAction {
    ERROR,
    ERROR_AFTER,
    LOSE_RESPONSE,
    DISCONNECT,
    DELAY,
    HOLD;

    /** The APIs for which a response without errors means that a write has taken effect. */
    static final Set<ApiKey> WRITES = Set.of(ApiKey.PRODUCE, ApiKey.OFFSET_COMMIT, ApiKey.END_TXN);

    String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    boolean hasError() {
        return this == ERROR || this == ERROR_AFTER;
    }
}
