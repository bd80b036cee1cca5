package io.barnabas.broker.client.security;

import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import javax.net.ssl.SSLException;

import io.barnabas.broker.client.security.RefusalException.Kind;

/** Explains why a TLS handshake has failed on the side that connects. The JDK and BoringSSL name alerts only in text. */
public final class ClientTlsFailures {
    private static final int MAX_CAUSES = 16;
    private static final Pattern WRONG_HOST = Pattern.compile("no subject alternative|no name matching");
    /** BoringSSL reports some certificates that it does not trust as an internal error. */
    private static final Pattern ABOUT_OUR_CERTIFICATE =
            Pattern.compile("alert.*(certificate|unknown_ca|access_denied|decrypt_error|internal_error)");

    private static final Pattern NOTHING_IN_COMMON = Pattern.compile(
            "protocol_version|handshake_failure|insufficient_security|no appropriate protocol|unsupported_protocol");
    private static final Pattern NOT_TLS =
            Pattern.compile("unrecognized ssl message|not an ssl/tls record|wrong_version_number");

    private ClientTlsFailures() {}

    /** The refusal behind a failure; empty if the connection broke for another reason, which may pass. */
    public static Optional<RefusalException> refusalIn(Throwable failure, String host) {
        var expired = cause(failure, CertificateExpiredException.class);
        if (expired.isPresent()) {
            return theirs("has expired", expired.orElseThrow().getMessage());
        }
        var early = cause(failure, CertificateNotYetValidException.class);
        if (early.isPresent()) {
            return theirs("is not valid yet", early.orElseThrow().getMessage());
        }
        if (cause(failure, CertPathBuilderException.class).isPresent()) {
            return theirs("is not trusted", null);
        }
        var invalid = cause(failure, CertPathValidatorException.class);
        if (invalid.isPresent()) {
            return theirs("is not trusted", invalid.orElseThrow().getMessage());
        }
        var unfit = cause(failure, CertificateException.class);
        if (unfit.isPresent()) {
            return says(WRONG_HOST, unfit.orElseThrow())
                    ? theirs("is not made out to the host " + host, null)
                    : theirs("is not trusted", unfit.orElseThrow().getMessage());
        }
        return cause(failure, SSLException.class).flatMap(ClientTlsFailures::ofProtocol);
    }

    private static Optional<RefusalException> ofProtocol(Throwable failure) {
        var detail = failure.getMessage();
        if (says(ABOUT_OUR_CERTIFICATE, failure)) {
            return Optional.of(new RefusalException(
                    Kind.OUR_CERTIFICATE, "it requires a certificate that it trusts and that has not expired", detail));
        }
        if (says(NOTHING_IN_COMMON, failure)) {
            // Under TLS 1.2 some servers also answer like this if they get no certificate.
            return Optional.of(new RefusalException(
                    Kind.TLS_SETTINGS,
                    "it accepts none of the offered TLS versions or cipher suites, or requires a certificate",
                    detail));
        }
        return says(NOT_TLS, failure)
                ? Optional.of(new RefusalException(Kind.PROTOCOL, "it does not answer with TLS"))
                : Optional.empty();
    }

    private static Optional<RefusalException> theirs(String fault, String detail) {
        return Optional.of(new RefusalException(Kind.THEIR_CERTIFICATE, "its certificate " + fault, detail));
    }

    private static boolean says(Pattern words, Throwable failure) {
        return words.matcher(String.valueOf(failure.getMessage()).toLowerCase(Locale.ROOT))
                .find();
    }

    private static Optional<Throwable> cause(Throwable failure, Class<? extends Throwable> type) {
        return Stream.iterate(failure, cause -> cause != null, Throwable::getCause)
                .limit(MAX_CAUSES)
                .filter(type::isInstance)
                .findFirst();
    }
}
