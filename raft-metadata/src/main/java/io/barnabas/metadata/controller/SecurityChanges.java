package io.barnabas.metadata.controller;

import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

import io.barnabas.metadata.controller.limits.PartitionHeap;
import io.barnabas.metadata.controller.limits.RequesterScope;
import io.barnabas.metadata.controller.limits.SettingsRoom;
import io.barnabas.metadata.controller.security.ClientQuotasDecider;
import io.barnabas.metadata.controller.security.CreateAclsDecider;
import io.barnabas.metadata.controller.security.DeleteAclsDecider;
import io.barnabas.metadata.controller.security.ScramDecider;
import io.barnabas.metadata.controller.security.TokenRules;
import io.barnabas.metadata.controller.security.TokensDecider;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.protocol.Uuid;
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

/**
 * The calls of the {@link Controller} with which one client changes ACLs, users, quotas and delegation tokens. The caller
 * has checked the client's rights. Thread-safe.
 */
public final class SecurityChanges {
    private final Controller controller;
    private final Supplier<Uuid> ids;
    private final String requester;
    private final PartitionHeap heap;

    SecurityChanges(Controller controller, Supplier<Uuid> ids, String requester, PartitionHeap heap) {
        this.controller = controller;
        this.ids = ids;
        this.requester = requester;
        this.heap = heap;
    }

    private SettingsRoom room(MetadataImage image) {
        return new SettingsRoom(image, heap, RequesterScope.EVERYTHING);
    }

    public CompletionStage<CreateAclsResponse> createAcls(CreateAclsRequest request) {
        return controller.call(now -> CreateAclsDecider.create(now, request, requester, ids, room(now)));
    }

    public CompletionStage<DeleteAclsResponse> deleteAcls(DeleteAclsRequest request) {
        return controller.call(now -> DeleteAclsDecider.delete(now, request, requester));
    }

    /**
     * Sets and removes SCRAM credentials.
     *
     * @param keys derives the keys that are stored from a valid upsertion
     */
    public CompletionStage<AlterUserScramCredentialsResponse> alterUsers(
            AlterUserScramCredentialsRequest request,
            Function<ScramCredentialUpsertion, UserScramCredentialRecord> keys) {
        return controller.call(now -> ScramDecider.alter(now, request, requester, keys, room(now)));
    }

    /**
     * Sets and removes quotas.
     *
     * @param knownHosts the names of the request's {@code ip} entities that are addresses or could be resolved. The
     *     controller does not wait for a name server itself
     */
    public CompletionStage<AlterClientQuotasResponse> alterQuotas(
            AlterClientQuotasRequest request, Set<String> knownHosts) {
        return controller.call(now -> ClientQuotasDecider.alter(now, request, requester, knownHosts, room(now)));
    }

    /**
     * Issues a token. The response lacks the owner and the requester.
     *
     * @param rules null if tokens are turned off
     */
    public CompletionStage<CreateDelegationTokenResponse> createToken(
            CreateDelegationTokenRequest request, String owner, TokenRules rules) {
        return controller.call(
                now -> new TokensDecider(now, rules, requester).create(request, owner, ids.get(), room(now)));
    }

    /** Extends the life of a token. The rules are null if tokens are turned off. */
    public CompletionStage<RenewDelegationTokenResponse> renewToken(
            RenewDelegationTokenRequest request, TokenRules rules) {
        return controller.call(now -> new TokensDecider(now, rules, requester).renew(request));
    }

    /**
     * Removes a token or sets its expiry. The rules are null if tokens are turned off.
     *
     * @param isAdministrator whether the client may also remove the tokens of others
     */
    public CompletionStage<ExpireDelegationTokenResponse> expireToken(
            ExpireDelegationTokenRequest request, TokenRules rules, boolean isAdministrator) {
        return controller.call(now -> new TokensDecider(now, rules, requester).expire(request, isAdministrator));
    }
}
