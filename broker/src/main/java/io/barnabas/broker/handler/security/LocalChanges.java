package io.barnabas.broker.handler.security;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

import io.barnabas.broker.client.security.ScramAlgorithm;
import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.broker.security.acl.PluginAclStore;
import io.barnabas.broker.security.token.TokenIssuer;
import io.barnabas.broker.security.token.TokenSecret;
import io.barnabas.broker.security.users.ScramRecords;
import io.barnabas.metadata.controller.Controller;
import io.barnabas.metadata.controller.SecurityChanges;
import io.barnabas.metadata.controller.security.TokenRules;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.acl.AclOperation;
import io.barnabas.protocol.message.AlterClientQuotasRequest;
import io.barnabas.protocol.message.AlterClientQuotasResponse;
import io.barnabas.protocol.message.AlterUserScramCredentialsRequest;
import io.barnabas.protocol.message.AlterUserScramCredentialsRequest.ScramCredentialUpsertion;
import io.barnabas.protocol.message.AlterUserScramCredentialsResponse;
import io.barnabas.protocol.message.CreateAclsRequest;
import io.barnabas.protocol.message.CreateAclsResponse;
import io.barnabas.protocol.message.CreateDelegationTokenRequest;
import io.barnabas.protocol.message.CreateDelegationTokenResponse;
import io.barnabas.protocol.message.DeleteAclsRequest;
import io.barnabas.protocol.message.DeleteAclsResponse;
import io.barnabas.protocol.message.ExpireDelegationTokenRequest;
import io.barnabas.protocol.message.ExpireDelegationTokenResponse;
import io.barnabas.protocol.message.RenewDelegationTokenRequest;
import io.barnabas.protocol.message.RenewDelegationTokenResponse;
import io.barnabas.protocol.metadata.UserScramCredentialRecord;
import io.barnabas.storage.runtime.Clock;

/** Passes changes to the controller of this node, with what it needs from the node: secrets, clock and name server. */
final class LocalChanges {
    private final Controller controller;
    private final boolean enforcesAcls;
    private final Optional<PluginAclStore> plugin;
    /** Null if tokens are turned off. */
    private final TokenRules tokens;

    /** Created for the first request that needs it. Guarded by this object. */
    private HostLookups hosts;

    LocalChanges(BrokerConfig config, Controller controller, Clock clock, Optional<PluginAclStore> plugin) {
        this.controller = controller;
        this.plugin = plugin;
        enforcesAcls = config.enforcesAcls();
        var secret = TokenSecret.of(config);
        tokens = secret == null ? null : new TokenIssuer(config, secret, clock);
    }

    private SecurityChanges by(RequestContext context) {
        return controller.securityChangesBy(context.principal().text());
    }

    CompletionStage<CreateAclsResponse> createAcls(RequestContext context, CreateAclsRequest request) {
        if (plugin.isPresent()) {
            return plugin.get().create(context, request);
        }
        return enforcesAcls
                ? by(context).createAcls(request)
                : CompletableFuture.completedFuture(
                        CreateAclsHandler.refusal(request, ErrorCode.SECURITY_DISABLED, null));
    }

    CompletionStage<DeleteAclsResponse> deleteAcls(RequestContext context, DeleteAclsRequest request) {
        if (plugin.isPresent()) {
            return plugin.get().delete(context, request);
        }
        return enforcesAcls
                ? by(context).deleteAcls(request)
                : CompletableFuture.completedFuture(
                        DeleteAclsHandler.refusal(request, ErrorCode.SECURITY_DISABLED, null));
    }

    CompletionStage<AlterUserScramCredentialsResponse> alterUsers(
            RequestContext context, AlterUserScramCredentialsRequest request) {
        return by(context).alterUsers(request, LocalChanges::credential);
    }

    private static UserScramCredentialRecord credential(ScramCredentialUpsertion upsertion) {
        return ScramRecords.of(
                ScramAlgorithm.ofType(upsertion.mechanism()).orElseThrow(),
                upsertion.name(),
                upsertion.salt(),
                upsertion.iterations(),
                upsertion.saltedPassword());
    }

    CompletionStage<AlterClientQuotasResponse> alterQuotas(RequestContext context, AlterClientQuotasRequest request) {
        return hosts().knownHosts(request).thenCompose(known -> by(context).alterQuotas(request, known));
    }

    private synchronized HostLookups hosts() {
        if (hosts == null) {
            hosts = new HostLookups();
        }
        return hosts;
    }

    CompletionStage<CreateDelegationTokenResponse> createToken(
            RequestContext context, CreateDelegationTokenRequest request) {
        return by(context).createToken(request, CreateDelegationTokenHandler.owner(context, request), tokens);
    }

    CompletionStage<RenewDelegationTokenResponse> renewToken(
            RequestContext context, RenewDelegationTokenRequest request) {
        return by(context).renewToken(request, tokens);
    }

    CompletionStage<ExpireDelegationTokenResponse> expireToken(
            RequestContext context, ExpireDelegationTokenRequest request) {
        return by(context).expireToken(request, tokens, context.allowsOnClusterQuietly(AclOperation.ALTER));
    }
}
