package io.barnabas.broker.tier;

import java.util.List;
import java.util.Optional;

import io.barnabas.broker.text.Table;
import io.barnabas.broker.tier.StoreProblems.StoreProblem;

/** Puts the problems of a broker's store into one line. */
public final class StoreTrouble {
    private static final int MAX_REASON_LENGTH = 500;

    private StoreTrouble() {}

    /**
     * Names the first problem, and counts the others. Empty if there is none.
     *
     * @param showsDetails false if the reader may not know topics, the bucket, or what the store answers
     */
    public static Optional<String> of(List<StoreProblem> problems, boolean showsDetails) {
        if (problems.isEmpty()) {
            return Optional.empty();
        }
        var first = problems.get(0);
        int more = problems.size() - 1;
        var text = showsDetails
                ? oneLine(first.sentence())
                : "Tiered storage fails (" + first.work().label() + "); see the broker's log";
        var rest = more == 1 ? " There is 1 more problem." : " There are " + more + " more problems.";
        return Optional.of(text + (text.endsWith(".") ? "" : ".") + (more == 0 ? "" : rest));
    }

    /** A store may answer with a whole page. */
    private static String oneLine(String sentence) {
        var line = Table.visible(sentence.strip().replaceAll("\\s+", " "));
        return line.length() <= MAX_REASON_LENGTH ? line : line.substring(0, MAX_REASON_LENGTH) + "...";
    }
}
