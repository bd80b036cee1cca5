package io.barnabas.broker.simulation.machines;

import java.util.EnumMap;
import java.util.Map;

import io.barnabas.protocol.message.ApiKey;

/** Counts the requests and responses of a simulated network, and their bytes. */
public final class Traffic {
    private final Map<ApiKey, Amount> amounts = new EnumMap<>(ApiKey.class);

    /** How many requests there were, and how many bytes they and their responses had. */
    public record Amount(long requests, long requestBytes, long responseBytes) {
        static final Amount NOTHING = new Amount(0, 0, 0);

        public Amount minus(Amount before) {
            return new Amount(
                    requests - before.requests,
                    requestBytes - before.requestBytes,
                    responseBytes - before.responseBytes);
        }
    }

    void sent(ApiKey api, int bytes) {
        var before = of(api);
        amounts.put(api, new Amount(before.requests + 1, before.requestBytes + bytes, before.responseBytes));
    }

    void answered(ApiKey api, int bytes) {
        var before = of(api);
        amounts.put(api, new Amount(before.requests, before.requestBytes, before.responseBytes + bytes));
    }

    /** What was sent so far for one API. */
    public Amount of(ApiKey api) {
        return amounts.getOrDefault(api, Amount.NOTHING);
    }
}
