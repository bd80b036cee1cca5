package io.barnabas.broker.request;

import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;

/**
 * A request cannot be answered, because an authorizer has neither allowed nor denied it. A client's own connection is
 * closed: all clients retry then, and none takes that for a refusal or for an empty list.
 */
public final class MissingDecision extends ApiException {
    private static final long serialVersionUID = 1L;

    public MissingDecision(String reason) {
        super(ErrorCode.REQUEST_TIMED_OUT, reason);
    }
}
