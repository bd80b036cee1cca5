package io.barnabas.broker.request;

import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;

/** Thrown instead of a decision while a node that starts does not have the newest ACLs yet. */
public final class AclsNotLoaded extends ApiException {
    private static final long serialVersionUID = 1L;

    public AclsNotLoaded() {
        // Kafka has no error code for this.
        super(ErrorCode.UNKNOWN_SERVER_ERROR, "This node has not loaded the ACLs yet.");
    }
}
