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

    /** A server that trickles is never silent, so the head has a deadline too. */
    long headMs() {
        return connectMs + 2L * silenceMs;
    }

    /** A large response gets one more timeout for each further MiB that it may have. */
    long totalMs() {
        return headMs() + (maxBytes - 1L) / MIB * silenceMs;
    }
}
