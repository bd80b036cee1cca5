package io.barnabas.broker.request;

import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.acl.AclOperation;
import io.barnabas.protocol.message.ApiVersionsRequest;
import io.barnabas.protocol.message.ApiVersionsResponse;

/**
 * The two halves of the handler of ApiVersions. A client gets its response before it logs in, but what it says about
 * itself counts only afterwards.
 */
public interface ApiVersionsResponder {
    /** The response, which anybody may see. Changes nothing. */
    ApiVersionsResponse greet(RequestContext context, ApiVersionsRequest request);

    /** Notes what a client says about itself in a request that got no error. */
    void welcome(RequestContext context, ApiVersionsRequest request);

    /** Whether to believe a client that says it is a node of the cluster. Precondition: it need not log in any more. */
    static boolean mayBeNode(RequestContext context) {
        try {
            return context.allowsOnClusterQuietly(AclOperation.CLUSTER_ACTION);
        } catch (ApiException e) {
            // Until the ACLs are loaded, only super users are known to be nodes.
            return false;
        }
    }
}
