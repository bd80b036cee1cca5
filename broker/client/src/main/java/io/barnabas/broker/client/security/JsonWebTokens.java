package io.barnabas.broker.client.security;

import java.io.IOException;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;

import com.fasterxml.jackson.jr.ob.JSON;
import io.barnabas.broker.text.Json;

import static java.nio.charset.StandardCharsets.UTF_8;

/** The little that a client must know of JSON Web Tokens. It verifies none: the broker does that. */
final class JsonWebTokens {
    private JsonWebTokens() {}

    /** The part of a token that a signature covers. */
    static String content(Map<String, ?> header, Map<String, ?> claims) {
        return part(header) + "." + part(claims);
    }

    private static String part(Map<String, ?> members) {
        var json = new StringBuilder();
        Json.write(members, json);
        return encode(json.toString().getBytes(UTF_8));
    }

    static String encode(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    /** Empty if the token is no JWT or does not expire. */
    static Optional<Long> expiresAtMs(String token) {
        var parts = token.split("\\.", -1);
        try {
            var claims = parts.length == 3 ? new String(Base64.getUrlDecoder().decode(parts[1]), UTF_8) : "";
            return millis(object(claims).orElse(Map.of()).get("exp"));
        } catch (IllegalArgumentException notBase64) {
            return Optional.empty();
        }
    }

    /** Converts a member that counts seconds. */
    static Optional<Long> millis(Object seconds) {
        return seconds instanceof Number number ? Optional.of((long) (number.doubleValue() * 1000)) : Optional.empty();
    }

    /** Empty if the text is no JSON object. The parser's errors are dropped, because they quote the text. */
    static Optional<Map<String, Object>> object(String json) {
        try {
            return Optional.ofNullable(JSON.std.mapFrom(json));
        } catch (IOException e) {
            return Optional.empty();
        }
    }
}
