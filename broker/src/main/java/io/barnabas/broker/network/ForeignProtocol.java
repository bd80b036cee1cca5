package io.barnabas.broker.network;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.Set;

import io.barnabas.broker.config.SecurityProtocol;

/** Recognises clients that speak another protocol, by the four bytes where a Kafka request has its size. */
final class ForeignProtocol {
    private static final Set<String> HTTP_STARTS =
            Set.of("GET ", "POST", "PUT ", "HEAD", "DELE", "OPTI", "PATC", "CONN", "TRAC", "PRI ");
    private static final int TLS_HANDSHAKE = 0x16;
    private static final int TLS_MAJOR = 0x03;

    private ForeignProtocol() {}

    /** Returns a sentence for the log; empty if the protocol is unknown. */
    static Optional<String> explain(int firstBytes) {
        if (firstBytes >>> 24 == TLS_HANDSHAKE && (firstBytes >>> 16 & 0xff) == TLS_MAJOR) {
            return Optional.of(
                    "it began a TLS handshake, but this listener is PLAINTEXT. Set security.protocol=PLAINTEXT in "
                            + "the client, or SASL_PLAINTEXT if the listener has SASL");
        }
        return explainHttp(firstBytes);
    }

    static boolean beginsTls(byte first) {
        return first == TLS_HANDSHAKE;
    }

    /** Returns a sentence for the log about a client that does not begin with the TLS that its listener needs. */
    static String explainWithoutTls(int firstBytes, SecurityProtocol ofListener) {
        return explainHttp(firstBytes)
                .orElse("it did not begin a TLS handshake, but this listener is " + ofListener
                        + ". Set security.protocol=" + ofListener + " in the client");
    }

    private static Optional<String> explainHttp(int firstBytes) {
        byte[] bytes = ByteBuffer.allocate(Integer.BYTES).putInt(firstBytes).array();
        if (HTTP_STARTS.contains(new String(bytes, StandardCharsets.US_ASCII))) {
            return Optional.of(
                    "it sent an HTTP request, but this port speaks the Kafka protocol. Metrics and health are on "
                            + "admin.listeners");
        }
        return Optional.empty();
    }
}
