package io.barnabas.broker.handler.security;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

import io.barnabas.broker.controlplane.Cluster;
import io.barnabas.broker.request.AbstractHandler;
import io.barnabas.broker.request.Access;
import io.barnabas.broker.request.Cost;
import io.barnabas.broker.request.Ordering;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.broker.security.acl.PluginAclStore;
import io.barnabas.metadata.image.AclFilter;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.acl.AclBinding;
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
    private final Optional<PluginAclStore> plugin;

    private record Resource(byte type, String name, byte patternType) {}

    DescribeAclsHandler(Cluster cluster, boolean enforcesAcls, Optional<PluginAclStore> plugin) {
        super(ApiKey.DESCRIBE_ACLS, Access.cluster(AclOperation.DESCRIBE), Cost.HIGH, Ordering.ONE_AT_A_TIME);
        this.cluster = cluster;
        this.plugin = plugin;
        this.enforcesAcls = enforcesAcls;
    }

    @Override
    public CompletionStage<DescribeAclsResponse> handle(RequestContext context, DescribeAclsRequest request) {
        AclRequests.requireKnown(
                request.resourceTypeFilter(),
                request.patternTypeFilter(),
                request.operation(),
                request.permissionType());
        var filter = filterOf(request);
        if (plugin.isPresent()) {
            return plugin.get().list(context, filter).thenApply(DescribeAclsHandler::describe);
        }
        return CompletableFuture.completedFuture(
                enforcesAcls
                        ? describe(cluster.image().acls().all().stream()
                                .filter(filter::matches)
                                .toList())
                        : new DescribeAclsResponse()
                                .errorCode(ErrorCode.SECURITY_DISABLED.code())
                                .errorMessage("No Authorizer is configured on the broker"));
    }

    private static AclFilter filterOf(DescribeAclsRequest request) {
        return new AclFilter(
                request.resourceTypeFilter(),
                request.resourceNameFilter(),
                request.patternTypeFilter(),
                request.principalFilter(),
                request.hostFilter(),
                request.operation(),
                request.permissionType());
    }

    private static DescribeAclsResponse describe(List<AclBinding> acls) {
        var resources = new LinkedHashMap<Resource, DescribeAclsResource>();
        for (var acl : acls) {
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
        return new DescribeAclsResponse().resources(List.copyOf(resources.values()));
    }

    @Override
    public DescribeAclsResponse failure(RequestContext context, DescribeAclsRequest request, ErrorCode error) {
        return new DescribeAclsResponse().errorCode(error.code()).errorMessage(error.message());
    }
}
