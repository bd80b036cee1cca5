package io.barnabas.protocol.acl;

import java.util.Comparator;

/**
 * The resources to which an ACL applies.
 *
 * @param name in a filter, null matches every name
 */
public record ResourcePattern(AclResourceType type, String name, PatternType patternType) {
    public static final ResourcePattern CLUSTER =
            new ResourcePattern(AclResourceType.CLUSTER, "kafka-cluster", PatternType.LITERAL);

    /** The filter that matches all patterns. */
    public static final ResourcePattern ANY = new ResourcePattern(AclResourceType.ANY, null, PatternType.ANY);

    public static final Comparator<ResourcePattern> ORDER = Comparator.comparing(ResourcePattern::type)
            .thenComparing(ResourcePattern::name)
            .thenComparing(ResourcePattern::patternType);
}
