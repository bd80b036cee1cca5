package io.barnabas.broker.tool.command;

import java.io.IOException;
import java.util.Locale;
import java.util.function.BooleanSupplier;

import io.barnabas.broker.tool.terminal.Streams;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;

/** Asks the person at a terminal whether the applications have stopped. It never blocks, so that Ctrl-C works. */
final class StopQuestion implements BooleanSupplier {
    private static final int MOST_CHARS = 100;

    private final Streams streams;
    private final StringBuilder line = new StringBuilder();
    private boolean hasAsked;

    StopQuestion(Streams streams) {
        this.streams = streams;
    }

    /** Throws ApiException if the answer is no. */
    @Override
    public boolean getAsBoolean() {
        try {
            var typed = streams.in().readNBytes(streams.in().available());
            if (!hasAsked) {
                // What was typed during the long comparison is no answer.
                hasAsked = true;
                ask();
                return false;
            }
            for (byte next : typed) {
                if (next == '\n' && isYes()) {
                    return true;
                } else if (next != '\n' && line.length() < MOST_CHARS) {
                    line.append((char) next);
                }
            }
            return false;
        } catch (IOException e) {
            throw new ApiException(ErrorCode.POLICY_VIOLATION, "The answer cannot be read: " + e.getMessage() + ".");
        }
    }

    private boolean isYes() {
        var answer = line.toString().strip().toLowerCase(Locale.ROOT);
        line.setLength(0);
        return switch (answer) {
            case "yes", "y" -> true;
            case "no", "n" -> throw new ApiException(ErrorCode.POLICY_VIOLATION, "You have cancelled the cut-over.");
            default -> {
                ask();
                yield false;
            }
        };
    }

    private void ask() {
        streams.err().println("Type yes when all producers and consumers have stopped, or no to cancel.");
        streams.err().flush();
    }
}
