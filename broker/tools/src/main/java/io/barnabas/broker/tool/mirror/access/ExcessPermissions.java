package io.barnabas.broker.tool.mirror.access;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.barnabas.protocol.acl.AclBinding;
import io.barnabas.protocol.acl.AclOperation;
import io.barnabas.protocol.acl.AclResourceType;
import io.barnabas.protocol.acl.ClientHost;
import io.barnabas.protocol.acl.ResourcePattern;

/**
 * Finds what one policy allows and none of some others does. It tries only the clients for which the policies differ,
 * and only once for all resources with the same ACLs.
 */
final class ExcessPermissions {
    /** The search on a resource ends after this many. */
    static final int MOST_GRANTS = 50;

    /** What a principal may do from a host. */
    record Grant(String principal, String host, List<AclOperation> operations) {
        boolean includes(Grant other) {
            return (principal.equals(AccessPolicy.ANYBODY) || principal.equals(other.principal))
                    && (host.equals(AclBinding.WILDCARD) || host.equals(other.host))
                    && operations.containsAll(other.operations);
        }
    }

    private record Alike(AclResourceType type, List<ResourcePattern> patterns) {}

    private final AccessPolicy policy;
    private final List<AccessPolicy> others;
    private final Predicate<String> principals;
    private final AclCoverage all;
    private final AclCoverage widening;
    private final Map<String, AclCoverage> withHosts;
    private final Map<Alike, List<Grant>> found = new HashMap<>();
    private final Map<Set<String>, SortedMap<String, ClientHost>> samples = new HashMap<>();

    /**
     * @param principals those to compare
     * @param others the search is fastest if the first is the most similar
     */
    ExcessPermissions(Predicate<String> principals, AccessPolicy policy, AccessPolicy... others) {
        this.principals = principals;
        this.policy = policy;
        this.others = List.of(others);
        var acls = new HashSet<>(policy.acls());
        this.others.forEach(other -> acls.addAll(other.acls()));
        all = new AclCoverage(acls);
        widening = new AclCoverage(Stream.concat(
                        policy.acls().stream()
                                .filter(acl -> acl.allows() && !others[0].acls().contains(acl)),
                        others[0].acls().stream()
                                .filter(acl -> !acl.allows() && !policy.acls().contains(acl)))
                .toList());
        withHosts = acls.stream()
                .filter(acl -> !acl.host().equals(AclBinding.WILDCARD))
                .collect(Collectors.groupingBy(
                        AclBinding::principal, Collectors.collectingAndThen(Collectors.toList(), AclCoverage::new)));
    }

    /** Leaves out a grant that one for anybody, or for any host, includes. */
    List<Grant> on(ResourcePattern resource) {
        return found.computeIfAbsent(new Alike(resource.type(), all.patterns(resource)), alike -> search(resource));
    }

    private List<Grant> search(ResourcePattern resource) {
        List<Grant> grants = new ArrayList<>();
        if (others.stream().anyMatch(other -> other.leavesOpen(resource))) {
            return grants;
        }
        var suspects = widening.of(resource).map(AclBinding::principal).collect(Collectors.toCollection(TreeSet::new));
        if (suspects.contains(AccessPolicy.ANYBODY) || policy.leavesOpen(resource)) {
            tryOut(AccessPolicy.ANYBODY, resource, grants);
            if (grants.contains(new Grant(
                    AccessPolicy.ANYBODY, AclBinding.WILDCARD, resource.type().operations()))) {
                return grants;
            }
            all.of(resource).map(AclBinding::principal).forEach(suspects::add);
        }
        suspects.addAll(policy.superUsers());
        suspects.forEach(principal -> tryOut(principal, resource, grants));
        return grants;
    }

    private void tryOut(String principal, ResourcePattern resource, List<Grant> grants) {
        if (grants.size() >= MOST_GRANTS || !principals.test(principal)) {
            return;
        }
        var hosts = Stream.of(principal, AccessPolicy.ANYBODY)
                .filter(withHosts::containsKey)
                .flatMap(named -> withHosts.get(named).of(resource))
                .map(AclBinding::host)
                .collect(Collectors.toSet());
        samples.computeIfAbsent(hosts, HostSamples::of).forEach((host, client) -> {
            var operations = new ArrayList<>(resource.type().operations());
            operations.removeIf(operation -> !policy.allows(principal, client, operation, resource));
            others.forEach(
                    other -> operations.removeIf(operation -> other.allows(principal, client, operation, resource)));
            var grant = new Grant(principal, host, operations);
            if (!operations.isEmpty() && grants.stream().noneMatch(known -> known.includes(grant))) {
                grants.add(grant);
            }
        });
    }
}
