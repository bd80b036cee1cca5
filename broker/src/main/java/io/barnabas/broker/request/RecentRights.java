package io.barnabas.broker.request;

import io.barnabas.broker.client.access.Operation;
import io.barnabas.broker.client.acl.Decision;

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
            Principal principal,
            Operation operation,
            ResourceType type,
            String name,
            Decision decision) {}

    /** Returns null unless the same ACLs have allowed this before. */
    public Decision find(long aclsVersion, Principal principal, Operation operation, ResourceType type, String name) {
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
            Principal principal,
            Operation operation,
            ResourceType type,
            String name,
            Decision decision) {
        if (decision.allows() && name.length() <= MAX_NAME_LENGTH) {
            rights[slot(name)] = new Right(aclsVersion, principal, operation, type, name, decision);
        }
    }

    private static int slot(String name) {
        return name.hashCode() & (SLOTS - 1);
    }
}
