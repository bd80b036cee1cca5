package io.barnabas.broker.handler.security;

import io.barnabas.broker.request.ClientPrincipal;
import io.barnabas.broker.request.RequestContext;

/** What the four APIs for delegation tokens have in common. */
final class TokenRequests {
    /** The value of the timestamps in an error response. */
    static final long NO_TIME = -1;

    private TokenRequests() {}

    /**
     * Whether the client may use these APIs. Anonymous clients may not. Nor may a client that has logged in with a
     * delegation token, because it could create new tokens and so keep its access for ever.
     */
    static boolean areAllowed(RequestContext context) {
        return context.principal().proof() == ClientPrincipal.Proof.CREDENTIALS;
    }

    /** The type of a principal such as {@code User:alice}. */
    static String type(String principal) {
        return principal.substring(0, Math.max(0, principal.indexOf(':')));
    }
}
