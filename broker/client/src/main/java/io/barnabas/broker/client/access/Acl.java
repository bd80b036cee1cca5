package io.barnabas.broker.client.access;

import java.util.Comparator;

/** An ACL, or a filter for ACLs. In a filter, ANY and null match everything. */
public record Acl(ResourcePattern resource, String principal, String host, Operation operation, Permission permission) {
    /** As a host or a literal name, it stands for all. */
    public static final String WILDCARD = "*";

    public static final Comparator<Acl> ORDER = Comparator.comparing(Acl::resource, ResourcePattern.ORDER)
            .thenComparing(Acl::principal)
            .thenComparing(Acl::permission)
            .thenComparing(Acl::operation)
            .thenComparing(Acl::host);

    /** The filter for all ACLs of some resources. */
    public static Acl allOn(ResourcePattern resource) {
        return new Acl(resource, null, null, Operation.ANY, Permission.ANY);
    }

    /** The filter for all ACLs that name a principal. */
    public static Acl allOf(String principal) {
        return new Acl(ResourcePattern.ANY, principal, null, Operation.ANY, Permission.ANY);
    }
}
