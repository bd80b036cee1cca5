package io.barnabas.broker.client.security;

import static java.nio.charset.StandardCharsets.UTF_8;

/** Logs in with PLAIN (RFC 4616), which sends the password as it is. */
final class PlainClient implements ClientMechanism {
    private final byte[] message;

    PlainClient(String user, String password) {
        message = ("\0" + user + "\0" + password).getBytes(UTF_8);
    }

    @Override
    public String name() {
        return "PLAIN";
    }

    @Override
    public Dialog begin(String host) {
        return new Dialog() {
            private boolean wasSent;

            @Override
            public byte[] respond(byte[] challenge) {
                var next = wasSent ? null : message.clone();
                wasSent = true;
                return next;
            }
        };
    }
}
