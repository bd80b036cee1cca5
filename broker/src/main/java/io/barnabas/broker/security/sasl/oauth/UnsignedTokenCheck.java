package io.barnabas.broker.security.sasl.oauth;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;

import io.barnabas.broker.client.security.JaasEntry;
import io.barnabas.broker.client.security.SettingsException;
import org.jose4j.json.JsonUtil;
import org.jose4j.lang.JoseException;

/** Believes tokens without a signature, by the JAAS options {@code unsecuredValidator*}. For development. */
final class UnsignedTokenCheck implements TokenCheck {
    private static final String PREFIX = "unsecuredValidator";

    private final String subjectClaim;
    private final String scopeClaim;
    private final List<String> requiredScope;
    private final long skewMs;

    UnsignedTokenCheck(JaasEntry jaas) {
        subjectClaim = jaas.text(PREFIX + "PrincipalClaimName").orElse("sub");
        scopeClaim = jaas.text(PREFIX + "ScopeClaimName").orElse("scope");
        requiredScope = jaas.text(PREFIX + "RequiredScope")
                .map(text -> List.of(text.split(" +", -1)))
                .orElse(List.of());
        if (!requiredScope.stream().allMatch(scope -> scope.matches("[!-~&&[^\"\\\\]]+"))) {
            throw new SettingsException(
                    "The JAAS option " + PREFIX + "RequiredScope has a character that no scope has.");
        }
        var skew = jaas.text(PREFIX + "AllowableClockSkewMs").orElse("0");
        if (!skew.matches("\\d{1,10}")) {
            throw new SettingsException("The JAAS option " + PREFIX + "AllowableClockSkewMs must be 0 or more.");
        }
        skewMs = Long.parseLong(skew);
    }

    @Override
    public Verdict check(String token, long nowMs) {
        var parts = token.split("\\.", 4);
        try {
            if (parts.length != 3
                    || !parts[2].isEmpty()
                    || !"none".equals(object(parts[0]).get("alg"))) {
                return Rejected.invalid("the token is no unsigned JWT, and the listener has no " + SigningKeys.URL);
            }
            return verdictOn(object(parts[1]), nowMs);
        } catch (JoseException | RuntimeException e) {
            return Rejected.invalid("the token is malformed");
        }
    }

    private static Map<String, Object> object(String part) throws JoseException {
        return JsonUtil.parseJson(new String(Base64.getUrlDecoder().decode(part), StandardCharsets.UTF_8));
    }

    private Verdict verdictOn(Map<String, Object> claims, long nowMs) {
        if (!(claims.get(subjectClaim) instanceof String subject) || subject.isBlank()) {
            return Rejected.invalid("the token has no name in the claim " + subjectClaim);
        }
        if (!(claims.get("exp") instanceof Number expiry) || millis(expiry) <= nowMs - skewMs) {
            return Rejected.invalid("the token has expired, or has no claim exp");
        }
        if (!(claims.getOrDefault("iat", 0) instanceof Number issue)
                || millis(issue) > nowMs + skewMs
                || millis(issue) >= millis(expiry)) {
            return Rejected.invalid("the token is not valid yet");
        }
        var scope = claims.get(scopeClaim);
        List<?> granted = scope instanceof List<?> entries ? entries : List.of(scope instanceof String one ? one : "");
        var names = granted.stream()
                .map(entry -> entry instanceof String text ? text.trim() : "")
                .toList();
        if (!names.containsAll(requiredScope)) {
            var json = "{\"status\":\"insufficient_scope\", \"scope\":\"" + requiredScope + "\"}";
            return new Rejected(json, "the token lacks a scope of " + requiredScope);
        }
        return new Accepted(subject, millis(expiry));
    }

    private static long millis(Number seconds) {
        return Math.round(seconds.doubleValue() * 1000);
    }
}
