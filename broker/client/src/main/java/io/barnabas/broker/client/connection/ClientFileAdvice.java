package io.barnabas.broker.client.connection;

import java.nio.ByteBuffer;

import io.barnabas.broker.client.security.RefusalException;

/** Tells users what to change in their client file when a client and a broker do not accept each other. */
public final class ClientFileAdvice {
    static final String PERHAPS_TLS = "; if this port uses TLS, set security.protocol to SSL or SASL_SSL";
    static final String PERHAPS_SASL =
            "; if this port requires a login, set security.protocol to SASL_SSL or SASL_PLAINTEXT";

    /** The type of a TLS record with an alert, and the first byte of every version of TLS. */
    private static final short TLS_ALERT = 0x1503;

    private ClientFileAdvice() {}

    /** Whether the bytes that were read into a buffer begin as Kafka's answer to plaintext on a port with TLS does. */
    static boolean isTlsAlert(ByteBuffer read) {
        return read.position() >= Short.BYTES && read.getShort(0) == TLS_ALERT;
    }

    /** A sentence that says what to change. */
    public static String after(RefusalException.Kind refusal) {
        return switch (refusal) {
            case PROTOCOL -> "Set security.protocol in the client file to the protocol of this port.";
            case TLS_SETTINGS -> "Check ssl.enabled.protocols, ssl.cipher.suites and the keystore in the client file.";
            case THEIR_CERTIFICATE ->
                "The broker needs a valid certificate for this host, from an authority in the client's truststore"
                        + " (ssl.truststore.location).";
            case OUR_CERTIFICATE -> "Check the client's keystore (ssl.keystore.location).";
            case MECHANISM -> "Set sasl.mechanism in the client file to one that it offers.";
            case LOGIN -> "Check the credentials (sasl.jaas.config).";
        };
    }
}
