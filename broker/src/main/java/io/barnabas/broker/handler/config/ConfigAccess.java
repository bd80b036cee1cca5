package io.barnabas.broker.handler.config;

import io.barnabas.broker.request.RequestContext;
import io.barnabas.broker.request.ResourceType;
import io.barnabas.metadata.image.ConfigsImage;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.acl.AclOperation;

/**
 * Checks whether a client may see or change configs. Configs of topics and groups need permissions on the topic or
 * group; all others need permissions on the cluster.
 */
final class ConfigAccess {
    private ConfigAccess() {}

    /** The error for a client that may not do this; NONE if it may. */
    static ErrorCode check(
            RequestContext context, AclOperation operation, ConfigsImage.ResourceType type, String name) {
        var resource =
                switch (type) {
                    case TOPIC -> ResourceType.TOPIC;
                    case GROUP -> ResourceType.GROUP;
                    default -> ResourceType.CLUSTER;
                };
        boolean allowed = resource == ResourceType.CLUSTER
                ? context.allowsOnCluster(operation)
                : context.allows(operation, resource, name);
        return allowed ? ErrorCode.NONE : resource.refusal();
    }
}
