package io.barnabas.broker.tool.mirror.access;

import java.util.Collection;
import java.util.HashSet;
import java.util.Set;

import io.barnabas.protocol.acl.AclBinding;
import io.barnabas.protocol.acl.AclOperation;
import io.barnabas.protocol.acl.AclRules;
import io.barnabas.protocol.acl.ClientHost;
import io.barnabas.protocol.acl.ResourcePattern;

/** Who may do what in a cluster, as it is or as it would be. */
final class AccessPolicy {
    /** As the principal of a client, it stands for those that no ACL names. */
    static final String ANYBODY = "User:*";

    /** Half of a surrogate pair, with which no name that was read from UTF-8 can end. */
    private static final char OF_NO_NAME = Character.MIN_HIGH_SURROGATE;

    private final Set<AclBinding> acls;
    private final boolean allowsEveryone;
    private final Set<String> superUsers;
    private final AclCoverage coverage;
    private AclRules rules;

    AccessPolicy(Collection<AclBinding> acls, boolean allowsEveryone, Set<String> superUsers) {
        this.acls = new HashSet<>(acls);
        this.allowsEveryone = allowsEveryone;
        this.superUsers = superUsers;
        coverage = new AclCoverage(acls);
    }

    Set<AclBinding> acls() {
        return acls;
    }

    Set<String> superUsers() {
        return superUsers;
    }

    AclCoverage coverage() {
        return coverage;
    }

    /** Whether everybody may do everything with a resource, because it has no ACL. */
    boolean leavesOpen(ResourcePattern resource) {
        return allowsEveryone && !coverage.covers(resource);
    }

    /** A prefix or the wildcard stands for those of its names that have no narrower ACL. */
    boolean allows(String principal, ClientHost host, AclOperation operation, ResourcePattern resource) {
        if (rules == null) {
            rules = AclRules.of(superUsers, allowsEveryone).with(acls);
        }
        var name = AclCoverage.isOneName(resource) ? resource.name() : AclCoverage.stem(resource) + OF_NO_NAME;
        return rules.decide(principal, host, operation.code(), resource.type().code(), name)
                .allows();
    }
}
