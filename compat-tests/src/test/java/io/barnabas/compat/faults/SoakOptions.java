package io.barnabas.compat.faults;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.function.LongSupplier;

/** The arguments of {@code bin/faults --soak}. */
record SoakOptions(Duration length, long seed) {
    private static final long MOST_MINUTES = 7 * 24 * 60;

    /** Throws an {@link IllegalArgumentException} with a sentence for the user if the arguments are wrong. */
    static SoakOptions parse(List<String> arguments, LongSupplier anySeed) {
        var numbers = new HashMap<String, Long>();
        for (var words = arguments.iterator(); words.hasNext(); ) {
            var flag = words.next();
            if (!flag.equals("--soak") && !flag.equals("--seed")) {
                throw new IllegalArgumentException("A soak takes only --soak MINUTES and --seed N, not " + flag + ".");
            }
            try {
                numbers.put(flag, Long.parseLong(words.hasNext() ? words.next() : ""));
            } catch (NumberFormatException e) {
                throw new IllegalArgumentException(flag + " needs a whole number.", e);
            }
        }
        long minutes = numbers.getOrDefault("--soak", 0L);
        if (minutes < 1 || minutes > MOST_MINUTES) {
            throw new IllegalArgumentException("A soak needs --soak with 1 to " + MOST_MINUTES + " minutes.");
        }
        return new SoakOptions(
                Duration.ofMinutes(minutes),
                numbers.containsKey("--seed") ? numbers.get("--seed") : anySeed.getAsLong());
    }
}
