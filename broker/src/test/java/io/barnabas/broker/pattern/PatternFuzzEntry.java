package io.barnabas.broker.pattern;

import java.util.List;

import com.google.re2j.Pattern;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * What Jazzer calls. An input is a pattern, a line break and a text. No input may cause an exception, hang or use up the
 * heap. An accepted pattern is no larger than its estimate, and matches as it does in the library.
 */
public final class PatternFuzzEntry {
    public static final List<String> SEEDS = List.of(
            "orders-.*\norders-1",
            "(?P<n>a|ab|[[:alpha:]]{2,3})+?\\b$\nab",
            "((a{10}[(]){10}\\Q(\\E){10,}\naaaaaaaaaa(",
            "(?:a{0,1000}){9}(){0}\naaaa",
            "(?i)[a-\\x{1c7f}]\\x{1c7f}\u1c7f[\u1c89-\u1c90]\n\u1c80",
            "(?i:\\p{Greek}|[^\\PL\\d-]|\\101)(?-i)\u1c80\n\u03a9\u1c80",
            "topic-1|topic-2|.a|.b|\n.b");

    /** The instructions that every program has: one that fails, and one that matches. */
    private static final int FIXED_STEPS = 2;

    /** The library alone may take too much memory for larger programs. */
    private static final int MAX_COMPARED_STEPS = 1_000;

    private static final long BUDGET_MS = 200;

    private PatternFuzzEntry() {}

    public static void fuzzerTestOneInput(byte[] input) {
        var parts = new String(input, UTF_8).split("\n", 2);
        var regex = parts[0];
        var text = parts[parts.length - 1];
        try {
            var pattern = BoundedPattern.compile(regex);
            assertTrue(
                    pattern.steps() <= ProgramSize.of(Re2Internals.parse(regex)).steps() + FIXED_STEPS, regex);
            boolean matches = pattern.matches(text, new MatchBudget(BUDGET_MS, System::nanoTime));
            if (pattern.steps() <= MAX_COMPARED_STEPS) {
                assertEquals(Pattern.matches(regex, text), matches, regex);
            }
        } catch (RefusedPatternException e) {
            assertFalse(e.getMessage().isBlank());
        }
    }
}
