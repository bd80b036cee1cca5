package io.barnabas.broker.security.acl;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

import io.barnabas.broker.job.CompletableFutures;
import io.barnabas.broker.plugin.ForeignCall;
import io.barnabas.broker.plugin.PluginLoader;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.metadata.image.AclFilter;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.acl.AclBinding;
import io.barnabas.protocol.acl.ResourcePattern;
import io.barnabas.protocol.message.CreateAclsRequest;
import io.barnabas.protocol.message.CreateAclsRequest.AclCreation;
import io.barnabas.protocol.message.CreateAclsResponse;
import io.barnabas.protocol.message.CreateAclsResponse.AclCreationResult;
import io.barnabas.protocol.message.DeleteAclsRequest;
import io.barnabas.protocol.message.DeleteAclsResponse;
import io.barnabas.protocol.message.DeleteAclsResponse.DeleteAclsFilterResult;
import io.barnabas.protocol.message.DeleteAclsResponse.DeleteAclsMatchingAcl;

/** Serves the three APIs for ACLs through the plugin, which may keep its ACLs anywhere. Never blocks. Any thread. */
public final class PluginAclStore {
    static final String CREATED = "server.authorizer.AclCreateResult";
    static final String DELETED = "server.authorizer.AclDeleteResult";
    static final String DELETED_ACL = DELETED + "$AclBindingDeleteResult";

    private final Object plugin;
    private final ForeignAcls acls;
    private final PluginAuthorizer authorizer;
    private final ForeignCall list;
    private final ForeignCall create;
    private final ForeignCall delete;

    PluginAclStore(PluginLoader plugins, Object plugin, ForeignAcls acls, PluginAuthorizer authorizer) {
        this.plugin = plugin;
        this.acls = acls;
        this.authorizer = authorizer;
        var type = plugins.kafka(PluginAuthorizer.INTERFACE);
        var context = plugins.kafka(PluginAuthorizer.CONTEXT).type();
        list = type.method("acls", plugins.kafka(ForeignAcls.FILTER).type());
        create = type.method("createAcls", context, List.class);
        delete = type.method("deleteAcls", context, List.class);
    }

    public CompletionStage<List<AclBinding>> list(RequestContext context, AclFilter filter) {
        var wanted = new AclBinding(
                filter.resourceType(),
                filter.resourceName(),
                filter.patternType(),
                filter.principal(),
                filter.host(),
                filter.operation(),
                filter.permissionType());
        return authorizer.call(context, foreign -> {
            List<AclBinding> found = new ArrayList<>();
            ((Iterable<?>) list.call(plugin, acls.filter(wanted))).forEach(acl -> found.add(acls.readBinding(acl)));
            return CompletableFuture.completedFuture(found);
        });
    }

    public CompletionStage<CreateAclsResponse> create(RequestContext context, CreateAclsRequest request) {
        return authorizer.call(context, foreign -> {
            var response = new CreateAclsResponse();
            var valid = new ArrayList<Object>();
            var ofValid = new ArrayList<AclCreationResult>();
            for (var acl : request.creations()) {
                var binding = acls.binding(new AclBinding(
                        acl.resourceType(),
                        acl.resourceName(),
                        acl.resourcePatternType(),
                        acl.principal(),
                        acl.host(),
                        acl.operation(),
                        acl.permissionType()));
                var result = check(acl);
                response.results().add(result);
                if (result.errorCode() == ErrorCode.NONE.code()) {
                    valid.add(binding);
                    ofValid.add(result);
                }
            }
            return all(create.call(plugin, foreign, valid), ofValid.size()).thenApply(results -> {
                for (int i = 0; i < results.size(); i++) {
                    var result = ofValid.get(i);
                    errorIn(CREATED, results.get(i))
                            .ifPresent(error ->
                                    result.errorCode(error.error().code()).errorMessage(error.getMessage()));
                }
                return response;
            });
        });
    }

    /** Kafka keeps these ACLs from its authorizer. */
    private static AclCreationResult check(AclCreation acl) {
        var cluster = ResourcePattern.CLUSTER;
        var invalid = new AclCreationResult().errorCode(ErrorCode.INVALID_REQUEST.code());
        if (acl.resourceType() == cluster.type().code() && !acl.resourceName().equals(cluster.name())) {
            return invalid.errorMessage("The only valid name for the CLUSTER resource is " + cluster.name());
        }
        return acl.resourceName().isEmpty()
                ? invalid.errorMessage("Invalid empty resource name")
                : new AclCreationResult();
    }

    public CompletionStage<DeleteAclsResponse> delete(RequestContext context, DeleteAclsRequest request) {
        return authorizer.call(context, foreign -> {
            var filters = request.filters().stream()
                    .map(filter -> acls.filter(new AclBinding(
                            filter.resourceTypeFilter(),
                            filter.resourceNameFilter(),
                            filter.patternTypeFilter(),
                            filter.principalFilter(),
                            filter.hostFilter(),
                            filter.operation(),
                            filter.permissionType())))
                    .toList();
            return all(delete.call(plugin, foreign, filters), filters.size())
                    .thenApply(results -> new DeleteAclsResponse()
                            .filterResults(results.stream().map(this::deleted).toList()));
        });
    }

    private DeleteAclsFilterResult deleted(Object foreign) {
        var result = new DeleteAclsFilterResult().errorMessage(null);
        errorIn(DELETED, foreign)
                .ifPresent(error -> result.errorCode(error.error().code()).errorMessage(error.getMessage()));
        for (var one : (Collection<?>) acls.get(DELETED, foreign, "aclBindingDeleteResults")) {
            var acl = acls.readBinding(acls.get(DELETED_ACL, one, "aclBinding"));
            var match = new DeleteAclsMatchingAcl()
                    .errorMessage(null)
                    .resourceType(acl.resourceType())
                    .resourceName(acl.resourceName())
                    .patternType(acl.patternType())
                    .principal(acl.principal())
                    .host(acl.host())
                    .operation(acl.operationCode())
                    .permissionType(acl.permissionType());
            errorIn(DELETED_ACL, one)
                    .ifPresent(error -> match.errorCode(error.error().code()).errorMessage(error.getMessage()));
            result.matchingAcls().add(match);
        }
        return result;
    }

    /** @throws ApiException if our controller has failed the whole request, which the broker may then send to another */
    private Optional<ApiException> errorIn(String type, Object result) {
        return ((Optional<?>) acls.get(type, result, "exception"))
                .map(Throwable.class::cast)
                .map(thrown -> {
                    for (var attached : thrown.getSuppressed()) {
                        if (attached instanceof ApiException ofController) {
                            throw ofController;
                        }
                    }
                    return acls.errorOf(thrown);
                });
    }

    private static CompletionStage<List<Object>> all(Object stages, int expected) {
        return CompletableFutures.inOrder(PluginAuthorizer.resultsOf(stages, expected).stream()
                .map(stage -> ((CompletionStage<?>) stage)
                        .thenApply(Object.class::cast)
                        .toCompletableFuture())
                .toList());
    }
}
