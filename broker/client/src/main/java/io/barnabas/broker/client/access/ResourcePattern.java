package io.barnabas.broker.client.access;

import java.util.Comparator;

/**
 * The resources to which an ACL applies.
 *
 * @param name in a filter, null matches every name
 */
public record ResourcePattern(ResourceType type, String name, PatternType patternType) {
    public static final ResourcePattern CLUSTER =
            new ResourcePattern(ResourceType.CLUSTER, "kafka-cluster", PatternType.LITERAL);

    /** The filter that matches all patterns. */
    public static final ResourcePattern ANY = new ResourcePattern(ResourceType.ANY, null, PatternType.ANY);

    public static final Comparator<ResourcePattern> ORDER = Comparator.comparing(ResourcePattern::type)
            .thenComparing(ResourcePattern::name)
            .thenComparing(ResourcePattern::patternType);
}
