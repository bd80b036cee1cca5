package io.barnabas.broker.request;

import java.util.List;

import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.acl.AclOperation;
import io.barnabas.protocol.acl.AclResourceType;

/** The kinds of resources that a request can be about, each with the error that refuses it. */
public enum ResourceType {
    TOPIC(ErrorCode.TOPIC_AUTHORIZATION_FAILED),
    GROUP(ErrorCode.GROUP_AUTHORIZATION_FAILED),
    CLUSTER(ErrorCode.CLUSTER_AUTHORIZATION_FAILED),
    TRANSACTIONAL_ID(ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED),
    DELEGATION_TOKEN(ErrorCode.DELEGATION_TOKEN_AUTHORIZATION_FAILED),
    USER(ErrorCode.DELEGATION_TOKEN_AUTHORIZATION_FAILED);

    private final AclResourceType inAcls;
    private final ErrorCode refusal;

    ResourceType(ErrorCode refusal) {
        this.inAcls = AclResourceType.valueOf(name());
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
    List<AclOperation> operations() {
        return inAcls.operations();
    }
}
