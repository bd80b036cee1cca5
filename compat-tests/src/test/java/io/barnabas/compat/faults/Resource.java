package io.barnabas.compat.faults;

import java.util.Locale;

/** What a node must not need more of as time passes. */
public enum Resource {
    HEAP("live heap", 1 << 20, true),
    NATIVE("native memory", 4 << 20, true),
    DESCRIPTORS("descriptors", 10, false),
    /** The open segments vary so much that they would hide a slow leak of sockets or of deleted files. */
    NOT_OF_LOGS("not of logs", 5, false),
    THREADS("threads", 2, false);

    private final String title;
    private final long allowance;
    private final boolean isBytes;

    Resource(String title, long allowance, boolean isBytes) {
        this.title = title;
        this.allowance = allowance;
        this.isBytes = isBytes;
    }

    /** The fixed part of the increase that {@link Growth} allows. */
    long allowance() {
        return allowance;
    }

    String show(long value) {
        return isBytes ? String.format(Locale.ROOT, "%.1f MiB", value / (double) (1 << 20)) : Long.toString(value);
    }

    @Override
    public String toString() {
        return title;
    }
}
