package io.barnabas.storage.dir;

/** How promptly a disk that reports no errors does its writes and fsyncs. */
public enum DiskState {
    WORKING,
    /** A write has been waiting for seconds. */
    SLOW,
    /** A write has been waiting for longer than a broker's session lasts. */
    HUNG,
    /** It has hung, and has not been prompt for long enough since. */
    RECOVERING;

    /** Whether it hangs, or may soon hang again. */
    public boolean hasHung() {
        return this == HUNG || this == RECOVERING;
    }
}
