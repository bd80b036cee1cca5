package io.barnabas.protocol.damage;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** What is wrong with the files of a segment. */
public enum DamageCause {
    CHANGED_BYTES("has bytes that are no intact batch"),
    CUT_SHORT("is shorter than it was"),
    MISSING_FILE("is missing"),
    INDEX("has a missing or wrong index"),
    /** Unlike the other indexes, this one decides what consumers see. */
    TRANSACTION_INDEX("has lost its index of aborted transactions");

    private final String predicate;

    DamageCause(String predicate) {
        this.predicate = predicate;
    }

    /** The name in metrics, reports and files. */
    public String id() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Follows the name of the segment in a sentence. */
    public String predicate() {
        return predicate;
    }

    /** Empty for the cause of a later release. */
    public static Optional<DamageCause> withId(String id) {
        return Stream.of(values()).filter(cause -> cause.id().equals(id)).findFirst();
    }
}
