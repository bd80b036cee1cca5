package io.barnabas.broker.quota;

/**
 * A time for which a client's connection is not served, and the quota that causes it.
 *
 * @param limit the client's quota when the pause began
 */
public record ThrottleTime(int ms, QuotaType type, String user, String clientId, double limit) {
    /** The longer one of two pauses; null stands for none. */
    public static ThrottleTime longer(ThrottleTime one, ThrottleTime other) {
        return one == null || (other != null && other.ms > one.ms) ? other : one;
    }
}
