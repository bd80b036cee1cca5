package io.barnabas.broker.handler.cluster;

import io.barnabas.broker.request.Access;
import io.barnabas.broker.request.ControllerCall;
import io.barnabas.broker.request.ControllerCallHandler;
import io.barnabas.broker.request.Cost;
import io.barnabas.broker.request.Ordering;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.acl.AclOperation;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.UnregisterControllerRequest;
import io.barnabas.protocol.message.UnregisterControllerResponse;

/**
 * API 94 · UnregisterController · v0. Forgets a controller that does not come back, so that its feature levels no longer
 * prevent an upgrade (KIP-1312).
 */
public final class UnregisterControllerHandler
        extends ControllerCallHandler<UnregisterControllerRequest, UnregisterControllerResponse> {
    public UnregisterControllerHandler(
            ControllerCall<UnregisterControllerRequest, UnregisterControllerResponse> controller) {
        super(
                ApiKey.UNREGISTER_CONTROLLER,
                Access.cluster(AclOperation.ALTER),
                Cost.HIGH,
                Ordering.ONE_AT_A_TIME,
                controller);
    }

    @Override
    public UnregisterControllerResponse failure(
            RequestContext context, UnregisterControllerRequest request, ErrorCode error) {
        return new UnregisterControllerResponse().errorCode(error.code()).errorMessage(error.message());
    }
}
