package io.barnabas.broker.tier;

import java.util.Arrays;
import java.util.Map;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

import io.barnabas.broker.config.BrokerConfig;

/** How long the store keeps backups and uploads that are no longer current. A higher value always keeps more. */
public record StoreRetention(Map<RetentionKey, Long> values) {
    /** The keys of a broker that say so. */
    public enum RetentionKey {
        SWEEP_DELAY_MS("remote.sweep.delay.ms"),
        DELETE_DELAY_MS("remote.delete.delay.ms"),
        KEEP_DAYS("remote.backup.keep.days"),
        KEEP_WEEKS("remote.backup.keep.weeks");

        private final String key;

        RetentionKey(String key) {
            this.key = key;
        }

        long valueIn(BrokerConfig file) {
            return ((Number) file.value(key)).longValue();
        }

        boolean isSetIn(BrokerConfig file) {
            return file.isSet(key);
        }

        @Override
        public String toString() {
            return key;
        }
    }

    static StoreRetention of(ToLongFunction<RetentionKey> value) {
        return new StoreRetention(Arrays.stream(RetentionKey.values())
                .collect(Collectors.toUnmodifiableMap(key -> key, value::applyAsLong)));
    }

    public long get(RetentionKey key) {
        return values.get(key);
    }
}
