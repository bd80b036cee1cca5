package io.barnabas.broker.balance;

import java.util.Locale;

/** Why the controller moves a replica, the most urgent cause first. */
enum Cause {
    /** Its broker stays away. */
    REPAIR,
    /** Its disk is filling. */
    DISK,
    /** Another broker has less than its share. */
    SHARE;

    String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
