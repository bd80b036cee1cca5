package io.barnabas.protocol.acl;

import java.util.Optional;
import java.util.stream.Stream;

/** What an ACL allows or denies. */
public enum AclOperation implements CodedConstant {
    UNKNOWN(0),
    ANY(1),
    ALL(2),
    READ(3),
    WRITE(4),
    CREATE(5),
    DELETE(6),
    ALTER(7),
    DESCRIBE(8),
    CLUSTER_ACTION(9),
    DESCRIBE_CONFIGS(10),
    ALTER_CONFIGS(11),
    IDEMPOTENT_WRITE(12),
    CREATE_TOKENS(13),
    DESCRIBE_TOKENS(14),
    TWO_PHASE_COMMIT(15);

    private final byte code;

    AclOperation(int code) {
        this.code = (byte) code;
    }

    @Override
    public byte code() {
        return code;
    }

    /** Reads a name in any spelling, such as DescribeConfigs, DESCRIBE_CONFIGS or describe-configs. */
    public static Optional<AclOperation> named(String name) {
        var letters = name.strip().replaceAll("[-_]", "");
        return Stream.of(values())
                .filter(operation -> operation != UNKNOWN && operation != ANY)
                .filter(operation -> operation.name().replace("_", "").equalsIgnoreCase(letters))
                .findFirst();
    }
}
