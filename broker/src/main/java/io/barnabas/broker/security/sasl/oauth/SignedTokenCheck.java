package io.barnabas.broker.security.sasl.oauth;

import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import io.barnabas.broker.client.security.JaasEntry;
import io.barnabas.broker.client.security.SecuritySettings;
import io.barnabas.broker.client.security.SettingsException;
import org.jose4j.jwa.AlgorithmConstraints;
import org.jose4j.jwk.JsonWebKey;
import org.jose4j.jwk.VerificationJwkSelector;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.jwt.MalformedClaimException;
import org.jose4j.jwt.NumericDate;
import org.jose4j.jwt.consumer.ErrorCodeValidator;
import org.jose4j.jwt.consumer.ErrorCodes;
import org.jose4j.jwt.consumer.InvalidJwtException;
import org.jose4j.jwt.consumer.JwtConsumer;
import org.jose4j.jwt.consumer.JwtConsumerBuilder;
import org.jose4j.jwt.consumer.JwtContext;
import org.jose4j.lang.JoseException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Accepts JSON Web Tokens that the provider has signed for this cluster. */
final class SignedTokenCheck implements TokenCheck {
    private static final Logger LOG = LoggerFactory.getLogger(SignedTokenCheck.class);
    private static final String PREFIX = "sasl.oauthbearer.";

    /** Three parts. An encrypted token has five, and could hold a compression bomb. */
    private static final Pattern SIGNED = Pattern.compile("[^.]++\\.[^.]++\\.[^.]++");

    /** With HMAC, everybody who can read the provider's keys could sign. */
    private static final List<String> ALGORITHMS =
            List.of("RS256", "RS384", "RS512", "PS256", "PS384", "PS512", "ES256", "ES384", "ES512", "EdDSA");

    private static final AlgorithmConstraints ASYMMETRIC =
            new AlgorithmConstraints(AlgorithmConstraints.ConstraintType.PERMIT, ALGORITHMS.toArray(String[]::new));

    private final List<String> audiences;
    private final Optional<String> issuer;
    private final int skewSeconds;
    private final String subjectClaim;
    private final String scopeClaim;
    private final SigningKeys keys;

    SignedTokenCheck(SecuritySettings settings, JaasEntry jaas) {
        audiences = settings.list(PREFIX + "expected.audience");
        issuer = settings.text(PREFIX + "expected.issuer");
        if (audiences.isEmpty()) {
            requireWaiver(settings, "audience");
        }
        if (issuer.isEmpty()) {
            requireWaiver(settings, "issuer");
        }
        long skew = settings.number(PREFIX + "clock.skew.seconds", 30);
        skewSeconds = (int) Math.max(0, Math.min(skew, Integer.MAX_VALUE));
        subjectClaim = settings.text(PREFIX + "sub.claim.name").orElse("sub");
        scopeClaim = settings.text(PREFIX + "scope.claim.name").orElse("scope");
        keys = SigningKeys.of(settings, jaas);
    }

    private static void requireWaiver(SecuritySettings settings, String claim) {
        var waiver = PREFIX + "allow.unverified." + claim;
        if (!settings.flag(waiver, false)) {
            throw new SettingsException("OAUTHBEARER needs " + PREFIX + "expected." + claim + ", or else the provider's"
                    + " tokens for other services pass too. To accept that, set " + waiver + "=true.");
        }
        LOG.warn("Tokens pass whatever their {} is, because of {}.", claim, settings.nameOf(waiver));
    }

    @Override
    public Verdict check(String token, long nowMs) {
        if (!SIGNED.matcher(token).matches()) {
            return Rejected.invalid("the token is no signed JWT");
        }
        try {
            var signature = new JsonWebSignature();
            signature.setCompactSerialization(token);
            if (!ALGORITHMS.contains(String.valueOf(signature.getAlgorithmHeaderValue()))) {
                return Rejected.invalid("the token is not signed with RSA, ECDSA or EdDSA");
            }
            var key = new VerificationJwkSelector().select(signature, keys.current());
            if (key == null) {
                keys.missed();
                return Rejected.invalid("the provider's JWKS does not have the key of the token");
            }
            var claims = JwtClaims.parse(signature.getUnverifiedPayload());
            // Given the text, jose4j would also unpack tokens that are nested in it.
            consumer(key, nowMs).processContext(new JwtContext(claims, List.of(signature)));
            return verdictOn(claims);
        } catch (InvalidJwtException e) {
            var errors = e.getErrorDetails().stream().map(SignedTokenCheck::explain);
            return Rejected.invalid(errors.distinct().collect(Collectors.joining("; ")));
        } catch (JoseException | MalformedClaimException | RuntimeException e) {
            return Rejected.invalid("the token is malformed");
        }
    }

    private JwtConsumer consumer(JsonWebKey key, long nowMs) {
        var builder = new JwtConsumerBuilder()
                .setJwsAlgorithmConstraints(ASYMMETRIC)
                .setVerificationKey(key.getKey())
                .setRequireExpirationTime()
                .setRequireIssuedAt()
                .setEvaluationTime(NumericDate.fromMilliseconds(nowMs))
                .setAllowedClockSkewInSeconds(skewSeconds);
        issuer.ifPresent(builder::setExpectedIssuer);
        if (audiences.isEmpty()) {
            builder.setSkipDefaultAudienceValidation();
        } else {
            builder.setExpectedAudience(audiences.toArray(String[]::new));
        }
        return builder.build();
    }

    private Verdict verdictOn(JwtClaims claims) throws MalformedClaimException {
        if (!(claims.getClaimValue(subjectClaim) instanceof String subject)
                || subject.trim().isEmpty()) {
            return Rejected.invalid("the token has no name in the claim " + subjectClaim);
        }
        if (!isWellFormed(claims.getClaimValue(scopeClaim))) {
            return Rejected.invalid("the claim " + scopeClaim + " of the token has an empty or repeated entry");
        }
        if (claims.getIssuedAt().getValue() < 0) {
            return Rejected.invalid("the claim iat of the token is negative");
        }
        return new Accepted(subject.trim(), claims.getExpirationTime().getValueInMillis());
    }

    /** No scope is required, but Kafka refuses an odd one. */
    private static boolean isWellFormed(Object scope) {
        if (scope instanceof Collection<?> entries) {
            var seen = new HashSet<String>();
            return entries.stream()
                    .allMatch(entry -> entry instanceof String text && !text.isBlank() && seen.add(text.trim()));
        }
        return !(scope instanceof String text && text.isBlank());
    }

    /** Some of jose4j's own messages contain the whole token. These do not, and follow a good signature. */
    private static String explain(ErrorCodeValidator.Error error) {
        return switch (error.getErrorCode()) {
            case ErrorCodes.EXPIRED -> "the token has expired";
            case ErrorCodes.NOT_YET_VALID -> "the token is not valid yet";
            case ErrorCodes.SIGNATURE_INVALID -> "the signature of the token is wrong";
            case ErrorCodes.EXPIRATION_MISSING,
                    ErrorCodes.ISSUED_AT_MISSING,
                    ErrorCodes.AUDIENCE_MISSING,
                    ErrorCodes.AUDIENCE_INVALID,
                    ErrorCodes.ISSUER_MISSING,
                    ErrorCodes.ISSUER_INVALID -> error.getErrorMessage();
            default -> "the token is malformed";
        };
    }

    @Override
    public void close() {
        keys.close();
    }
}
