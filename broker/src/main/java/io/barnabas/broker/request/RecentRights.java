package io.barnabas.broker.request;

import io.barnabas.protocol.acl.AclDecision;
import io.barnabas.protocol.acl.AclOperation;

/**
 * What one connection was allowed last. Producers and consumers ask for the same few topics in every request, and each
 * is checked twice. Any thread: an entry is immutable, and one that gets lost is only decided again.
 */
public final class RecentRights {
    private static final int SLOTS = 16;
    /** That of a topic. Other names may be long, and would take much memory. */
    private static final int MAX_NAME_LENGTH = 249;

    private final Right[] rights = new Right[SLOTS];

    private record Right(
            long aclsVersion,
            ClientPrincipal principal,
            AclOperation operation,
            ResourceType type,
            String name,
            AclDecision decision) {}

    /** Returns null unless the same ACLs have allowed this before. */
    public AclDecision find(
            long aclsVersion, ClientPrincipal principal, AclOperation operation, ResourceType type, String name) {
        var right = rights[slot(name)];
        return right != null
                        && right.aclsVersion == aclsVersion
                        && right.operation == operation
                        && right.type == type
                        && right.name.equals(name)
                        && right.principal.equals(principal)
                ? right.decision
                : null;
    }

    public void note(
            long aclsVersion,
            ClientPrincipal principal,
            AclOperation operation,
            ResourceType type,
            String name,
            AclDecision decision) {
        if (decision.allows() && name.length() <= MAX_NAME_LENGTH) {
            rights[slot(name)] = new Right(aclsVersion, principal, operation, type, name, decision);
        }
    }

    private static int slot(String name) {
        return name.hashCode() & (SLOTS - 1);
    }
}
