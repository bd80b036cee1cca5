package io.barnabas.broker.registry.state;

import java.util.Set;
import java.util.stream.IntStream;

/**
 * A hash of the set of words in a schema's text. Layout, order, comments and repeated namespaces do not change it. So it
 * finds the few stored texts that may be another printer's form of a schema, and only those have to be parsed.
 */
public final class VocabularyHash {
    /** Printers add or omit these. */
    private static final Set<String> OPTIONAL_WORDS =
            Set.of("type", "namespace", "order", "ascending", "aliases", "syntax", "proto2", "0");

    private VocabularyHash() {}

    public static long of(String text) {
        var words = IntStream.builder();
        char openQuote = 0;
        int next = 0;
        while (next < text.length()) {
            int start = next++;
            char first = text.charAt(start);
            if (isOfWord(first)) {
                while (next < text.length() && isOfWord(text.charAt(next))) {
                    next++;
                }
                var word = text.substring(start, next);
                if (!OPTIONAL_WORDS.contains(word)) {
                    words.add(word.hashCode());
                }
            } else if (first == '\\') {
                next += text.startsWith("u", next) ? 5 : 1;
            } else if (openQuote != 0) {
                openQuote = first == openQuote ? 0 : openQuote;
            } else if (first == '"' || first == '\'') {
                openQuote = first;
            } else if (text.startsWith("//", start)) {
                next = after("\n", text, next);
            } else if (text.startsWith("/*", start)) {
                next = after("*/", text, next + 1);
            }
        }
        return words.build()
                .sorted()
                .distinct()
                .asLongStream()
                .reduce(1, (hash, word) -> hash * 0x9E3779B97F4A7C15L + word);
    }

    private static boolean isOfWord(char c) {
        return c < 128 && (c == '_' || Character.isLetterOrDigit(c));
    }

    private static int after(String end, String text, int from) {
        int found = text.indexOf(end, from);
        return found < 0 ? text.length() : found + end.length();
    }
}
