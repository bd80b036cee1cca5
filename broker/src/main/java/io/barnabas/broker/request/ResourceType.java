package io.barnabas.broker.request;

import java.util.EnumSet;
import java.util.Set;

import io.barnabas.protocol.ErrorCode;

import static io.barnabas.broker.request.Operation.ALTER;
import static io.barnabas.broker.request.Operation.ALTER_CONFIGS;
import static io.barnabas.broker.request.Operation.CLUSTER_ACTION;
import static io.barnabas.broker.request.Operation.CREATE;
import static io.barnabas.broker.request.Operation.CREATE_TOKENS;
import static io.barnabas.broker.request.Operation.DELETE;
import static io.barnabas.broker.request.Operation.DESCRIBE;
import static io.barnabas.broker.request.Operation.DESCRIBE_CONFIGS;
import static io.barnabas.broker.request.Operation.DESCRIBE_TOKENS;
import static io.barnabas.broker.request.Operation.IDEMPOTENT_WRITE;
import static io.barnabas.broker.request.Operation.READ;
import static io.barnabas.broker.request.Operation.TWO_PHASE_COMMIT;
import static io.barnabas.broker.request.Operation.WRITE;

/** The kinds of resources to which access can be restricted. The codes are those of Kafka's ACLs. */
public enum ResourceType {
    TOPIC(
            2,
            ErrorCode.TOPIC_AUTHORIZATION_FAILED,
            EnumSet.of(READ, WRITE, CREATE, DELETE, ALTER, DESCRIBE, DESCRIBE_CONFIGS, ALTER_CONFIGS)),
    GROUP(3, ErrorCode.GROUP_AUTHORIZATION_FAILED, EnumSet.of(READ, DELETE, DESCRIBE, DESCRIBE_CONFIGS, ALTER_CONFIGS)),
    CLUSTER(
            4,
            ErrorCode.CLUSTER_AUTHORIZATION_FAILED,
            EnumSet.of(CREATE, ALTER, DESCRIBE, CLUSTER_ACTION, DESCRIBE_CONFIGS, ALTER_CONFIGS, IDEMPOTENT_WRITE)),
    TRANSACTIONAL_ID(5, ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED, EnumSet.of(WRITE, DESCRIBE, TWO_PHASE_COMMIT)),
    DELEGATION_TOKEN(6, ErrorCode.DELEGATION_TOKEN_AUTHORIZATION_FAILED, EnumSet.of(DESCRIBE)),
    USER(7, ErrorCode.DELEGATION_TOKEN_AUTHORIZATION_FAILED, EnumSet.of(CREATE_TOKENS, DESCRIBE_TOKENS));

    private final byte code;
    private final ErrorCode refusal;
    private final Set<Operation> operations;

    ResourceType(int code, ErrorCode refusal, Set<Operation> operations) {
        this.code = (byte) code;
        this.refusal = refusal;
        this.operations = operations;
    }

    public byte code() {
        return code;
    }

    /** The error for a client that may not do what it asked for. */
    public ErrorCode refusal() {
        return refusal;
    }

    /** The operations that resources of this type support. */
    Set<Operation> operations() {
        return operations;
    }
}
