package io.barnabas.broker.tool.mirror.move;

import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.access.AclAdmin;
import io.barnabas.broker.tool.mirror.access.AclCoverage;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.acl.AclBinding;
import io.barnabas.protocol.acl.AclOperation;
import io.barnabas.protocol.acl.AclPermission;
import io.barnabas.protocol.acl.AclResourceType;
import io.barnabas.protocol.acl.PatternType;
import io.barnabas.protocol.acl.ResourcePattern;
import io.barnabas.protocol.message.DescribeAclsResponse;

/** Reads and changes the ACLs of topics at the source. */
final class SourceAcls {
    private final Client source;
    private final AclAdmin admin;

    SourceAcls(Client source) {
        this.source = source;
        admin = new AclAdmin(source);
    }

    /** Whether the ACLs with this pattern apply to a topic. */
    static boolean covers(ResourcePattern pattern, String topic) {
        return pattern.patternType() == PatternType.PREFIXED
                ? topic.startsWith(pattern.name())
                : pattern.name().equals(topic) || pattern.name().equals(AclBinding.WILDCARD);
    }

    Set<AclBinding> all() {
        return Set.copyOf(explained(() -> admin.list(filter(null, PatternType.ANY))));
    }

    /**
     * Makes the ACLs that we own, and waits until each broker has all.
     *
     * @param needed literal ACLs for everybody
     */
    void requirePresent(Collection<AclBinding> needed, Set<AclBinding> ours) {
        var missing = disagreeing(needed, true);
        var toMake = missing.stream().filter(ours::contains).toList();
        if (!toMake.isEmpty()) {
            requireStillOpen(toMake.stream().filter(AclBinding::allows).toList(), ours);
            explained(() -> {
                admin.create(toMake);
                return toMake;
            });
            missing = disagreeing(needed, true);
        }
        if (!missing.isEmpty()) {
            throw StepRepeater.notYet("A broker of the source does not list the write block of "
                    + missing.get(0).resource().name() + ".");
        }
    }

    /** Days may lie between a cut-over that was killed and its repetition. */
    private void requireStillOpen(List<AclBinding> allowing, Set<AclBinding> ours) {
        if (allowing.isEmpty()) {
            return;
        }
        var others = new AclCoverage(
                all().stream().filter(acl -> !ours.contains(acl)).toList());
        var closed = allowing.stream()
                .filter(acl -> others.covers(acl.resource()))
                .map(AclBinding::resourceName)
                .toList();
        if (!closed.isEmpty()) {
            throw CutOverPhrases.refusal("The source has got ACLs for " + CutOverPhrases.topics(closed)
                    + " since the write block was planned. Run \"barnabas mirror cancel --yes\", and cut over again.");
        }
    }

    /** Removes ACLs, and waits until no broker has one. */
    void requireAbsent(Collection<AclBinding> ours) {
        if (ours.isEmpty()) {
            return;
        }
        // Also if no broker lists them: the controller may have them already.
        explained(() -> admin.delete(ours));
        var left = disagreeing(ours, false);
        if (!left.isEmpty()) {
            throw StepRepeater.notYet("A broker of the source still lists the write block of "
                    + left.get(0).resource().name() + ".");
        }
    }

    private List<AclBinding> disagreeing(Collection<AclBinding> acls, boolean shouldExist) {
        if (acls.isEmpty()) {
            return List.of();
        }
        var filter = filter(acls.iterator().next().principal(), PatternType.LITERAL);
        var brokers = source.brokerIds();
        var answers = source.cluster().acls(brokers, AclAdmin.listing(filter));
        if (answers.isEmpty() || answers.size() < brokers.size()) {
            throw StepRepeater.notYet("A broker of the source does not answer.");
        }
        var lists = answers.values().stream().map(SourceAcls::acls).toList();
        return acls.stream()
                .filter(acl -> lists.stream().anyMatch(listed -> listed.contains(acl) != shouldExist))
                .toList();
    }

    /** @param principal null for all */
    private static AclBinding filter(String principal, PatternType pattern) {
        var topics = new ResourcePattern(AclResourceType.TOPIC, null, pattern);
        return new AclBinding(topics, principal, null, AclOperation.ANY, AclPermission.ANY);
    }

    private static Set<AclBinding> acls(DescribeAclsResponse response) {
        return Set.copyOf(explained(() -> AclAdmin.listed(response)));
    }

    private static List<AclBinding> explained(Supplier<List<AclBinding>> call) {
        try {
            return call.get();
        } catch (ApiException e) {
            throw switch (e.error()) {
                case SECURITY_DISABLED ->
                    CutOverPhrases.refusal(
                            "The source enforces no ACLs, so it cannot block writes. Use --writers-stopped.");
                case UNSUPPORTED_VERSION ->
                    CutOverPhrases.refusal(
                            "The source offers no requests for ACLs, so it cannot block writes. Use --writers-stopped.");
                case CLUSTER_AUTHORIZATION_FAILED ->
                    CutOverPhrases.refusal(
                            "To set or lift a write block, the source's user needs the permission ALTER on the cluster.");
                default -> e;
            };
        }
    }
}
