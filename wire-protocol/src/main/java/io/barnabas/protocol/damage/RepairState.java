package io.barnabas.protocol.damage;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** How far the repair of a damaged range is. */
public enum RepairState {
    REPAIRING,
    /** An attempt has failed, for a reason that may pass: a replica is down, or the disk has no room. */
    WAITING,
    /** The own file, the journal, all other replicas and the object store lack the records. */
    LOST,
    REPAIRED,
    GIVEN_UP;

    /** The name in metrics, reports and files. */
    public String id() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    public boolean isOver() {
        return this == REPAIRED || this == GIVEN_UP;
    }

    /** Empty for the state of a later release. */
    public static Optional<RepairState> withId(String id) {
        return Stream.of(values()).filter(state -> state.id().equals(id)).findFirst();
    }
}
