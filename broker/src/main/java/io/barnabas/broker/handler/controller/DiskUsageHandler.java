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
import io.barnabas.protocol.message.DiskUsageRequest;
import io.barnabas.protocol.message.DiskUsageResponse;

/**
 * API 1007 · DiskUsage · v0, which is our own. A broker reports its free space and the sizes of its replicas, for the
 * automatic balance.
 */
public final class DiskUsageHandler extends ControllerCallHandler<DiskUsageRequest, DiskUsageResponse> {
    public DiskUsageHandler(ControllerCall<DiskUsageRequest, DiskUsageResponse> controller) {
        super(
                ApiKey.DISK_USAGE,
                Access.cluster(AclOperation.CLUSTER_ACTION),
                Cost.PER_ENTRY,
                Ordering.ONE_AT_A_TIME,
                controller);
    }

    @Override
    public DiskUsageResponse failure(RequestContext context, DiskUsageRequest request, ErrorCode error) {
        return new DiskUsageResponse().errorCode(error.code());
    }
}
