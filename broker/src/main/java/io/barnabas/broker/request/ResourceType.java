package io.barnabas.broker.request;

import java.util.List;

import io.barnabas.broker.client.access.Operation;
import io.barnabas.protocol.ErrorCode;

/** The kinds of resources that a request can be about, each with the error that refuses it. */
public enum ResourceType {
    TOPIC(ErrorCode.TOPIC_AUTHORIZATION_FAILED),
    GROUP(ErrorCode.GROUP_AUTHORIZATION_FAILED),
    CLUSTER(ErrorCode.CLUSTER_AUTHORIZATION_FAILED),
    TRANSACTIONAL_ID(ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED),
    DELEGATION_TOKEN(ErrorCode.DELEGATION_TOKEN_AUTHORIZATION_FAILED),
    USER(ErrorCode.DELEGATION_TOKEN_AUTHORIZATION_FAILED);

    private final io.barnabas.broker.client.access.ResourceType inAcls;
    private final ErrorCode refusal;

    ResourceType(ErrorCode refusal) {
        this.inAcls = io.barnabas.broker.client.access.ResourceType.valueOf(name());
        this.refusal = refusal;
    }

    /** The code in Kafka's ACLs. */
    public byte code() {
        return inAcls.code();
    }

    /** The error for a client that may not do what it asked for. */
    public ErrorCode refusal() {
        return refusal;
    }

    /** The operations that resources of this type support. */
    List<Operation> operations() {
        return inAcls.operations();
    }
}
