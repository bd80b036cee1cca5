package io.barnabas.broker.handler.controller;

import io.barnabas.broker.request.Access;
import io.barnabas.broker.request.ControllerCall;
import io.barnabas.broker.request.ControllerCallHandler;
import io.barnabas.broker.request.Cost;
import io.barnabas.broker.request.Ordering;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.acl.AclOperation;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.FullLogDirsRequest;
import io.barnabas.protocol.message.FullLogDirsResponse;

/**
 * API 1004 · FullLogDirs · v0, which is our own. A broker reports the log directories whose disks are full, so that other
 * brokers lead their partitions.
 */
public final class FullLogDirsHandler extends ControllerCallHandler<FullLogDirsRequest, FullLogDirsResponse> {
    public FullLogDirsHandler(ControllerCall<FullLogDirsRequest, FullLogDirsResponse> controller) {
        super(
                ApiKey.FULL_LOG_DIRS,
                Access.cluster(AclOperation.CLUSTER_ACTION),
                Cost.PER_ENTRY,
                Ordering.ONE_AT_A_TIME,
                controller);
    }

    @Override
    public FullLogDirsResponse failure(RequestContext context, FullLogDirsRequest request, ErrorCode error) {
        return new FullLogDirsResponse().errorCode(error.code());
    }
}
