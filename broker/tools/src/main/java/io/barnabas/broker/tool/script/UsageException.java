package io.barnabas.broker.tool.script;

/** Thrown when a script is called with wrong options. The script prints the message and then its options. */
final class UsageException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    UsageException(String message) {
        super(message, null, false, false);
    }
}
