package io.barnabas.broker.client.security;

import java.io.IOException;

import io.barnabas.broker.text.TerminalEscapes;
import io.barnabas.protocol.ErrorCode;

/**
 * One side of a connection does not accept the other, and will not until somebody changes a setting, a password or a
 * certificate. The message is a part of a sentence in which "it" is the other side.
 */
public final class RefusalException extends IOException {
    private static final long serialVersionUID = 1;
    private static final int MAX_QUOTED_CHARS = 500;

    /** What must change. */
    public enum Kind {
        /** One side uses TLS or SASL, and the other does not. */
        PROTOCOL(ErrorCode.INVALID_CONFIG),
        /** The versions of TLS, or the cipher suites. */
        TLS_SETTINGS(ErrorCode.INVALID_CONFIG),
        THEIR_CERTIFICATE(ErrorCode.INVALID_CONFIG),
        OUR_CERTIFICATE(ErrorCode.INVALID_CONFIG),
        MECHANISM(ErrorCode.UNSUPPORTED_SASL_MECHANISM),
        LOGIN(ErrorCode.SASL_AUTHENTICATION_FAILED);

        private final ErrorCode error;

        Kind(ErrorCode error) {
            this.error = error;
        }

        /** The nearest of Kafka's errors, which has none for TLS. No client repeats a request after it. */
        public ErrorCode error() {
            return error;
        }
    }

    private final Kind kind;

    public RefusalException(Kind kind, String why) {
        super(why);
        this.kind = kind;
    }

    /** @param detail text of the other side, or of a library; may be null */
    public RefusalException(Kind kind, String why, String detail) {
        this(kind, detail == null || detail.isBlank() ? why : why + " (" + quoted(detail.strip()) + ")");
    }

    private static String quoted(String text) {
        int end = Math.min(MAX_QUOTED_CHARS, text.length() - (text.endsWith(".") ? 1 : 0));
        return TerminalEscapes.name(text.substring(0, end));
    }

    public Kind kind() {
        return kind;
    }
}
