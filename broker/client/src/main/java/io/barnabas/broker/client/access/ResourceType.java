package io.barnabas.broker.client.access;

import java.util.List;

import static io.barnabas.broker.client.access.Operation.ALTER;
import static io.barnabas.broker.client.access.Operation.ALTER_CONFIGS;
import static io.barnabas.broker.client.access.Operation.CLUSTER_ACTION;
import static io.barnabas.broker.client.access.Operation.CREATE;
import static io.barnabas.broker.client.access.Operation.CREATE_TOKENS;
import static io.barnabas.broker.client.access.Operation.DELETE;
import static io.barnabas.broker.client.access.Operation.DESCRIBE;
import static io.barnabas.broker.client.access.Operation.DESCRIBE_CONFIGS;
import static io.barnabas.broker.client.access.Operation.DESCRIBE_TOKENS;
import static io.barnabas.broker.client.access.Operation.IDEMPOTENT_WRITE;
import static io.barnabas.broker.client.access.Operation.READ;
import static io.barnabas.broker.client.access.Operation.TWO_PHASE_COMMIT;
import static io.barnabas.broker.client.access.Operation.WRITE;

/** The kinds of resources that ACLs protect. */
public enum ResourceType implements Coded {
    UNKNOWN(0),
    ANY(1),
    TOPIC(2),
    GROUP(3),
    CLUSTER(4),
    TRANSACTIONAL_ID(5),
    DELEGATION_TOKEN(6),
    USER(7);

    private final byte code;

    ResourceType(int code) {
        this.code = (byte) code;
    }

    @Override
    public byte code() {
        return code;
    }

    /** The operations that a broker may check on such a resource. An ACL can also have ALL. */
    public List<Operation> operations() {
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
