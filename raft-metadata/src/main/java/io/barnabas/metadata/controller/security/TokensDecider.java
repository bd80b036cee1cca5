package io.barnabas.metadata.controller.security;

import java.util.ArrayList;
import java.util.List;

import io.barnabas.metadata.controller.decision.ChangeNote;
import io.barnabas.metadata.controller.decision.Decision;
import io.barnabas.metadata.controller.limits.SecurityLimits;
import io.barnabas.metadata.controller.limits.SettingsRoom;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.metadata.image.TokenFingerprint;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.CreateDelegationTokenRequest;
import io.barnabas.protocol.message.CreateDelegationTokenResponse;
import io.barnabas.protocol.message.ExpireDelegationTokenRequest;
import io.barnabas.protocol.message.ExpireDelegationTokenResponse;
import io.barnabas.protocol.message.RenewDelegationTokenRequest;
import io.barnabas.protocol.message.RenewDelegationTokenResponse;
import io.barnabas.protocol.metadata.DelegationTokenRecord;
import io.barnabas.protocol.metadata.RemoveDelegationTokenRecord;
import io.barnabas.protocol.wire.ApiMessage;

/** Decides one request about a delegation token, and removes expired tokens. Principals are {@code User:alice}. */
public final class TokensDecider {
    private final MetadataImage image;
    private final TokenRules rules;
    private final String requester;

    /** @param rules null if tokens are turned off */
    public TokensDecider(MetadataImage image, TokenRules rules, String requester) {
        this.image = image;
        this.rules = rules;
        this.requester = requester;
    }

    public static Decision<Void> sweep(MetadataImage image, long nowMs) {
        var records = image.tokens().all().stream()
                .filter(token -> isExpired(token, nowMs))
                .map(TokensDecider::removal)
                .toList();
        return Decision.divisible(
                records, null, records.isEmpty() ? null : "Removed " + records.size() + " expired delegation tokens");
    }

    /** The response lacks the principals, whose form depends on the version of the request. */
    public Decision<CreateDelegationTokenResponse> create(
            CreateDelegationTokenRequest request, String owner, Uuid id, SettingsRoom room) {
        var response = new CreateDelegationTokenResponse();
        if (availability() != ErrorCode.NONE) {
            return Decision.nothing(response.errorCode(availability().code()));
        }
        long nowMs = rules.nowMs();
        long maxMs = after(nowMs, shorter(rules.maxLifetimeMs(), request.maxLifetimeMs()));
        var token = new DelegationTokenRecord()
                .tokenId(id.toString())
                .owner(owner)
                .requester(requester)
                .renewers(request.renewers().stream()
                        .map(renewer -> renewer.principalType() + ":" + renewer.principalName())
                        .toList())
                .issueTimestamp(nowMs)
                .maxTimestamp(maxMs)
                .expirationTimestamp(Math.min(maxMs, after(nowMs, rules.renewalMs())));
        var excess = excess(token, room);
        if (excess != null) {
            return Decision.refused(
                    response.errorCode(ErrorCode.POLICY_VIOLATION.code()),
                    ChangeNote.of(requester, "gets no delegation token: " + excess));
        }
        var records = new ArrayList<ApiMessage>(List.of(token));
        if (!rules.fingerprint().equals(TokenFingerprint.of(image))) {
            records.addAll(TokenFingerprint.records(image, rules.fingerprint()));
        }
        response.tokenId(token.tokenId())
                .hmac(rules.hmac(token.tokenId()))
                .issueTimestampMs(nowMs)
                .maxTimestampMs(maxMs)
                .expiryTimestampMs(token.expirationTimestamp());
        return new Decision<>(records, response, note("created", token));
    }

    private String excess(DelegationTokenRecord token, SettingsRoom room) {
        var tokens = image.tokens().all();
        if (token.renewers().size() > SecurityLimits.MAX_RENEWERS) {
            return "a token may have at most " + SecurityLimits.MAX_RENEWERS + " renewers";
        } else if (SecurityLimits.isTooLong(token.owner() + String.join("", token.renewers()))) {
            return SecurityLimits.tooLong("its owner and its renewers together");
        } else if (tokens.size() >= SecurityLimits.MAX_TOKENS) {
            return "a cluster may have at most " + SecurityLimits.MAX_TOKENS + " tokens";
        }
        int limit = SecurityLimits.MAX_TOKENS_OF_REQUESTER;
        var ofRequester = tokens.stream().filter(other -> other.requester().equals(requester));
        if (tokens.size() >= limit && ofRequester.count() >= limit) {
            return "a user may have requested at most " + limit + " of the cluster's tokens";
        }
        var full = room.addToken(token);
        return full == null ? null : full.message();
    }

    public Decision<RenewDelegationTokenResponse> renew(RenewDelegationTokenRequest request) {
        var response = new RenewDelegationTokenResponse();
        if (availability() != ErrorCode.NONE) {
            return Decision.nothing(response.errorCode(availability().code()));
        }
        long nowMs = rules.nowMs();
        var token = rules.find(image.tokens(), request.hmac());
        var error = token != null && isExpired(token, nowMs) ? ErrorCode.DELEGATION_TOKEN_EXPIRED : access(token);
        if (error != ErrorCode.NONE) {
            return Decision.nothing(response.errorCode(error.code()));
        }
        var renewed = expiringAt(token, after(nowMs, shorter(rules.renewalMs(), request.renewPeriodMs())));
        return new Decision<>(
                List.of(renewed), response.expiryTimestampMs(renewed.expirationTimestamp()), note("renewed", token));
    }

    /**
     * Shortens the life of a token, or removes it.
     *
     * @param isAdministrator whether the requester may also remove the tokens of others
     */
    public Decision<ExpireDelegationTokenResponse> expire(
            ExpireDelegationTokenRequest request, boolean isAdministrator) {
        var response = new ExpireDelegationTokenResponse();
        if (availability() != ErrorCode.NONE) {
            return Decision.nothing(response.errorCode(availability().code()));
        }
        long nowMs = rules.nowMs();
        var token = rules.find(image.tokens(), request.hmac());
        boolean isRevoked = token != null && isAdministrator && request.expiryTimePeriodMs() < 0;
        if (!isRevoked && access(token) != ErrorCode.NONE) {
            return Decision.nothing(response.errorCode(access(token).code()));
        } else if (request.expiryTimePeriodMs() < 0) {
            return new Decision<>(List.of(removal(token)), response.expiryTimestampMs(nowMs), note("removed", token));
        } else if (isExpired(token, nowMs)) {
            return Decision.nothing(response.errorCode(ErrorCode.DELEGATION_TOKEN_EXPIRED.code()));
        }
        var changed = expiringAt(token, after(nowMs, request.expiryTimePeriodMs()));
        return new Decision<>(
                List.of(changed),
                response.expiryTimestampMs(changed.expirationTimestamp()),
                note("changed the expiry of", token));
    }

    private ErrorCode availability() {
        if (rules == null) {
            return ErrorCode.DELEGATION_TOKEN_AUTH_DISABLED;
        }
        return image.features().storesDelegationTokens() ? ErrorCode.NONE : ErrorCode.UNSUPPORTED_VERSION;
    }

    /** Whether the requester may change a token, which is null if it does not exist. */
    private ErrorCode access(DelegationTokenRecord token) {
        if (token == null) {
            return ErrorCode.DELEGATION_TOKEN_NOT_FOUND;
        }
        return token.owner().equals(requester) || token.renewers().contains(requester)
                ? ErrorCode.NONE
                : ErrorCode.DELEGATION_TOKEN_OWNER_MISMATCH;
    }

    private String note(String verb, DelegationTokenRecord token) {
        return ChangeNote.of(requester, verb + " the delegation token " + token.tokenId() + " of " + token.owner());
    }

    private static boolean isExpired(DelegationTokenRecord token, long nowMs) {
        return Math.min(token.expirationTimestamp(), token.maxTimestamp()) < nowMs;
    }

    private static DelegationTokenRecord expiringAt(DelegationTokenRecord token, long timeMs) {
        return new DelegationTokenRecord()
                .tokenId(token.tokenId())
                .owner(token.owner())
                .requester(token.requester())
                .renewers(token.renewers())
                .issueTimestamp(token.issueTimestamp())
                .maxTimestamp(token.maxTimestamp())
                .expirationTimestamp(Math.min(token.maxTimestamp(), timeMs));
    }

    private static RemoveDelegationTokenRecord removal(DelegationTokenRecord token) {
        return new RemoveDelegationTokenRecord().tokenId(token.tokenId());
    }

    /** A client asks for the configured time with 0 or less. */
    private static long shorter(long configuredMs, long askedMs) {
        return askedMs > 0 ? Math.min(configuredMs, askedMs) : configuredMs;
    }

    private static long after(long nowMs, long periodMs) {
        return periodMs > Long.MAX_VALUE - nowMs ? Long.MAX_VALUE : nowMs + periodMs;
    }
}
