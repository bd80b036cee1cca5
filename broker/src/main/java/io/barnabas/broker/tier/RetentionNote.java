package io.barnabas.broker.tier;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

import io.barnabas.broker.tier.StoreRetention.RetentionKey;
import io.barnabas.protocol.tier.StoreLayout;

/** The retention that one broker wants. All is in the object's key, so one listing reads the notes of all brokers. */
record RetentionNote(String key, int brokerId, long timeMs, StoreRetention retention) {
    /** The numbers after the broker and the time. */
    private static final List<RetentionKey> VALUES = List.of(
            RetentionKey.SWEEP_DELAY_MS, RetentionKey.DELETE_DELAY_MS, RetentionKey.KEEP_DAYS, RetentionKey.KEEP_WEEKS);
    /** A later release may append values. */
    private static final Pattern NAME = Pattern.compile("\\d+-\\d+(?:-\\d+){" + VALUES.size() + ",100}");

    static RetentionNote of(StoreLayout layout, int brokerId, long timeMs, StoreRetention retention) {
        var key = new StringBuilder(layout.retention() + brokerId + "-" + timeMs);
        for (var each : VALUES) {
            key.append('-').append(retention.get(each));
        }
        return new RetentionNote(key.toString(), brokerId, timeMs, retention);
    }

    /** Empty for an object that somebody else has put there. */
    static Optional<RetentionNote> ofKey(StoreLayout layout, String key) {
        var name = key.substring(layout.retention().length());
        if (!NAME.matcher(name).matches()) {
            return Optional.empty();
        }
        var numbers = name.split("-", 0);
        try {
            return Optional.of(new RetentionNote(
                    key,
                    Integer.parseInt(numbers[0]),
                    Long.parseLong(numbers[1]),
                    StoreRetention.of(each -> Long.parseLong(numbers[2 + VALUES.indexOf(each)]))));
        } catch (NumberFormatException tooLarge) {
            return Optional.empty();
        }
    }
}
