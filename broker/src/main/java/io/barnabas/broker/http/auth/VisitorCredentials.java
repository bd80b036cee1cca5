package io.barnabas.broker.http.auth;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.Base64;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

import io.barnabas.broker.client.security.ClientSecurity;
import io.barnabas.broker.text.TerminalEscapes;
import org.jose4j.base64url.Base64Url;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.jwt.consumer.InvalidJwtException;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * What a visitor has typed to log in.
 *
 * @param user null if the secret is an OAuth token
 */
record VisitorCredentials(String user, String secret) {
    private static final int MAX_HEADER_CHARS = 32 << 10;

    /** Reads an Authorization header. Empty if there is none, or if it is neither Basic nor Bearer. */
    static Optional<VisitorCredentials> of(String header) {
        var words = header == null || header.length() > MAX_HEADER_CHARS
                ? new String[0]
                : header.trim().split(" +", 2);
        if (words.length < 2) {
            return Optional.empty();
        }
        return switch (words[0].toLowerCase(Locale.ROOT)) {
            case "bearer" -> Optional.of(new VisitorCredentials(null, words[1]));
            case "basic" -> basic(words[1]);
            default -> Optional.empty();
        };
    }

    private static Optional<VisitorCredentials> basic(String encoded) {
        // A stream decodes in plain Java; see ScramMessages for why that matters before a login.
        try (var decoded = Base64.getDecoder().wrap(new ByteArrayInputStream(encoded.getBytes(UTF_8)))) {
            var parts = new String(decoded.readAllBytes(), UTF_8).split(":", 2);
            // With NUL, a name could add parts to the message of PLAIN.
            return parts.length == 2 && Stream.of(parts).noneMatch(part -> part.isEmpty() || part.contains("\0"))
                    ? Optional.of(new VisitorCredentials(parts[0], parts[1]))
                    : Optional.empty();
        } catch (IOException notBase64) {
            return Optional.empty();
        }
    }

    /**
     * Whose share of the sessions these credentials use, once a broker has accepted them. Tokens without a subject have
     * one share together.
     */
    String holder() {
        if (user != null) {
            return user;
        }
        var parts = secret.split("\\.", 3);
        try {
            var claims = JwtClaims.parse(Base64Url.decodeToUtf8String(parts.length == 3 ? parts[1] : ""));
            return Objects.toString(claims.getClaimValue("sub"), "");
        } catch (InvalidJwtException e) {
            return "";
        }
    }

    /** What to say if they are wrong. */
    String refusal() {
        return user == null ? "The token is not accepted." : "The user or the password is wrong.";
    }

    boolean suit(String mechanism) {
        return mechanism.equals(PageListener.BY_TOKEN) == (user == null);
    }

    ClientSecurity over(ClientSecurity transport, String mechanism) {
        return user == null ? transport.withBearerToken(secret) : transport.withPassword(mechanism, user, secret);
    }

    @Override
    public String toString() {
        return user == null
                ? "an OAuth token"
                : "the user " + TerminalEscapes.name(user.substring(0, Math.min(200, user.length())));
    }
}
