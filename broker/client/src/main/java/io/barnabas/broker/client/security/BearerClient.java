package io.barnabas.broker.client.security;

import java.io.IOException;
import java.util.regex.Pattern;

import static java.nio.charset.StandardCharsets.UTF_8;

/** Logs in with OAUTHBEARER (RFC 7628) and a token that the user has got elsewhere. */
final class BearerClient implements ClientMechanism {
    private static final Pattern TOKEN = Pattern.compile("[A-Za-z0-9\\-._~+/]+=*");
    private static final String SEPARATOR = "\1";

    private final String token;

    BearerClient(String token) {
        this.token = token;
    }

    @Override
    public String name() {
        return "OAUTHBEARER";
    }

    @Override
    public Dialog begin(String host) throws IOException {
        if (!TOKEN.matcher(token).matches()) {
            throw new IOException("The token has characters that no bearer token has.");
        }
        return new Dialog() {
            private boolean wasSent;

            @Override
            public byte[] respond(byte[] challenge) {
                if (wasSent) {
                    // A challenge is a refusal. The broker sends its error code when the client has confirmed it.
                    return challenge.length == 0 ? null : SEPARATOR.getBytes(UTF_8);
                }
                wasSent = true;
                return String.join(SEPARATOR, "n,,", "auth=Bearer " + token, "", "")
                        .getBytes(UTF_8);
            }
        };
    }
}
