package io.barnabas.protocol.acl;

import java.util.List;

import static io.barnabas.protocol.acl.AclOperation.ALTER;
import static io.barnabas.protocol.acl.AclOperation.ALTER_CONFIGS;
import static io.barnabas.protocol.acl.AclOperation.CLUSTER_ACTION;
import static io.barnabas.protocol.acl.AclOperation.CREATE;
import static io.barnabas.protocol.acl.AclOperation.CREATE_TOKENS;
import static io.barnabas.protocol.acl.AclOperation.DELETE;
import static io.barnabas.protocol.acl.AclOperation.DESCRIBE;
import static io.barnabas.protocol.acl.AclOperation.DESCRIBE_CONFIGS;
import static io.barnabas.protocol.acl.AclOperation.DESCRIBE_TOKENS;
import static io.barnabas.protocol.acl.AclOperation.IDEMPOTENT_WRITE;
import static io.barnabas.protocol.acl.AclOperation.READ;
import static io.barnabas.protocol.acl.AclOperation.TWO_PHASE_COMMIT;
import static io.barnabas.protocol.acl.AclOperation.WRITE;

/** The kinds of resources that ACLs protect. */
public enum AclResourceType implements CodedConstant {
    UNKNOWN(0),
    ANY(1),
    TOPIC(2),
    GROUP(3),
    CLUSTER(4),
    TRANSACTIONAL_ID(5),
    DELEGATION_TOKEN(6),
    USER(7);

    private final byte code;

    AclResourceType(int code) {
        this.code = (byte) code;
    }

    @Override
    public byte code() {
        return code;
    }

    /** The operations that a broker may check on such a resource. An ACL can also have ALL. */
    public List<AclOperation> operations() {
        return switch (this) {
            case TOPIC -> List.of(READ, WRITE, CREATE, DELETE, ALTER, DESCRIBE, DESCRIBE_CONFIGS, ALTER_CONFIGS);
            case GROUP -> List.of(READ, DELETE, DESCRIBE, DESCRIBE_CONFIGS, ALTER_CONFIGS);
            case CLUSTER ->
                List.of(CREATE, ALTER, DESCRIBE, CLUSTER_ACTION, DESCRIBE_CONFIGS, ALTER_CONFIGS, IDEMPOTENT_WRITE);
            case TRANSACTIONAL_ID -> List.of(WRITE, DESCRIBE, TWO_PHASE_COMMIT);
            case DELEGATION_TOKEN -> List.of(DESCRIBE);
            case USER -> List.of(CREATE_TOKENS, DESCRIBE_TOKENS);
            case UNKNOWN, ANY -> List.of();
        };
    }
}
