package io.barnabas.broker.tool.mirror.move;

import java.util.Collection;
import java.util.stream.Collectors;

import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;

/** Parts of sentences. */
final class CutOverPhrases {
    private static final int MOST_NAMES = 5;

    private CutOverPhrases() {}

    /** The first few, and how many more there are. */
    static String some(Collection<?> names) {
        var first = names.stream().limit(MOST_NAMES).map(String::valueOf).collect(Collectors.joining(", "));
        return names.size() > MOST_NAMES ? first + " and " + (names.size() - MOST_NAMES) + " more" : first;
    }

    static String count(long number, String noun) {
        return number + " " + noun + (number == 1 ? "" : "s");
    }

    /** Such as "2 topics (a, b)". */
    static String topics(Collection<String> names) {
        return count(names.size(), "topic") + " (" + some(names) + ")";
    }

    /** The answer is no, and waiting would not change it. */
    static ApiException refusal(String sentences) {
        return new ApiException(ErrorCode.POLICY_VIOLATION, sentences);
    }
}
