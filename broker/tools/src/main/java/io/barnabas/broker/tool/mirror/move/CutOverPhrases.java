package io.barnabas.broker.tool.mirror.move;

import java.util.Collection;

import io.barnabas.broker.tool.mirror.copy.SyncPhrases;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;

/** Parts of sentences. */
final class CutOverPhrases {

    private CutOverPhrases() {}

    static String count(long number, String noun) {
        return number + " " + noun + (number == 1 ? "" : "s");
    }

    /** Such as "2 topics (a, b)". */
    static String topics(Collection<String> names) {
        return count(names.size(), "topic") + " (" + SyncPhrases.some(names) + ")";
    }

    /** The answer is no, and waiting would not change it. */
    static ApiException refusal(String sentences) {
        return new ApiException(ErrorCode.POLICY_VIOLATION, sentences);
    }
}
