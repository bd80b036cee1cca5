package io.barnabas.broker.tool.balance;

import java.util.Locale;
import java.util.OptionalLong;
import java.util.regex.Pattern;

import io.barnabas.protocol.move.MoveTask;

/**
 * What the user has said about moves.
 *
 * @param yes false to show the plan only
 * @param rate the bytes per second that each broker may send, and receive, for the moves
 */
public record MoveOptions(boolean yes, boolean json, OptionalLong rate) {
    private static final Pattern RATE = Pattern.compile("([0-9]{1,13}(?:\\.[0-9]{1,3})?) ?(?:([KMG])I?)?B?(?:/S)?");

    /**
     * Reads the value of {@code --rate}: bytes, or a number with K, M or G, which are powers of 1024.
     *
     * @throws IllegalArgumentException with a sentence for the user
     */
    public static OptionalLong rate(String text) {
        var parts = RATE.matcher(text.strip().toUpperCase(Locale.ROOT));
        if (parts.matches()) {
            int power = parts.group(2) == null ? 0 : "KMG".indexOf(parts.group(2)) + 1;
            double bytes = Double.parseDouble(parts.group(1)) * (1L << (10 * power));
            if (bytes >= MoveTask.LOWEST_RATE && bytes <= MoveTask.HIGHEST_RATE) {
                return OptionalLong.of((long) bytes);
            }
        }
        throw new IllegalArgumentException(
                "--rate needs bytes per second from 1K to 1024G, such as 500K or 20M, not \"" + text + "\".");
    }
}
