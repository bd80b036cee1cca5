package io.barnabas.harness.migration;

import java.util.List;
import java.util.function.Predicate;

/**
 * A harm that clients have seen.
 *
 * @param risks the values of {@code --accept} that can excuse it
 * @param isNamedIn whether a sentence of a command is about this harm
 */
record BrokenPromise(String sentence, List<String> risks, Predicate<String> isNamedIn) {
    /** For a harm to one topic or group. */
    BrokenPromise(String sentence, List<String> risks, String name) {
        this(sentence, risks, said -> said.contains(name));
    }

    static BrokenPromise inexcusable(String sentence) {
        return new BrokenPromise(sentence, List.of(), said -> false);
    }
}
