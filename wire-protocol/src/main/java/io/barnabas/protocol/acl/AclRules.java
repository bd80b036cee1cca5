package io.barnabas.protocol.acl;

import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

import io.barnabas.protocol.acl.AclDecision.WithoutAcl;

/**
 * Decides like Kafka's StandardAuthorizer: a super user may do everything; otherwise any ACL that denies wins over any
 * that allows. A decision allocates nothing, and its time depends on the lengths of the names and not on the number of
 * ACLs. Operations and resource types are the codes of Kafka's protocol. Immutable.
 */
public final class AclRules {
    /** The values of {@code authorizer.class.name} that have these rules. */
    public static final Set<String> KAFKA_AUTHORIZERS = Set.of(
            "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "kafka.security.authorizer.AclAuthorizer",
            "kafka.security.auth.SimpleAclAuthorizer");

    private static final int RESOURCE_TYPES = 8;
    private static final int OPERATIONS = 16;
    private static final byte ALL = 2;
    private static final byte READ = 3;
    private static final byte WRITE = 4;
    private static final byte DELETE = 6;
    private static final byte ALTER = 7;
    private static final byte DESCRIBE = 8;
    private static final byte DESCRIBE_CONFIGS = 10;
    private static final byte ALTER_CONFIGS = 11;
    private static final byte[] IMPLY_DESCRIBE = {READ, WRITE, DELETE, ALTER};
    private static final byte[] IMPLY_DESCRIBE_CONFIGS = {ALTER_CONFIGS};
    private static final byte[] IMPLY_NOTHING = {};
    /** Kafka tries this name to find out whether a client may use resources that have no ACL. */
    private static final String ANY_NAME = "hardcode";

    private final Set<String> superUsers;
    private final boolean allowsWithoutAcl;
    /** By {@link #slot}. */
    private final AclsByPrincipal[] grants;
    /** By resource type, the names that have an ACL for anybody. Empty if it makes no difference. */
    private final AclsByName[] restricted;

    private AclRules(
            Set<String> superUsers, boolean allowsWithoutAcl, AclsByPrincipal[] grants, AclsByName[] restricted) {
        this.superUsers = superUsers;
        this.allowsWithoutAcl = allowsWithoutAcl;
        this.grants = grants;
        this.restricted = restricted;
    }

    /**
     * The rules of a cluster that has no ACLs yet.
     *
     * @param allowsWithoutAcl the value of {@code allow.everyone.if.no.acl.found}
     */
    public static AclRules of(Set<String> superUsers, boolean allowsWithoutAcl) {
        var grants = new AclsByPrincipal[RESOURCE_TYPES * OPERATIONS * 2];
        var restricted = new AclsByName[RESOURCE_TYPES];
        Arrays.fill(grants, AclsByPrincipal.NONE);
        Arrays.fill(restricted, AclsByName.NONE);
        return new AclRules(Set.copyOf(superUsers), allowsWithoutAcl, grants, restricted);
    }

    /** The principals in a value of {@code super.users}, which may be null. */
    public static Set<String> superUsers(String value) {
        return value == null
                ? Set.of()
                : Set.copyOf(Stream.of(value.split(";", -1))
                        .map(String::trim)
                        .filter(user -> !user.isEmpty())
                        .toList());
    }

    public AclRules with(Collection<AclBinding> added) {
        return changed(List.of(), added);
    }

    /**
     * Returns the rules after a change. Its time depends on the size of the change.
     *
     * @param removed ACLs that were added earlier. One that was added twice must be removed twice
     */
    public AclRules changed(Collection<AclBinding> removed, Collection<AclBinding> added) {
        var next = new AclRules(superUsers, allowsWithoutAcl, grants.clone(), restricted.clone());
        removed.forEach(rule -> next.count(rule, -1));
        added.forEach(rule -> next.count(rule, 1));
        return next;
    }

    private void count(AclBinding rule, int step) {
        byte type = rule.resourceType();
        // No request can ask for a type or an operation of a later Kafka.
        if (type < 0 || type >= RESOURCE_TYPES) {
            return;
        }
        if (rule.operationCode() >= 0 && rule.operationCode() < OPERATIONS) {
            int slot = slot(type, rule.operationCode(), rule.allows());
            grants[slot] = grants[slot].counting(rule, step);
        }
        if (allowsWithoutAcl) {
            restricted[type] = restricted[type].counting(rule, step);
        }
    }

    private static int slot(byte type, byte operation, boolean allows) {
        return (type * OPERATIONS + operation) * 2 + (allows ? 1 : 0);
    }

    public boolean isSuperUser(String principal) {
        return superUsers.contains(principal);
    }

    /** Whether a client may do something with a resource, and why. If several ACLs agree, it returns one of them. */
    public AclDecision decide(String principal, ClientHost host, byte operation, byte type, String name) {
        if (isSuperUser(principal)) {
            return WithoutAcl.SUPER_USER;
        }
        var rule = match(principal, host, operation, type, name, false);
        if (rule == null) {
            rule = match(principal, host, operation, type, name, true);
        }
        var implying = implying(operation);
        for (int i = 0; rule == null && i < implying.length; i++) {
            rule = grants[slot(type, implying[i], true)].match(principal, host, name);
        }
        if (rule != null) {
            return rule;
        }
        return allowsWithoutAcl && restricted[type].match(name) == null
                ? WithoutAcl.DEFAULT_ALLOW
                : WithoutAcl.DEFAULT_DENY;
    }

    private AclBinding match(
            String principal, ClientHost host, byte operation, byte type, String name, boolean allows) {
        var rule = grants[slot(type, operation, allows)].match(principal, host, name);
        return rule == null ? grants[slot(type, ALL, allows)].match(principal, host, name) : rule;
    }

    /** The other operations that include this one if they are allowed. Denying them does not deny it. */
    private static byte[] implying(byte operation) {
        return switch (operation) {
            case DESCRIBE -> IMPLY_DESCRIBE;
            case DESCRIBE_CONFIGS -> IMPLY_DESCRIBE_CONFIGS;
            default -> IMPLY_NOTHING;
        };
    }

    /**
     * Whether a client may do something with any resource of a type. It looks only at the client's own ACLs for this
     * operation, until it finds one that is not overruled.
     */
    public boolean allowsAny(String principal, ClientHost host, byte operation, byte type) {
        if (decide(principal, host, operation, type, ANY_NAME).allows()) {
            return true;
        }
        var denied = names(principal, host, operation, type, false);
        return denied.stream().noneMatch(names -> names.wildcard() != null)
                && names(principal, host, operation, type, true).stream()
                        .anyMatch(allowed ->
                                allowed.wildcard() != null || allowed.anyMatch(rule -> !isOverruled(rule, denied)));
    }

    private List<AclsByName> names(String principal, ClientHost host, byte operation, byte type, boolean allows) {
        return Stream.of(operation, ALL)
                .flatMap(each -> grants[slot(type, each, allows)].of(principal, host).stream())
                .toList();
    }

    private static boolean isOverruled(AclBinding allowed, List<AclsByName> denied) {
        var name = allowed.resourceName();
        return denied.stream()
                .anyMatch(names -> (allowed.isPrefixed() ? names.matchPrefix(name) : names.match(name)) != null);
    }
}
