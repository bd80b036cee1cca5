package io.barnabas.metadata.image;

/** Selects ACLs, as DescribeAcls and DeleteAcls do. A null text and the code {@link Acl#ANY} match everything. */
public record AclFilter(
        byte resourceType,
        String resourceName,
        byte patternType,
        String principal,
        String host,
        byte operation,
        byte permissionType) {
    public boolean matches(Acl acl) {
        return matches(resourceType, acl.resourceType())
                && matches(operation, acl.operation())
                && matches(permissionType, acl.permissionType())
                && matches(principal, acl.principal())
                && matches(host, acl.host())
                && matchesPattern(acl);
    }

    /** Whether only ACLs with exactly the filter's resource name can match. */
    public boolean needsExactName() {
        return resourceName != null && patternType != Acl.MATCH;
    }

    private boolean matchesPattern(Acl acl) {
        if (patternType != Acl.MATCH) {
            return matches(patternType, acl.patternType()) && matches(resourceName, acl.resourceName());
        }
        if (resourceName == null) {
            return true;
        }
        return acl.patternType() == Acl.PREFIXED
                ? resourceName.startsWith(acl.resourceName())
                : acl.resourceName().equals(resourceName) || acl.resourceName().equals("*");
    }

    private static boolean matches(byte wanted, byte code) {
        return wanted == Acl.ANY || wanted == code;
    }

    private static boolean matches(String wanted, String text) {
        return wanted == null || wanted.equals(text);
    }
}
