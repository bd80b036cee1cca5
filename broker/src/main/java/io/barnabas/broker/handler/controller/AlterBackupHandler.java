package io.barnabas.broker.handler.controller;

import io.barnabas.broker.request.Access;
import io.barnabas.broker.request.ControllerCall;
import io.barnabas.broker.request.ControllerCallHandler;
import io.barnabas.broker.request.Cost;
import io.barnabas.broker.request.Ordering;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.acl.AclOperation;
import io.barnabas.protocol.message.AlterBackupRequest;
import io.barnabas.protocol.message.AlterBackupResponse;
import io.barnabas.protocol.message.ApiKey;

/** API 1019 · AlterBackup · v0, which is our own. The broker has checked the rights of whoever asked it. */
public final class AlterBackupHandler extends ControllerCallHandler<AlterBackupRequest, AlterBackupResponse> {
    public AlterBackupHandler(ControllerCall<AlterBackupRequest, AlterBackupResponse> controller) {
        super(
                ApiKey.ALTER_BACKUP,
                Access.cluster(AclOperation.CLUSTER_ACTION),
                Cost.HIGH,
                Ordering.ONE_AT_A_TIME,
                controller);
    }

    @Override
    public AlterBackupResponse failure(RequestContext context, AlterBackupRequest request, ErrorCode error) {
        return new AlterBackupResponse().errorCode(error.code());
    }
}
