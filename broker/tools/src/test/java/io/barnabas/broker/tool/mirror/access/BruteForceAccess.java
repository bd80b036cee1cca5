package io.barnabas.broker.tool.mirror.access;

import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

import io.barnabas.protocol.acl.AclBinding;
import io.barnabas.protocol.acl.AclOperation;
import io.barnabas.protocol.acl.AclPermission;
import io.barnabas.protocol.acl.AclResourceType;
import io.barnabas.protocol.acl.PatternType;
import io.barnabas.protocol.acl.ResourcePattern;

/** Random ACLs of a small world, and all that they allow there, without the product's rules or indexes. */
final class BruteForceAccess {
    static final List<String> NAMES = List.of("a", "ab", "abc", "b");

    private static final List<String> PRINCIPALS = List.of("User:ann", "User:bob", "User:*");
    private static final List<String> CLIENTS = List.of("User:ann", "User:bob", "User:stranger");
    private static final List<String> ADDRESSES = List.of("10.0.0.0", "10.0.0.1", "10.0.0.2", "192.0.2.1", "::1");
    private static final Map<String, List<String>> HOSTS = new TreeMap<>(Map.of(
            "*", ADDRESSES,
            "10.0.0.0", ADDRESSES.subList(0, 1),
            "10.0.0.1", ADDRESSES.subList(1, 2),
            "10.0.0.0/31", ADDRESSES.subList(0, 2),
            "10.0.0.0/8", ADDRESSES.subList(0, 3),
            "0.0.0.0/0", ADDRESSES.subList(0, 4),
            "a-name", List.of()));
    private static final Set<AclOperation> IMPLY_DESCRIBE =
            Set.of(AclOperation.READ, AclOperation.WRITE, AclOperation.DELETE, AclOperation.ALTER);

    record Use(String principal, String address, AclOperation operation) {
        boolean isIn(ExcessPermissions.Grant grant) {
            return isOf(grant.principal(), grant.host()) && grant.operations().contains(operation);
        }

        boolean isOf(String named, String host) {
            return (named.equals("User:*") || named.equals(principal))
                    && HOSTS.get(host).contains(address);
        }
    }

    private BruteForceAccess() {}

    static List<AclBinding> acls(Random random, AclResourceType type, int most) {
        return Stream.generate(() -> new AclBinding(
                        random.nextInt(6) == 0
                                ? AclCoverage.literal(type, "*")
                                : new ResourcePattern(
                                        type,
                                        any(random, NAMES),
                                        random.nextBoolean() ? PatternType.LITERAL : PatternType.PREFIXED),
                        any(random, PRINCIPALS),
                        random.nextBoolean() ? "*" : any(random, List.copyOf(HOSTS.keySet())),
                        random.nextBoolean() ? AclOperation.ALL : any(random, type.operations()),
                        random.nextInt(3) == 0 ? AclPermission.DENY : AclPermission.ALLOW))
                .limit(random.nextInt(most + 1))
                .toList();
    }

    static <T> T any(Random random, List<T> values) {
        return values.get(random.nextInt(values.size()));
    }

    static Set<Use> allowed(
            Collection<AclBinding> acls, boolean allowsEveryone, Set<String> superUsers, ResourcePattern resource) {
        var covering = acls.stream()
                .filter(acl -> acl.resource().type() == resource.type())
                .filter(acl -> acl.isPrefixed()
                        ? resource.name().startsWith(acl.resourceName())
                        : List.of("*", resource.name()).contains(acl.resourceName()))
                .toList();
        Set<Use> uses = new HashSet<>();
        for (var client : CLIENTS) {
            for (var address : ADDRESSES) {
                resource.type().operations().forEach(operation -> uses.add(new Use(client, address, operation)));
            }
        }
        uses.removeIf(use ->
                !superUsers.contains(use.principal) && !(covering.isEmpty() ? allowsEveryone : allows(covering, use)));
        return uses;
    }

    private static boolean allows(List<AclBinding> covering, Use use) {
        boolean allowed = false;
        for (var acl : covering) {
            if (use.isOf(acl.principal(), acl.host())) {
                var operation = acl.operation();
                boolean isNamed = operation == AclOperation.ALL || operation == use.operation;
                if (isNamed && !acl.allows()) {
                    return false;
                }
                allowed |= acl.allows()
                        && (isNamed
                                || (use.operation == AclOperation.DESCRIBE && IMPLY_DESCRIBE.contains(operation))
                                || (use.operation == AclOperation.DESCRIBE_CONFIGS
                                        && operation == AclOperation.ALTER_CONFIGS));
            }
        }
        return allowed;
    }
}
