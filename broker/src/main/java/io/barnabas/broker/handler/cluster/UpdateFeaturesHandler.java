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
import io.barnabas.protocol.message.UpdateFeaturesRequest;
import io.barnabas.protocol.message.UpdateFeaturesResponse;

/** API 57 · UpdateFeatures · v0–2. Either all updates are made or none. */
public final class UpdateFeaturesHandler extends ControllerCallHandler<UpdateFeaturesRequest, UpdateFeaturesResponse> {
    public UpdateFeaturesHandler(ControllerCall<UpdateFeaturesRequest, UpdateFeaturesResponse> controller) {
        super(
                ApiKey.UPDATE_FEATURES,
                Access.cluster(AclOperation.ALTER),
                Cost.HIGH,
                Ordering.ONE_AT_A_TIME,
                controller);
    }

    @Override
    public UpdateFeaturesResponse failure(RequestContext context, UpdateFeaturesRequest request, ErrorCode error) {
        return new UpdateFeaturesResponse().errorCode(error.code()).errorMessage(error.message());
    }
}
