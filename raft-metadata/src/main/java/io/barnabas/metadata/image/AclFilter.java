package io.barnabas.metadata.image;

import io.barnabas.protocol.acl.AclBinding;

/** Selects ACLs, as DescribeAcls and DeleteAcls do. A null text and the code {@link AclBinding#ANY} match everything. */
public record AclFilter(
        byte resourceType,
        String resourceName,
        byte patternType,
        String principal,
        String host,
        byte operation,
        byte permissionType) {
    public boolean matches(AclBinding acl) {
        return matches(resourceType, acl.resourceType())
                && matches(operation, acl.operationCode())
                && matches(permissionType, acl.permissionType())
                && matches(principal, acl.principal())
                && matches(host, acl.host())
                && matchesPattern(acl);
    }

    /** Whether only ACLs with exactly the filter's resource name can match. */
    public boolean needsExactName() {
        return resourceName != null && patternType != AclBinding.MATCH;
    }

    private boolean matchesPattern(AclBinding acl) {
        if (patternType != AclBinding.MATCH) {
            return matches(patternType, acl.patternType()) && matches(resourceName, acl.resourceName());
        }
        if (resourceName == null) {
            return true;
        }
        return acl.isPrefixed()
                ? resourceName.startsWith(acl.resourceName())
                : acl.resourceName().equals(resourceName) || acl.resourceName().equals("*");
    }

    private static boolean matches(byte wanted, byte code) {
        return wanted == AclBinding.ANY || wanted == code;
    }

    private static boolean matches(String wanted, String text) {
        return wanted == null || wanted.equals(text);
    }
}
