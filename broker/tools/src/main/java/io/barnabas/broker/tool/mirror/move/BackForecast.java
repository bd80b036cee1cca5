package io.barnabas.broker.tool.mirror.move;

import java.net.InetAddress;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.barnabas.broker.tool.mirror.FenceNotes;
import io.barnabas.broker.tool.mirror.ReportedOperations;
import io.barnabas.protocol.acl.AclBinding;
import io.barnabas.protocol.acl.AclOperation;
import io.barnabas.protocol.acl.AclResourceType;
import io.barnabas.protocol.acl.AclRules;
import io.barnabas.protocol.acl.ClientHost;
import io.barnabas.protocol.acl.PatternType;

/**
 * What we may do with a topic at the source once our fence is gone. No request tells a client its principal. So each
 * user whom the ACLs give exactly the rights that we have now could be us, and an answer must hold for all of them.
 */
final class BackForecast {
    /** Stands for the users that no ACL names. */
    private static final String ANY_OTHER = "User:*";

    private static final ClientHost ANY_HOST = new ClientHost(InetAddress.getLoopbackAddress());
    private static final List<AclOperation> ON_TOPICS = List.of(
            AclOperation.READ,
            AclOperation.WRITE,
            AclOperation.CREATE,
            AclOperation.DELETE,
            AclOperation.ALTER,
            AclOperation.DESCRIBE,
            AclOperation.DESCRIBE_CONFIGS,
            AclOperation.ALTER_CONFIGS);

    private final String topic;
    private final ReportedOperations rightsNow;
    private final List<AclBinding> acls;
    private final List<AclBinding> fence;

    /**
     * @param rightsNow the topic's authorized operations
     * @param all the source's ACLs of topics; empty if we may not see them
     * @param fence the ACLs that lifting removes
     */
    BackForecast(String topic, ReportedOperations rightsNow, Collection<AclBinding> all, List<AclBinding> fence) {
        this.topic = topic;
        this.rightsNow = rightsNow;
        this.acls = all.stream()
                .filter(acl -> SourceAcls.covers(acl.resource(), topic))
                .toList();
        this.fence = fence;
    }

    /** Empty if there is no telling. */
    Optional<Boolean> allows(AclOperation operation) {
        if (!rightsNow.areTold()) {
            return Optional.empty();
        }
        boolean opens = fence.contains(FenceNotes.allow(topic));
        boolean isSuperUser = acls.contains(FenceNotes.deny(topic)) && rightsNow.has(AclOperation.WRITE);
        if (fence.isEmpty() || isSuperUser || (!opens && operation != AclOperation.WRITE)) {
            return Optional.of(rightsNow.has(operation));
        }
        if (acls.isEmpty() || !acls.stream().allMatch(BackForecast::isPlain)) {
            return Optional.empty();
        }
        var now = rules(acls.stream(), opens);
        var later = rules(acls.stream().filter(acl -> !fence.contains(acl)), opens);
        var answers = Stream.concat(Stream.of(ANY_OTHER), acls.stream().map(AclBinding::principal))
                .filter(user -> ON_TOPICS.stream().allMatch(any -> allows(now, user, any) == rightsNow.has(any)))
                .map(user -> allows(later, user, operation))
                .collect(Collectors.toSet());
        return answers.size() == 1 ? answers.stream().findAny() : Optional.empty();
    }

    /** We know neither the address at which the source sees us, nor the groups that its authorizer puts us in. */
    private static boolean isPlain(AclBinding acl) {
        return acl.host().equals(AclBinding.WILDCARD) && acl.principal().startsWith("User:");
    }

    private boolean allows(AclRules rules, String user, AclOperation operation) {
        return rules.decide(user, ANY_HOST, operation.code(), AclResourceType.TOPIC.code(), topic)
                .allows();
    }

    private AclRules rules(Stream<AclBinding> covering, boolean allowsWithoutAcl) {
        return AclRules.of(Set.of(), allowsWithoutAcl)
                .with(covering.map(acl -> new AclBinding(
                                AclResourceType.TOPIC.code(),
                                topic,
                                PatternType.LITERAL.code(),
                                acl.principal(),
                                acl.host(),
                                acl.operation().code(),
                                acl.permission().code()))
                        .collect(Collectors.toSet()));
    }
}
