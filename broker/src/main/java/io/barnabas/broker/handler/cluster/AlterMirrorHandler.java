package io.barnabas.broker.handler.cluster;

import io.barnabas.broker.request.Access;
import io.barnabas.broker.request.ControllerCall;
import io.barnabas.broker.request.ControllerCallHandler;
import io.barnabas.broker.request.Cost;
import io.barnabas.broker.request.Ordering;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.acl.AclOperation;
import io.barnabas.protocol.message.AlterMirrorRequest;
import io.barnabas.protocol.message.AlterMirrorResponse;
import io.barnabas.protocol.message.ApiKey;

/**
 * API 1008 · AlterMirror · v0, which is our own. The commands of {@code barnabas mirror} change the mirror of another
 * cluster. It also creates and replaces topics without a right to them: whoever may alter the cluster can grant
 * themselves any.
 */
public final class AlterMirrorHandler extends ControllerCallHandler<AlterMirrorRequest, AlterMirrorResponse> {
    public AlterMirrorHandler(ControllerCall<AlterMirrorRequest, AlterMirrorResponse> controller) {
        super(ApiKey.ALTER_MIRROR, Access.cluster(AclOperation.ALTER), Cost.HIGH, Ordering.ONE_AT_A_TIME, controller);
    }

    @Override
    public AlterMirrorResponse failure(RequestContext context, AlterMirrorRequest request, ErrorCode error) {
        var message = error == ErrorCode.UNSUPPORTED_VERSION
                ? "Mirrors are off until all nodes are upgraded: the active controller runs an earlier release."
                : error.message();
        return new AlterMirrorResponse().errorCode(error.code()).errorMessage(message);
    }
}
