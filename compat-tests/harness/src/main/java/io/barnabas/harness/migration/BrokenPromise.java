package io.barnabas.harness.migration;

import java.util.List;

/**
 * A harm that clients have seen.
 *
 * @param risks the values of {@code --accept} that can excuse it
 * @param names the command must have named one of these with the risk
 */
record BrokenPromise(String sentence, List<String> risks, List<String> names) {
    static BrokenPromise inexcusable(String sentence) {
        return new BrokenPromise(sentence, List.of(), List.of());
    }
}
