package io.barnabas.broker.client.http;

/**
 * What one HTTP call may cost.
 *
 * @param silenceMs how long the server may send nothing
 * @param maxBytes of the response's body
 */
public record CallLimits(int connectMs, int silenceMs, int maxBytes) {
    public static final int MIB = 1 << 20;

    public static CallLimits of(int timeoutMs, int maxBytes) {
        return new CallLimits(timeoutMs, timeoutMs, maxBytes);
    }

    /** The JDK does not tell when it has connected, so the wait for the head includes that time. */
    long headMs() {
        return Math.max(connectMs, silenceMs);
    }

    /** A server that trickles is never silent. It gets one timeout for the head, and one for each MiB that it may send. */
    long totalMs() {
        return connectMs + (2L + (maxBytes - 1) / MIB) * silenceMs;
    }
}
