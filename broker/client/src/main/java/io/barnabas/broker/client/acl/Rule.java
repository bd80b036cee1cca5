package io.barnabas.broker.client.acl;

/**
 * One ACL. Its types, its operation and its permission are the codes of Kafka's protocol.
 *
 * @param principal the type and the name, such as {@code User:alice}; {@code User:*} is every principal
 * @param host an address as Java prints it, a network such as {@code 10.0.0.0/8}, or {@code *}
 */
public record Rule(
        byte resourceType,
        String resourceName,
        byte patternType,
        String principal,
        String host,
        byte operation,
        byte permissionType)
        implements Decision {
    private static final byte PREFIXED = 4;
    private static final byte ALLOW = 3;

    @Override
    public boolean allows() {
        return permissionType == ALLOW;
    }

    /** Whether the ACL is for all names that begin with its name. */
    public boolean isPrefixed() {
        return patternType == PREFIXED;
    }
}
