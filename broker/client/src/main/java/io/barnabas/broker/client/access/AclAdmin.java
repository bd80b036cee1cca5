package io.barnabas.broker.client.access;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.UnaryOperator;

import io.barnabas.broker.client.Client;
import io.barnabas.protocol.acl.AclBinding;
import io.barnabas.protocol.acl.AclOperation;
import io.barnabas.protocol.acl.AclPermission;
import io.barnabas.protocol.acl.AclResourceType;
import io.barnabas.protocol.acl.CodedConstant;
import io.barnabas.protocol.acl.PatternType;
import io.barnabas.protocol.acl.ResourcePattern;
import io.barnabas.protocol.message.CreateAclsRequest;
import io.barnabas.protocol.message.CreateAclsResponse;
import io.barnabas.protocol.message.DeleteAclsRequest;
import io.barnabas.protocol.message.DeleteAclsResponse;
import io.barnabas.protocol.message.DescribeAclsRequest;
import io.barnabas.protocol.message.DescribeAclsResponse;
import io.barnabas.protocol.wire.ApiMessage;

/** Reads and changes ACLs. All methods throw ApiException with the broker's error message. */
public final class AclAdmin {
    private final UnaryOperator<ApiMessage> cluster;

    public AclAdmin(Client client) {
        cluster = client::ask;
    }

    /** Works through a function that sends a request to any broker, and returns the response. */
    public AclAdmin(UnaryOperator<ApiMessage> cluster) {
        this.cluster = cluster;
    }

    /** The ACLs that a filter matches, sorted. */
    public List<AclBinding> list(AclBinding filter) {
        return listed((DescribeAclsResponse) cluster.apply(listing(filter)));
    }

    /** The request of {@link #list}, for callers that choose the broker. */
    public static DescribeAclsRequest listing(AclBinding filter) {
        return new DescribeAclsRequest()
                .resourceTypeFilter(filter.resource().type().code())
                .resourceNameFilter(filter.resource().name())
                .patternTypeFilter(filter.resource().patternType().code())
                .principalFilter(filter.principal())
                .hostFilter(filter.host())
                .operation(filter.operation().code())
                .permissionType(filter.permission().code());
    }

    /** The ACLs in a response, sorted. */
    public static List<AclBinding> listed(DescribeAclsResponse response) {
        Client.check(response.errorCode(), response.errorMessage());
        List<AclBinding> acls = new ArrayList<>();
        for (var found : response.resources()) {
            var resource = resource(found.resourceType(), found.resourceName(), found.patternType());
            found.acls()
                    .forEach(acl -> acls.add(
                            acl(resource, acl.principal(), acl.host(), acl.operation(), acl.permissionType())));
        }
        acls.sort(AclBinding.ORDER);
        return acls;
    }

    /** Creates ACLs. One that exists already is no error. */
    public void create(Collection<AclBinding> acls) {
        var request = new CreateAclsRequest();
        acls.forEach(acl -> request.creations()
                .add(new CreateAclsRequest.AclCreation()
                        .resourceType(acl.resource().type().code())
                        .resourceName(acl.resource().name())
                        .resourcePatternType(acl.resource().patternType().code())
                        .principal(acl.principal())
                        .host(acl.host())
                        .operation(acl.operation().code())
                        .permissionType(acl.permission().code())));
        var response = (CreateAclsResponse) cluster.apply(request);
        response.results().forEach(result -> Client.check(result.errorCode(), result.errorMessage()));
    }

    /** Deletes the ACLs that any of the filters matches, and returns them, sorted. */
    public List<AclBinding> delete(Collection<AclBinding> filters) {
        var request = new DeleteAclsRequest();
        filters.forEach(filter -> request.filters()
                .add(new DeleteAclsRequest.DeleteAclsFilter()
                        .resourceTypeFilter(filter.resource().type().code())
                        .resourceNameFilter(filter.resource().name())
                        .patternTypeFilter(filter.resource().patternType().code())
                        .principalFilter(filter.principal())
                        .hostFilter(filter.host())
                        .operation(filter.operation().code())
                        .permissionType(filter.permission().code())));
        var response = (DeleteAclsResponse) cluster.apply(request);
        List<AclBinding> deleted = new ArrayList<>();
        for (var result : response.filterResults()) {
            Client.check(result.errorCode(), result.errorMessage());
            for (var acl : result.matchingAcls()) {
                Client.check(acl.errorCode(), acl.errorMessage());
                var resource = resource(acl.resourceType(), acl.resourceName(), acl.patternType());
                deleted.add(acl(resource, acl.principal(), acl.host(), acl.operation(), acl.permissionType()));
            }
        }
        return deleted.stream().distinct().sorted(AclBinding.ORDER).toList();
    }

    private static ResourcePattern resource(byte type, String name, byte patternType) {
        return new ResourcePattern(
                CodedConstant.find(AclResourceType.values(), type),
                name,
                CodedConstant.find(PatternType.values(), patternType));
    }

    private static AclBinding acl(
            ResourcePattern resource, String principal, String host, byte operation, byte permission) {
        return new AclBinding(
                resource,
                principal,
                host,
                CodedConstant.find(AclOperation.values(), operation),
                CodedConstant.find(AclPermission.values(), permission));
    }
}
