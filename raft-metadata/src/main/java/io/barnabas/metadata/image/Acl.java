package io.barnabas.metadata.image;

import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.metadata.AccessControlEntryRecord;

/**
 * One ACL. Its types, its operation and its permission are the codes of Kafka's protocol.
 *
 * @param principal the type and the name: {@code User:alice}
 * @param host an address, or {@code *}
 */
public record Acl(
        byte resourceType,
        String resourceName,
        byte patternType,
        String principal,
        String host,
        byte operation,
        byte permissionType) {
    /** In a filter, this code matches every type, operation or permission. */
    public static final byte ANY = 1;
    /** In a filter, this pattern type selects the ACLs that apply to a resource. */
    public static final byte MATCH = 2;

    public static final byte PREFIXED = 4;

    static Acl of(AccessControlEntryRecord record) {
        return new Acl(
                record.resourceType(),
                record.resourceName(),
                record.patternType(),
                record.principal(),
                record.host(),
                record.operation(),
                record.permissionType());
    }

    public AccessControlEntryRecord toRecord(Uuid id) {
        return new AccessControlEntryRecord()
                .id(id)
                .resourceType(resourceType)
                .resourceName(resourceName)
                .patternType(patternType)
                .principal(principal)
                .host(host)
                .operation(operation)
                .permissionType(permissionType);
    }
}
