package io.barnabas.broker.config;

import java.security.cert.CertPathBuilderException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.Locale;
import java.util.regex.Pattern;

import io.barnabas.broker.text.TerminalEscapes;

/** Says why a certificate or a handshake was refused. */
public final class ServerTlsFailures {
    private static final int MAX_CHARS = 300;
    private static final Pattern OF_BORING_SSL =
            Pattern.compile("error:\\w+:SSL routines:OPENSSL_internal:(\\w+_ALERT_)?(\\w+)");

    private ServerTlsFailures() {}

    /** A clause on one line, without a full stop. The failure may quote what the other side has sent. */
    public static String explain(Throwable failure) {
        var root = failure;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        var message = root.getMessage() == null ? root.getClass().getSimpleName() : root.getMessage();
        var words = TerminalEscapes.name(message.substring(0, Math.min(message.length(), MAX_CHARS)));
        if (root instanceof CertificateExpiredException) {
            return "the certificate has expired, " + words;
        }
        if (root instanceof CertificateNotYetValidException) {
            return "the certificate is not valid yet, " + words;
        }
        if (root instanceof CertPathBuilderException) {
            return "the truststore has no authority that issued the certificate";
        }
        var code = OF_BORING_SSL.matcher(words);
        if (!code.matches()) {
            return words;
        }
        var name = code.group(2).toLowerCase(Locale.ROOT);
        return code.group(1) == null ? name.replace('_', ' ') : "Received fatal alert: " + name;
    }
}
