package io.barnabas.broker.registry.state;

import static java.nio.charset.StandardCharsets.UTF_8;

/** A record to append to {@code _schemas}. The value of a tombstone is null. */
public record RegistryRecord(String key, String value) {
    public byte[] keyBytes() {
        return key.getBytes(UTF_8);
    }

    public byte[] valueBytes() {
        return value == null ? null : value.getBytes(UTF_8);
    }
}
