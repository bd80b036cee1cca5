package io.barnabas.protocol.stall;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** Why retention or compaction does not get on with a log. */
public enum StallCause {
    FUTURE_TIMESTAMP(false),
    /** A damaged batch, or an unexpected error. */
    ERROR(false),
    NO_SPACE(false),
    CLEANER_OFF(true),
    CLEANER_BUSY(true),
    OPEN_TRANSACTION(true),
    UNCOMMITTED(true),
    NOT_UPLOADED(true),
    MOVING(true);

    private final boolean isNormalForAWhile;

    StallCause(boolean isNormalForAWhile) {
        this.isNormalForAWhile = isNormalForAWhile;
    }

    public boolean isNormalForAWhile() {
        return isNormalForAWhile;
    }

    /** The name in metrics and reports. */
    public String id() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Empty for a cause of a later release. */
    public static Optional<StallCause> withId(String id) {
        return Stream.of(values()).filter(cause -> cause.id().equals(id)).findFirst();
    }
}
