package io.barnabas.broker.tool.mirror.copy;

import java.util.Collection;
import java.util.Locale;
import java.util.stream.Collectors;

import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;

/** Parts of sentences. */
public final class SyncPhrases {
    private static final int MOST_NAMES = 5;

    private SyncPhrases() {}

    public static String count(long number, String noun) {
        return String.format(Locale.ROOT, "%,d %s%s", number, noun, number == 1 ? "" : "s");
    }

    /** The first few of possibly thousands. */
    public static String some(Collection<?> names) {
        return names.stream().limit(MOST_NAMES).map(String::valueOf).collect(Collectors.joining(", "))
                + (names.size() > MOST_NAMES ? " and " + (names.size() - MOST_NAMES) + " more" : "");
    }

    public static String duration(long seconds) {
        if (seconds < 120) {
            return seconds + " s";
        }
        long minutes = seconds / 60;
        return minutes < 120 ? minutes + " min" : minutes / 60 + " h " + minutes % 60 + " min";
    }

    static String reason(short code, String message) {
        return message == null || message.isEmpty() ? ErrorCode.of(code).message() : message;
    }

    static ApiException refusal(String sentence) {
        return new ApiException(ErrorCode.INVALID_REQUEST, sentence);
    }
}
