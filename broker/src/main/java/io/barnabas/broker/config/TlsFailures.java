package io.barnabas.broker.config;

import java.security.cert.CertPathBuilderException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;

import io.barnabas.broker.text.Escapes;

/** Says why a certificate or a handshake was refused. */
public final class TlsFailures {
    private static final int MAX_CHARS = 300;

    private TlsFailures() {}

    /** A clause on one line, without a full stop. The failure may quote what the other side has sent. */
    public static String explain(Throwable failure) {
        var root = failure;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        var message = root.getMessage() == null ? root.getClass().getSimpleName() : root.getMessage();
        var words = Escapes.name(message.substring(0, Math.min(message.length(), MAX_CHARS)));
        if (root instanceof CertificateExpiredException) {
            return "the certificate has expired, " + words;
        }
        if (root instanceof CertificateNotYetValidException) {
            return "the certificate is not valid yet, " + words;
        }
        return root instanceof CertPathBuilderException
                ? "the truststore has no authority that issued the certificate"
                : words.replaceFirst("^error:\\w+:SSL routines:OPENSSL_internal:", "");
    }
}
