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
import io.barnabas.protocol.message.SchemaTopicRequest;
import io.barnabas.protocol.message.SchemaTopicResponse;
import io.barnabas.protocol.move.EnumCodes;
import io.barnabas.protocol.schema.SchemaTopicAction;

/** API 1022 · SchemaTopic · v0, which is our own. Tells or changes who writes the topic of the schema registry. */
public final class SchemaTopicHandler extends ControllerCallHandler<SchemaTopicRequest, SchemaTopicResponse> {
    public SchemaTopicHandler(ControllerCall<SchemaTopicRequest, SchemaTopicResponse> controller) {
        super(
                ApiKey.SCHEMA_TOPIC,
                Access.clusterFor(SchemaTopicHandler::operation),
                Cost.HIGH,
                Ordering.ONE_AT_A_TIME,
                controller);
    }

    private static AclOperation operation(SchemaTopicRequest request) {
        if (request.action() == EnumCodes.encode(SchemaTopicAction.DESCRIBE)) {
            return AclOperation.DESCRIBE;
        }
        return request.action() == EnumCodes.encode(SchemaTopicAction.CREATE)
                        || request.action() == EnumCodes.encode(SchemaTopicAction.RESERVE)
                ? AclOperation.CLUSTER_ACTION
                : AclOperation.ALTER_CONFIGS;
    }

    @Override
    public SchemaTopicResponse failure(RequestContext context, SchemaTopicRequest request, ErrorCode error) {
        var message = error == ErrorCode.UNSUPPORTED_VERSION
                ? "The active controller runs an earlier release, which has no schema registry. Upgrade all nodes."
                : error.message();
        return new SchemaTopicResponse().errorCode(error.code()).errorMessage(message);
    }
}
