package io.barnabas.broker.registry.state;

import java.util.List;

/** The records that a request appends, and the answer that it gets when they are committed. */
public record RegistryDecision<T>(List<RegistryRecord> records, T answer) {
    public RegistryDecision {
        records = List.copyOf(records);
    }

    public static <T> RegistryDecision<T> unchanged(T answer) {
        return new RegistryDecision<>(List.of(), answer);
    }
}
