package io.barnabas.broker.request;

import io.barnabas.protocol.acl.AclOperation;

/** The values of the authorizedOperations fields (KIP-430): one bit for each operation that the client may do. */
public final class AuthorizedOperations {
    private AuthorizedOperations() {}

    public static int ofTopic(RequestContext context, String name) {
        return of(context, ResourceType.TOPIC, name);
    }

    public static int ofGroup(RequestContext context, String groupId) {
        return of(context, ResourceType.GROUP, groupId);
    }

    /** Returns 0 if the client may not describe the cluster. */
    public static int ofCluster(RequestContext context) {
        return context.allowsOnCluster(AclOperation.DESCRIBE)
                ? of(context, ResourceType.CLUSTER, RequestContext.CLUSTER_NAME)
                : 0;
    }

    private static int of(RequestContext context, ResourceType type, String name) {
        int bits = 0;
        for (var operation : type.operations()) {
            if (context.allowsQuietly(operation, type, name)) {
                bits |= 1 << operation.code();
            }
        }
        return bits;
    }
}
