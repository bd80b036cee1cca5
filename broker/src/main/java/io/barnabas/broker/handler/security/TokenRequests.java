package io.barnabas.broker.handler.security;

import io.barnabas.broker.request.Principal;
import io.barnabas.broker.request.RequestContext;

/** What the four APIs for delegation tokens have in common. */
final class TokenRequests {
    /** The time in a response that refuses a request. */
    static final long NO_TIME = -1;

    private TokenRequests() {}

    /** Anonymous clients may not use these APIs. Nor may holders of a token, who could otherwise outlive it. */
    static boolean areAllowed(RequestContext context) {
        return context.principal().proof() == Principal.Proof.CREDENTIALS;
    }

    /** The type of a principal such as {@code User:alice}. */
    static String type(String principal) {
        return principal.substring(0, Math.max(0, principal.indexOf(':')));
    }

    static String name(String principal) {
        return principal.substring(principal.indexOf(':') + 1);
    }
}
