package io.barnabas.compat.logins;

import io.barnabas.broker.testing.TestAuthority;

/**
 * One way in which a client tries to get in, whatever its language.
 *
 * @param trusts the authority that the client trusts; null without TLS
 * @param certificate null for none
 * @param secret a password or a token; for GSSAPI, the name of the service
 */
record Attempt(
        String name,
        Expected expected,
        String listener,
        TestAuthority trusts,
        TestAuthority.Issued certificate,
        Login login,
        String user,
        String secret) {

    /** What must come of it. */
    enum Expected {
        ANONYMOUS,
        ALICE,
        /** As alice, who logs in again on the same connection. */
        ALICE_TWICE,
        TLS_FAILS,
        LOGIN_FAILS;

        boolean isFailure() {
            return this == TLS_FAILS || this == LOGIN_FAILS;
        }
    }

    /** How the client logs in. */
    enum Login {
        NONE(""),
        PLAIN("PLAIN"),
        SCRAM_256("SCRAM-SHA-256"),
        SCRAM_512("SCRAM-SHA-512"),
        DELEGATION_TOKEN("SCRAM-SHA-256"),
        BEARER_TOKEN("OAUTHBEARER"),
        CLIENT_CREDENTIALS("OAUTHBEARER"),
        UNSIGNED_TOKEN("OAUTHBEARER"),
        KERBEROS("GSSAPI");

        final String mechanism;

        Login(String mechanism) {
            this.mechanism = mechanism;
        }
    }

    String protocol() {
        return (login == Login.NONE ? "" : "SASL_") + (trusts == null ? "PLAINTEXT" : "SSL");
    }
}
