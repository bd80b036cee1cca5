package io.barnabas.broker.pattern;

import java.util.Optional;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;

/**
 * A regular expression from a client. RE2/J compiles it, as in Kafka, after its size has been checked. That may take a
 * second, so neither a worker nor a network thread may use this class. Any thread.
 */
public final class BoundedPattern {
    /**
     * With this stack, nothing within the limits overflows it. On a smaller one, an extreme expression may be refused
     * too.
     */
    public static final long STACK_BYTES = 32 << 20;

    /** The steps that repetitions may add. Each takes about 100 bytes during a match. */
    private static final int MAX_REPEATED_STEPS = 20_000;

    private static final int MAX_BRANCHES = 10_000;
    private static final String TOO_DEEP = "it needs too much stack";

    private final Pattern pattern;

    private BoundedPattern(Pattern pattern) {
        this.pattern = pattern;
    }

    public static BoundedPattern compile(String regex) throws RefusedPatternException {
        ParserHazards.check(regex);
        try {
            var size = ProgramSize.of(Re2Internals.parse(regex));
            if (size.steps() - regex.length() > MAX_REPEATED_STEPS) {
                throw new RefusedPatternException(
                        "its repetitions expand to more than " + MAX_REPEATED_STEPS + " steps");
            }
            if (size.branches() > MAX_BRANCHES) {
                throw new RefusedPatternException(
                        "its alternatives, optional parts and groups make more than " + MAX_BRANCHES + " branches");
            }
            var pattern = Pattern.compile(regex);
            Re2Internals.dropCaptures(pattern);
            return new BoundedPattern(pattern);
        } catch (PatternSyntaxException e) {
            throw new RefusedPatternException(e.getDescription());
        } catch (StackOverflowError e) {
            throw new RefusedPatternException(TOO_DEEP);
        }
    }

    /** Why {@link #compile} refuses the expression; empty if it does not. */
    public static Optional<String> flaw(String regex) {
        try {
            compile(regex);
            return Optional.empty();
        } catch (RefusedPatternException e) {
            return Optional.of(e.getMessage());
        }
    }

    /** The number of its instructions. */
    public int steps() {
        return pattern.programSize();
    }

    /** Whether the whole text matches. Refused if the budget is used up before that is known. */
    public boolean matches(String text, MatchBudget budget) throws RefusedPatternException {
        try {
            return pattern.matcher(budget.metered(text)).matches();
        } catch (MatchBudget.UsedUpException e) {
            throw new RefusedPatternException(e.getMessage());
        } catch (StackOverflowError e) {
            throw new RefusedPatternException(TOO_DEEP);
        }
    }
}
