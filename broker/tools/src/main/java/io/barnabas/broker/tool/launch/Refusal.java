package io.barnabas.broker.tool.launch;

/** Ends a command with exit code 1. Its message tells the user why. */
public final class Refusal extends RuntimeException {
    private static final long serialVersionUID = 1;

    public Refusal(String message) {
        super(message);
    }

    static Refusal unreadable(Object file) {
        return new Refusal("The configuration file " + file + " does not exist or cannot be read.");
    }
}
