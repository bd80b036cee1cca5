package io.barnabas.broker.coordinator;

/**
 * The current time by two clocks.
 *
 * @param epochMs wall-clock time, which may jump; for timestamps in records
 * @param steadyMs time of a clock that never jumps, in milliseconds since an arbitrary origin; for timeouts
 * @param expiryMs wall-clock time for retention. It is earlier while the clock is in doubt
 */
public record Moment(long epochMs, long steadyMs, long expiryMs) {
    public Moment(long epochMs, long steadyMs) {
        this(epochMs, steadyMs, epochMs);
    }
}
