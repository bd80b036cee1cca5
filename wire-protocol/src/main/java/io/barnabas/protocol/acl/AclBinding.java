package io.barnabas.protocol.acl;

import java.util.Comparator;

import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.metadata.AccessControlEntryRecord;

/**
 * An ACL, or a filter for ACLs. In a filter, ANY and null match everything. It holds the codes of Kafka's protocol, so
 * that a stored ACL keeps a code that only a later Kafka knows.
 *
 * @param principal the type and the name, such as {@code User:alice}; {@code User:*} is every principal
 * @param host an address as Java prints it, a network such as {@code 10.0.0.0/8}, or {@code *}
 */
public record AclBinding(
        byte resourceType,
        String resourceName,
        byte patternType,
        String principal,
        String host,
        byte operationCode,
        byte permissionType)
        implements AclDecision {
    /** In a filter, this code matches every type, operation or permission. */
    public static final byte ANY = 1;
    /** In a filter, this pattern type selects the ACLs that apply to a resource. */
    public static final byte MATCH = 2;
    /** As a host or a literal name, it stands for all. */
    public static final String WILDCARD = "*";

    public static final Comparator<AclBinding> ORDER = Comparator.comparing(AclBinding::resource, ResourcePattern.ORDER)
            .thenComparing(AclBinding::principal)
            .thenComparing(AclBinding::permission)
            .thenComparing(AclBinding::operation)
            .thenComparing(AclBinding::host);

    public AclBinding(
            ResourcePattern resource, String principal, String host, AclOperation operation, AclPermission permission) {
        this(
                resource.type().code(),
                resource.name(),
                resource.patternType().code(),
                principal,
                host,
                operation.code(),
                permission.code());
    }

    public static AclBinding of(AccessControlEntryRecord record) {
        return new AclBinding(
                record.resourceType(),
                record.resourceName(),
                record.patternType(),
                record.principal(),
                record.host(),
                record.operation(),
                record.permissionType());
    }

    /** The filter for all ACLs of some resources. */
    public static AclBinding allOn(ResourcePattern resource) {
        return new AclBinding(resource, null, null, AclOperation.ANY, AclPermission.ANY);
    }

    /** The filter for all ACLs that name a principal. */
    public static AclBinding allOf(String principal) {
        return new AclBinding(ResourcePattern.ANY, principal, null, AclOperation.ANY, AclPermission.ANY);
    }

    public ResourcePattern resource() {
        return new ResourcePattern(
                CodedConstant.find(AclResourceType.values(), resourceType),
                resourceName,
                CodedConstant.find(PatternType.values(), patternType));
    }

    public AclOperation operation() {
        return CodedConstant.find(AclOperation.values(), operationCode);
    }

    public AclPermission permission() {
        return CodedConstant.find(AclPermission.values(), permissionType);
    }

    @Override
    public boolean allows() {
        return permissionType == AclPermission.ALLOW.code();
    }

    /** Whether the ACL is for all names that begin with its name. */
    public boolean isPrefixed() {
        return patternType == PatternType.PREFIXED.code();
    }

    public AccessControlEntryRecord toRecord(Uuid id) {
        return new AccessControlEntryRecord()
                .id(id)
                .resourceType(resourceType)
                .resourceName(resourceName)
                .patternType(patternType)
                .principal(principal)
                .host(host)
                .operation(operationCode)
                .permissionType(permissionType);
    }

    /** Describes the ACL for the log. */
    public String describe() {
        var resource = resource();
        return permission() + " " + principal + " from " + host + " to " + operation() + " on " + resource.type() + ":"
                + resource.patternType() + ":" + resourceName;
    }
}
