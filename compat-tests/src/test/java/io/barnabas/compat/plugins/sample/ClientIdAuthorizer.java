package io.barnabas.compat.plugins.sample;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.server.authorizer.AclCreateResult;
import org.apache.kafka.server.authorizer.AclDeleteResult;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.authorizer.AuthorizationResult;
import org.apache.kafka.server.authorizer.Authorizer;
import org.apache.kafka.server.authorizer.AuthorizerServerInfo;

/** Confines one client id to names that begin with "public-". It keeps ACLs in memory, but does not go by them. */
public final class ClientIdAuthorizer implements Authorizer {
    /** Kafka has one instance for its broker and one for its controller. */
    private static final Set<AclBinding> ACLS = ConcurrentHashMap.newKeySet();

    private volatile Object confined;
    private volatile int nodeId;

    @Override
    public void configure(Map<String, ?> settings) {
        confined = settings.get("sample.confined");
    }

    @Override
    public Map<Endpoint, ? extends CompletionStage<Void>> start(AuthorizerServerInfo server) {
        nodeId = server.brokerId();
        return server.endpoints().stream()
                .collect(Collectors.toMap(
                        endpoint -> endpoint, endpoint -> CompletableFuture.<Void>completedFuture(null)));
    }

    @Override
    public List<AuthorizationResult> authorize(AuthorizableRequestContext context, List<Action> actions) {
        return actions.stream()
                .map(action -> decide(
                        (RequestContext) context, action.resourcePattern().name()))
                .toList();
    }

    private AuthorizationResult decide(RequestContext context, String name) {
        if (name.equals("bug")) {
            throw new IllegalStateException("a bug");
        }
        if (name.equals("violation")) {
            throw new PolicyViolationException("a violation");
        }
        boolean isPublic = name.startsWith("public-")
                && (context.requestType() != ApiKeys.PRODUCE.id
                        || context.listenerName().equals("PLAINTEXT"));
        return isPublic || !context.clientId().equals(confined)
                ? AuthorizationResult.ALLOWED
                : AuthorizationResult.DENIED;
    }

    @Override
    public AuthorizationResult authorizeByResourceType(
            AuthorizableRequestContext context, AclOperation operation, ResourceType type) {
        return operation == AclOperation.WRITE && type == ResourceType.TOPIC
                ? AuthorizationResult.ALLOWED
                : AuthorizationResult.DENIED;
    }

    @Override
    public List<? extends CompletionStage<AclCreateResult>> createAcls(
            AuthorizableRequestContext context, List<AclBinding> acls) {
        return acls.stream()
                .map(acl -> CompletableFuture.supplyAsync(() -> create(context, acl)))
                .toList();
    }

    /** A refusal shows what the plugin was told. */
    private AclCreateResult create(AuthorizableRequestContext context, AclBinding acl) {
        if (!acl.entry().principal().contains(":")) {
            return new AclCreateResult(new PolicyViolationException(List.of(
                            nodeId,
                            context.principal(),
                            context.clientId(),
                            context.clientAddress().isLoopbackAddress(),
                            context.securityProtocol(),
                            context.requestType(),
                            context.requestVersion())
                    .toString()));
        }
        ACLS.add(acl);
        return AclCreateResult.SUCCESS;
    }

    @Override
    public List<? extends CompletionStage<AclDeleteResult>> deleteAcls(
            AuthorizableRequestContext context, List<AclBindingFilter> filters) {
        return filters.stream()
                .map(filter -> CompletableFuture.completedFuture(new AclDeleteResult(acls(filter).stream()
                        .filter(ACLS::remove)
                        .map(AclDeleteResult.AclBindingDeleteResult::new)
                        .toList())))
                .toList();
    }

    @Override
    public List<AclBinding> acls(AclBindingFilter filter) {
        return ACLS.stream().filter(filter::matches).toList();
    }

    @Override
    public void close() {
        ACLS.clear();
    }
}
