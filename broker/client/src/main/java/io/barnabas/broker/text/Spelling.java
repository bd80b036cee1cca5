package io.barnabas.broker.text;

import java.util.Collection;
import java.util.Optional;

/** Finds the name that a mistyped one most likely meant. */
public final class Spelling {
    private static final int FEW_ERRORS = 2;
    /** Longer names may have one more error for so many letters. */
    private static final int LETTERS_PER_ERROR = 5;

    private Spelling() {}

    /**
     * Returns " Did you mean X?" for the name that one of the two begins with the other, or that is a few typing errors
     * away; empty if there is none.
     */
    public static String suggestion(String word, Collection<String> names) {
        return names.stream()
                .filter(name -> isBeginning(word, name) || isBeginning(name, word))
                .findFirst()
                .or(() -> nearest(word, names))
                .map(name -> " Did you mean " + name + "?")
                .orElse("");
    }

    private static boolean isBeginning(String beginning, String word) {
        return beginning.length() > 2 && word.startsWith(beginning);
    }

    /** The name that is a few typing errors away. */
    public static Optional<String> nearest(String word, Collection<String> names) {
        String found = null;
        int fewest = Math.max(FEW_ERRORS, word.length() / LETTERS_PER_ERROR) + 1;
        for (var name : names) {
            if (Math.abs(name.length() - word.length()) < fewest) {
                int errors = errors(word, name);
                if (errors < fewest && errors * 2 < name.length()) {
                    fewest = errors;
                    found = name;
                }
            }
        }
        return Optional.ofNullable(found);
    }

    /** How many letters are missing, too many, wrong, or exchanged with the next one. */
    private static int errors(String a, String b) {
        var errors = new int[a.length() + 1][b.length() + 1];
        for (int i = 0; i <= a.length(); i++) {
            for (int j = 0; j <= b.length(); j++) {
                if (i == 0 || j == 0) {
                    errors[i][j] = i + j;
                    continue;
                }
                int wrong = a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1;
                errors[i][j] = Math.min(Math.min(errors[i - 1][j], errors[i][j - 1]) + 1, errors[i - 1][j - 1] + wrong);
                if (i > 1 && j > 1 && a.charAt(i - 1) == b.charAt(j - 2) && a.charAt(i - 2) == b.charAt(j - 1)) {
                    errors[i][j] = Math.min(errors[i][j], errors[i - 2][j - 2] + 1);
                }
            }
        }
        return errors[a.length()][b.length()];
    }
}
