package io.barnabas.broker.request;

import java.util.Comparator;

import io.barnabas.protocol.acl.AclOperation;

/**
 * Whether a client may do something. Comparable, so that names with equal hash codes do not slow a map down.
 *
 * @param name null for any resource of the type
 */
public record AccessQuestion(AclOperation operation, ResourceType type, String name)
        implements Comparable<AccessQuestion> {
    private static final Comparator<AccessQuestion> ORDER = Comparator.comparing(AccessQuestion::operation)
            .thenComparing(AccessQuestion::type)
            .thenComparing(AccessQuestion::name, Comparator.nullsFirst(Comparator.naturalOrder()));

    @Override
    public int compareTo(AccessQuestion other) {
        return ORDER.compare(this, other);
    }
}
