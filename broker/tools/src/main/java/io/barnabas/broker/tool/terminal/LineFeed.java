package io.barnabas.broker.tool.terminal;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.function.BooleanSupplier;

import io.barnabas.broker.client.producer.TopicWriter;
import io.barnabas.protocol.ApiException;

/** Feeds lines to a writer, and keeps the writer working while no input arrives. */
public final class LineFeed {
    private static final int BUSY_WAIT_MS = 5;
    private static final int IDLE_WAIT_MS = 100;

    /** Changes a line, or leaves it out. It throws IllegalArgumentException with a sentence if the line is invalid. */
    public interface LineFilter {
        Optional<RecordLines.Line> apply(RecordLines.Line line);
    }

    private LineFeed() {}

    /** Passes all lines through a filter, and writes none. */
    public static void check(RecordLines lines, LineFilter filter) throws IOException {
        try (lines) {
            while (true) {
                if (lines.await(IDLE_WAIT_MS)) {
                    var line = lines.next();
                    if (line == null) {
                        return;
                    }
                    filter.apply(line);
                }
            }
        }
    }

    /**
     * Copies lines until the input ends or the user presses Ctrl-C. The lines that were read are written in any case,
     * also those before an invalid one.
     *
     * @param goesOn runs before each line, and returns false to end
     * @throws IllegalArgumentException with a sentence if a line is invalid
     */
    public static void copy(RecordLines lines, TopicWriter writer, BooleanSupplier goesOn) throws IOException {
        copy(lines, Optional::of, writer, goesOn);
    }

    /** The same, through a filter. */
    public static void copy(RecordLines lines, LineFilter filter, TopicWriter writer, BooleanSupplier goesOn)
            throws IOException {
        try (var interruption = new Interruption()) {
            try (lines) {
                while (goesOn.getAsBoolean() && await(lines, writer, interruption)) {
                    var line = lines.next();
                    if (line == null) {
                        return;
                    }
                    filter.apply(line)
                            .ifPresent(kept -> writer.add(
                                    kept.number(), kept.key(), kept.value(), kept.headers(), kept.placement()));
                }
            } finally {
                writer.flush();
            }
        }
    }

    private static boolean await(RecordLines lines, TopicWriter writer, Interruption interruption) throws IOException {
        while (!interruption.requested()) {
            if (lines.await(writer.isBusy() ? 0 : IDLE_WAIT_MS)) {
                return true;
            }
            if (writer.isBusy()) {
                writer.work(BUSY_WAIT_MS);
            }
        }
        return false;
    }

    /** Names lost lines by their numbers: "Lines 3-5, 8 failed. The partition has no leader." */
    public static String describeLoss(List<Long> numbers, ApiException cause) {
        var runs = new StringJoiner(", ", numbers.size() == 1 ? "Line " : "Lines ", " failed. ");
        int first = 0;
        for (int next = 1; next <= numbers.size(); next++) {
            if (next == numbers.size() || numbers.get(next) != numbers.get(next - 1) + 1) {
                runs.add(numbers.get(first) + (next - 1 > first ? "-" + numbers.get(next - 1) : ""));
                first = next;
            }
        }
        return runs + cause.getMessage();
    }
}
