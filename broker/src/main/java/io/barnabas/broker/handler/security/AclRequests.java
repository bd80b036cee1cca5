package io.barnabas.broker.handler.security;

import io.barnabas.broker.request.CloseConnection;

/** What the three APIs for ACLs have in common. */
final class AclRequests {
    private static final byte UNKNOWN = 0;

    private AclRequests() {}

    /** Kafka takes a request with this code for malformed, and closes the connection. */
    static void requireKnown(byte resourceType, byte patternType, byte operation, byte permissionType) {
        if (resourceType == UNKNOWN || patternType == UNKNOWN || operation == UNKNOWN || permissionType == UNKNOWN) {
            throw new CloseConnection("an ACL or a filter has the code UNKNOWN");
        }
    }

    /**
     * The message for SECURITY_DISABLED, which the controller has returned.
     *
     * @param enforcesAcls whether the node that the client has asked has an authorizer
     */
    static String whyDisabled(boolean enforcesAcls) {
        return enforcesAcls
                ? "No Authorizer is configured on the active controller, or it runs an earlier release of Barnabas."
                : "No Authorizer is configured.";
    }
}
