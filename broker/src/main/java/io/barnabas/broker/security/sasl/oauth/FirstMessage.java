package io.barnabas.broker.security.sasl.oauth;

import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * What a client sends to log in (RFC 7628). Extensions must be well-formed, and mean nothing to the broker.
 *
 * @param authorizationId as whom the client wants to act; empty for itself
 */
record FirstMessage(String authorizationId, String token) {
    /** HTTP servers take far smaller headers, so no provider issues tokens of this size. */
    static final int MAX_BYTES = 128 * 1024;

    // Possessive, and without repeated groups: a match takes linear time and no stack.
    private static final Pattern FRAME = Pattern.compile("n,(?:a=([\\x01-\\x7F&&[^,]]++))?,\\x01((?s:.*))\\x01\\x01");
    private static final Pattern PAIR = Pattern.compile("([A-Za-z]++)=([ -~\\t\\r\\n]++)");
    private static final Pattern BEARER = Pattern.compile("(?i:bearer) ++([-_~+/.a-zA-Z0-9]++=*+)");

    /** Empty if the bytes are no such message. */
    static Optional<FirstMessage> parse(byte[] bytes) {
        if (bytes.length > MAX_BYTES) {
            return Optional.empty();
        }
        var frame = FRAME.matcher(new String(bytes, StandardCharsets.ISO_8859_1));
        if (!frame.matches()) {
            return Optional.empty();
        }
        var auth = "";
        for (var text : frame.group(2).split("\u0001", -1)) {
            var pair = PAIR.matcher(text);
            if (!pair.matches()) {
                return Optional.empty();
            }
            if (pair.group(1).equals("auth")) {
                auth = pair.group(2);
            }
        }
        var bearer = BEARER.matcher(auth);
        var authorizationId = frame.group(1) == null ? "" : frame.group(1);
        return bearer.matches() ? Optional.of(new FirstMessage(authorizationId, bearer.group(1))) : Optional.empty();
    }

    @Override
    public String toString() {
        return "a bearer token";
    }
}
