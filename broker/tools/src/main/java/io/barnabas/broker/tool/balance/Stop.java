package io.barnabas.broker.tool.balance;

/** Ends a command before its moves are done. The message is for the user. */
final class Stop extends RuntimeException {
    private static final long serialVersionUID = 1;

    enum Why {
        /** By Ctrl-C. The moves go on under their throttle. */
        INTERRUPTED,
        /** By --cancel or by another tool. The moves are taken back. */
        CANCELLED,
        /** Another command has taken over, so this one must change nothing more. */
        REPLACED
    }

    private final Why why;

    Stop(Why why, String message) {
        super(message, null, false, false);
        this.why = why;
    }

    Why why() {
        return why;
    }
}
