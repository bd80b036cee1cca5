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
import io.barnabas.protocol.message.UnregisterBrokerRequest;
import io.barnabas.protocol.message.UnregisterBrokerResponse;

/** API 64 · UnregisterBroker · v0. Deletes the registration of a broker that is gone for good. */
public final class UnregisterBrokerHandler
        extends ControllerCallHandler<UnregisterBrokerRequest, UnregisterBrokerResponse> {
    public UnregisterBrokerHandler(ControllerCall<UnregisterBrokerRequest, UnregisterBrokerResponse> controller) {
        super(
                ApiKey.UNREGISTER_BROKER,
                Access.cluster(AclOperation.ALTER),
                Cost.HIGH,
                Ordering.ONE_AT_A_TIME,
                controller);
    }

    @Override
    public UnregisterBrokerResponse failure(RequestContext context, UnregisterBrokerRequest request, ErrorCode error) {
        return new UnregisterBrokerResponse().errorCode(error.code()).errorMessage(error.message());
    }
}
