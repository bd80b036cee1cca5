package io.barnabas.broker.audit;

import java.util.HashSet;
import java.util.HexFormat;
import java.util.Map;

import io.barnabas.broker.client.security.ScramAlgorithm;
import io.barnabas.metadata.controller.security.ScramDecider;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.acl.AclOperation;
import io.barnabas.protocol.acl.AclPermission;
import io.barnabas.protocol.acl.AclResourceType;
import io.barnabas.protocol.acl.CodedConstant;
import io.barnabas.protocol.acl.PatternType;
import io.barnabas.protocol.message.AlterUserScramCredentialsRequest;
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

/**
 * The rules of {@link ApiAudit} for ACLs, users and delegation tokens. They read no salt or key. Tokens are routine,
 * because any user may have them.
 */
final class SecurityAudits {
    private static final String ACL = "acl";
    private static final String USER = "user";
    private static final String TOKEN = "delegation-token";
    private static final int FINGERPRINT_BYTES = 8;

    private SecurityAudits() {}

    static void createAcls(CreateAclsRequest request, AuditedCall<CreateAclsResponse> call) {
        var results = call.results(CreateAclsResponse::results);
        for (int i = 0; i < request.creations().size(); i++) {
            if (i < results.size()) {
                call.error(i, results.get(i).errorCode());
            }
            var acl = request.creations().get(i);
            call.change(
                    i,
                    ACL,
                    acl.resourceName(),
                    () -> acl(
                            acl.resourceType(),
                            acl.resourcePatternType(),
                            acl.principal(),
                            acl.host(),
                            acl.operation(),
                            acl.permissionType()));
        }
    }

    /** Names each ACL that is gone. If that is not known, it names the filter. */
    static void deleteAcls(DeleteAclsRequest request, AuditedCall<DeleteAclsResponse> call) {
        var results = call.results(DeleteAclsResponse::filterResults);
        for (int i = 0; i < request.filters().size(); i++) {
            var result = i < results.size() ? results.get(i) : null;
            if (result != null && result.errorCode() == ErrorCode.NONE.code()) {
                result.matchingAcls().forEach(acl -> deleted(acl, call));
                continue;
            }
            if (result != null) {
                call.error(i, result.errorCode());
            }
            var filter = request.filters().get(i);
            call.change(
                    i,
                    "acl-filter",
                    filter.resourceNameFilter(),
                    () -> acl(
                            filter.resourceTypeFilter(),
                            filter.patternTypeFilter(),
                            filter.principalFilter(),
                            filter.hostFilter(),
                            filter.operation(),
                            filter.permissionType()));
        }
    }

    private static void deleted(DeleteAclsResponse.DeleteAclsMatchingAcl acl, AuditedCall<?> call) {
        call.error(acl, acl.errorCode());
        call.change(
                acl,
                ACL,
                acl.resourceName(),
                () -> acl(
                        acl.resourceType(),
                        acl.patternType(),
                        acl.principal(),
                        acl.host(),
                        acl.operation(),
                        acl.permissionType()));
    }

    private static Map<String, Object> acl(
            byte type, byte pattern, String principal, String host, byte operation, byte permission) {
        return AuditValues.of(
                "resourceType", CodedConstant.find(AclResourceType.values(), type),
                "patternType", CodedConstant.find(PatternType.values(), pattern),
                "permission", CodedConstant.find(AclPermission.values(), permission),
                "operation", CodedConstant.find(AclOperation.values(), operation),
                "principal", principal,
                "host", host);
    }

    /** Operators set each password again and again. Only the controller knows for sure that this has changed nothing. */
    static void passwords(
            AlterUserScramCredentialsRequest request, AuditedCall<AlterUserScramCredentialsResponse> call) {
        var unchanged = new HashSet<String>();
        for (var result : call.results(AlterUserScramCredentialsResponse::results)) {
            call.error(result.user(), result.errorCode());
            if (ScramDecider.UNCHANGED.equals(result.errorMessage())) {
                unchanged.add(result.user());
            }
        }
        for (var deletion : request.deletions()) {
            call.change(USER, deletion.name(), () -> AuditValues.of("delete", mechanism(deletion.mechanism())));
        }
        for (var upsertion : request.upsertions()) {
            if (unchanged.contains(upsertion.name())) {
                continue;
            }
            call.change(
                    USER,
                    upsertion.name(),
                    () -> AuditValues.of(
                            "set", mechanism(upsertion.mechanism()), "iterations", upsertion.iterations()));
        }
    }

    private static String mechanism(byte type) {
        return ScramAlgorithm.ofType(type).map(ScramAlgorithm::mechanism).orElse("unknown");
    }

    static void createToken(CreateDelegationTokenRequest request, AuditedCall<CreateDelegationTokenResponse> call) {
        call.isRoutine();
        call.wholeError(CreateDelegationTokenResponse::errorCode);
        var token = call.response().filter(response -> response.errorCode() == ErrorCode.NONE.code());
        call.change(
                TOKEN,
                token.map(made -> fingerprint(made.hmac())).orElse(null),
                () -> AuditValues.of(
                        "tokenId",
                                token.map(CreateDelegationTokenResponse::tokenId)
                                        .orElse(null),
                        "owner",
                                token.map(CreateDelegationTokenResponse::principalName)
                                        .orElse(request.ownerPrincipalName()),
                        "maxLifetimeMs", request.maxLifetimeMs(),
                        "renewers",
                                request.renewers().stream()
                                        .map(renewer -> renewer.principalName())
                                        .toList()));
    }

    static void renewToken(RenewDelegationTokenRequest request, AuditedCall<RenewDelegationTokenResponse> call) {
        call.isRoutine();
        call.wholeError(RenewDelegationTokenResponse::errorCode);
        call.change(TOKEN, fingerprint(request.hmac()), () -> AuditValues.of("periodMs", request.renewPeriodMs()));
    }

    static void expireToken(ExpireDelegationTokenRequest request, AuditedCall<ExpireDelegationTokenResponse> call) {
        call.isRoutine();
        call.wholeError(ExpireDelegationTokenResponse::errorCode);
        call.change(TOKEN, fingerprint(request.hmac()), () -> AuditValues.of("periodMs", request.expiryTimePeriodMs()));
    }

    /** Requests name a token only by its HMAC, which is its password. */
    private static String fingerprint(byte[] hmac) {
        var sha256 = ScramAlgorithm.named("SCRAM-SHA-256").orElseThrow();
        return HexFormat.of().formatHex(sha256.hash(hmac), 0, FINGERPRINT_BYTES);
    }
}
