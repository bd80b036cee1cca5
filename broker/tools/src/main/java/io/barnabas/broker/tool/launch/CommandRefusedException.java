package io.barnabas.broker.tool.launch;

/** Ends a command with exit code 1. Its message tells the user why. */
public final class CommandRefusedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public CommandRefusedException(String message) {
        super(message);
    }

    static CommandRefusedException unreadable(Object file) {
        return new CommandRefusedException("The configuration file " + file + " does not exist or cannot be read.");
    }
}
