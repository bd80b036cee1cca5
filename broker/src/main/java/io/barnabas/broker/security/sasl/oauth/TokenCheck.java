package io.barnabas.broker.security.sasl.oauth;

/** Decides whether a token is good, without waiting for the network. Any thread. */
interface TokenCheck extends AutoCloseable {
    Verdict check(String token, long nowMs);

    @Override
    default void close() {}

    sealed interface Verdict {}

    record Accepted(String subject, long expiresAtMs) implements Verdict {}

    /**
     * The token is no good.
     *
     * @param json for the client
     * @param reason for the log; it does not quote the token
     */
    record Rejected(String json, String reason) implements Verdict {
        static Rejected invalid(String reason) {
            return new Rejected("{\"status\":\"invalid_token\"}", reason);
        }
    }
}
