package io.barnabas.broker.tool.mirror.check;

import io.barnabas.broker.client.connection.ClientClock;
import io.barnabas.broker.text.Size;
import io.barnabas.broker.tool.mirror.CommandOutput;

/** Counts what has been compared, and shows it now and then. */
final class VerificationProgress {
    private static final long SHOW_EVERY_MS = 2_000;

    private final ClientClock clock;
    private final CommandOutput output;
    private long shownMs;
    private long offsets;
    private long bytes;
    private long uncopied;

    VerificationProgress(ClientClock clock, CommandOutput output) {
        this.clock = clock;
        this.output = output;
        shownMs = clock.nowMs();
    }

    void add(long moreOffsets, long moreBytes) {
        offsets += moreOffsets;
        bytes += moreBytes;
        if (clock.nowMs() - shownMs >= SHOW_EVERY_MS) {
            shownMs = clock.nowMs();
            output.progress("Compared " + offsets + " offsets, " + new Size(bytes) + ".");
        }
    }

    void addUncopied(long moreOffsets) {
        uncopied += moreOffsets;
    }

    /** The offsets of the source beyond the end of the copy. */
    long uncopied() {
        return uncopied;
    }

    long offsets() {
        return offsets;
    }

    long bytes() {
        return bytes;
    }
}
