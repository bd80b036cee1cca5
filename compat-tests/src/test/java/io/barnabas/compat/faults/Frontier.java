package io.barnabas.compat.faults;

import java.util.HashSet;
import java.util.Set;

/** Notes which of the numbers 0, 1, 2, … a client has got, in memory that depends only on the gaps. Thread-safe. */
final class Frontier {
    private final Set<Long> ahead = new HashSet<>();
    private long next;

    synchronized void add(long number) {
        if (number >= next) {
            ahead.add(number);
        }
        while (ahead.remove(next)) {
            next++;
        }
    }

    /** The lowest number that is missing. */
    synchronized long next() {
        return next;
    }
}
