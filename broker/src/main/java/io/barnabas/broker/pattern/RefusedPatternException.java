package io.barnabas.broker.pattern;

/** A regular expression is invalid or exceeds a limit. The message continues "It cannot be used: ". */
public final class RefusedPatternException extends Exception {
    private static final long serialVersionUID = 1L;

    RefusedPatternException(String reason) {
        super(reason, null, false, false);
    }
}
