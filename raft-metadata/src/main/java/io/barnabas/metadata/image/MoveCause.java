package io.barnabas.metadata.image;

import java.util.List;
import java.util.Locale;

/** Why the controller moves a replica. The ordinals are stored. */
public enum MoveCause {
    /** Its broker stays away. */
    REPAIR,
    /** Its disk is filling. */
    DISK,
    /** Another broker has less than its share. */
    SHARE,
    /** An operator has submitted a {@link MoveJob}. */
    JOB;

    /** The most urgent comes first. */
    public static final List<MoveCause> AUTOMATIC = List.of(REPAIR, DISK, SHARE);

    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
