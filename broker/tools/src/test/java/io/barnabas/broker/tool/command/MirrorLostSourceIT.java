package io.barnabas.broker.tool.command;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** A standby reports that its source is gone, until it has taken over. */
@Tag("slow")
class MirrorLostSourceIT extends OnMirrorPair {
    @Test
    void aLostSourceIsFoundUntilTheFailover() {
        pair.mirror("paid", 1);
        source.close();
        target.shows("doctor", "The source of the mirror cannot be reached.*mirror cut-over --force");
        target.done("mirror cut-over --force");
        assertTrue(target.done("cluster status").contains("cannot be reached"));
        target.done("mirror cut-over --force --yes");
        assertFalse(target.run("doctor --json").out().contains("\"mirror-"));
    }
}
