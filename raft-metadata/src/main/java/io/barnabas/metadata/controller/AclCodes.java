package io.barnabas.metadata.controller;

import java.util.List;

import io.barnabas.metadata.image.Acl;

/** The values that one field of an ACL or a filter can have. The first has the code 1. */
record AclCodes(List<String> names) {
    static final AclCodes RESOURCE_TYPES = of("ANY TOPIC GROUP CLUSTER TRANSACTIONAL_ID DELEGATION_TOKEN USER");
    static final AclCodes PATTERN_TYPES = of("ANY MATCH LITERAL PREFIXED");
    static final AclCodes PERMISSION_TYPES = of("ANY DENY ALLOW");
    static final AclCodes OPERATIONS = of("ANY ALL READ WRITE CREATE DELETE ALTER DESCRIBE CLUSTER_ACTION"
            + " DESCRIBE_CONFIGS ALTER_CONFIGS IDEMPOTENT_WRITE CREATE_TOKENS DESCRIBE_TOKENS TWO_PHASE_COMMIT");

    private static AclCodes of(String names) {
        return new AclCodes(List.of(names.split(" ", -1)));
    }

    boolean knows(byte code) {
        return code >= 1 && code <= names.size();
    }

    String name(byte code) {
        return knows(code) ? names.get(code - 1) : "UNKNOWN";
    }

    /** Describes an ACL for the log. */
    static String describe(Acl acl) {
        return PERMISSION_TYPES.name(acl.permissionType()) + " " + acl.principal() + " from " + acl.host() + " to "
                + OPERATIONS.name(acl.operation()) + " on " + RESOURCE_TYPES.name(acl.resourceType()) + ":"
                + PATTERN_TYPES.name(acl.patternType()) + ":" + acl.resourceName();
    }
}
