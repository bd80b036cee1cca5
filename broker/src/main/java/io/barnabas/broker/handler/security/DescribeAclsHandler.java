package io.barnabas.broker.handler.security;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

import io.barnabas.broker.controlplane.Cluster;
import io.barnabas.broker.request.AbstractHandler;
import io.barnabas.broker.request.Access;
import io.barnabas.broker.request.Cost;
import io.barnabas.broker.request.Ordering;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.metadata.image.AclFilter;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.acl.AclOperation;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.DescribeAclsRequest;
import io.barnabas.protocol.message.DescribeAclsResponse;
import io.barnabas.protocol.message.DescribeAclsResponse.AclDescription;
import io.barnabas.protocol.message.DescribeAclsResponse.DescribeAclsResource;

/** API 29 · DescribeAcls · v1–3. SECURITY_DISABLED if this node has no authorizer, as in Kafka. */
final class DescribeAclsHandler extends AbstractHandler<DescribeAclsRequest> {
    private final Cluster cluster;
    private final boolean enforcesAcls;

    private record Resource(byte type, String name, byte patternType) {}

    DescribeAclsHandler(Cluster cluster, boolean enforcesAcls) {
        super(ApiKey.DESCRIBE_ACLS, Access.cluster(AclOperation.DESCRIBE), Cost.HIGH, Ordering.ONE_AT_A_TIME);
        this.cluster = cluster;
        this.enforcesAcls = enforcesAcls;
    }

    @Override
    public CompletionStage<DescribeAclsResponse> handle(RequestContext context, DescribeAclsRequest request) {
        AclRequests.requireKnown(
                request.resourceTypeFilter(),
                request.patternTypeFilter(),
                request.operation(),
                request.permissionType());
        return CompletableFuture.completedFuture(
                enforcesAcls
                        ? new DescribeAclsResponse().resources(matching(request))
                        : new DescribeAclsResponse()
                                .errorCode(ErrorCode.SECURITY_DISABLED.code())
                                .errorMessage("No Authorizer is configured on the broker"));
    }

    private List<DescribeAclsResource> matching(DescribeAclsRequest request) {
        var filter = new AclFilter(
                request.resourceTypeFilter(),
                request.resourceNameFilter(),
                request.patternTypeFilter(),
                request.principalFilter(),
                request.hostFilter(),
                request.operation(),
                request.permissionType());
        var resources = new LinkedHashMap<Resource, DescribeAclsResource>();
        for (var acl : cluster.image().acls().all()) {
            if (filter.matches(acl)) {
                resources
                        .computeIfAbsent(
                                new Resource(acl.resourceType(), acl.resourceName(), acl.patternType()),
                                resource -> new DescribeAclsResource()
                                        .resourceType(resource.type())
                                        .resourceName(resource.name())
                                        .patternType(resource.patternType()))
                        .acls()
                        .add(new AclDescription()
                                .principal(acl.principal())
                                .host(acl.host())
                                .operation(acl.operationCode())
                                .permissionType(acl.permissionType()));
            }
        }
        return List.copyOf(resources.values());
    }

    @Override
    public DescribeAclsResponse failure(RequestContext context, DescribeAclsRequest request, ErrorCode error) {
        return new DescribeAclsResponse().errorCode(error.code()).errorMessage(error.message());
    }
}
