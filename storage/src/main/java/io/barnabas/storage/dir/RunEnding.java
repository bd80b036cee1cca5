package io.barnabas.storage.dir;

/** How the last run in a log directory has ended. This tells which of its writes may be unfinished. */
public enum RunEnding {
    /** Everything was flushed. */
    CLEAN_STOP,

    /** The operating system has kept all that was written, so only the last write of a log may be unfinished. */
    PROCESS_ENDED,

    /** The power may have failed, and any part of what was not flushed may be missing. */
    UNKNOWN
}
