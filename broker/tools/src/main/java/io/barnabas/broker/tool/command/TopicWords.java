package io.barnabas.broker.tool.command;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.barnabas.broker.tool.mirror.TopicChoice;

/** The topics on a command line. A word that could be a name is one, dots included. Any other is a pattern as in {@code --topics}. */
record TopicWords(List<String> words) {
    private static final Pattern NAME = Pattern.compile("[a-zA-Z0-9._\\s-]*");

    boolean hasPattern() {
        return !words.stream().allMatch(NAME.asMatchPredicate());
    }

    /** Replaces each pattern by the known names that it matches. Throws IllegalArgumentException with a sentence. */
    List<String> among(Supplier<Stream<String>> known, boolean mayMatchNothing) {
        if (!hasPattern()) {
            return words;
        }
        var all = known.get().sorted().toList();
        var names = new LinkedHashSet<String>();
        for (var word : words) {
            var found = NAME.matcher(word).matches()
                    ? List.of(word)
                    : all.stream().filter(pattern(word)::matches).toList();
            if (found.isEmpty() && !mayMatchNothing) {
                throw new IllegalArgumentException(
                        "No topic matches the regular expression " + word + ". A prefix is written like 'logs-.*'.");
            }
            names.addAll(found);
        }
        return List.copyOf(names);
    }

    private static TopicChoice pattern(String word) {
        try {
            return TopicChoice.of(word);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    word + " is neither a topic nor a regular expression, such as 'logs-.*'.", e);
        }
    }
}
