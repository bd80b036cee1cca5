package io.barnabas.compat.age;

import java.util.Comparator;
import java.util.Locale;

/** Something that is measured, and must level off. */
record Figure(String subject, Unit unit) implements Comparable<Figure> {
    /** What is counted. The allowance is the rise that says nothing: a share of the figure, plus a fixed amount. */
    enum Unit {
        BYTES(0.15, 2048),
        FILES(0.15, 8),
        /** The timers of JRaft's thread pools fill samples of about 650 KiB, some of them only in many minutes. */
        HEAP_BYTES(0, 768 << 10),
        DESCRIPTORS(0.1, 5),
        MAPPINGS(0, 10),
        THREADS(0, 3),
        SERIES(0, 20),
        DAYS(0, 0);

        private final double share;
        private final long amount;

        Unit(double share, long amount) {
            this.share = share;
            this.amount = amount;
        }

        /** Whether there is more of it if the days pass faster, because the retention then holds more of them. */
        boolean followsPace() {
            return this == BYTES || this == FILES || this == DESCRIPTORS;
        }

        long allowance(long value) {
            return Math.round(share * value) + amount;
        }
    }

    @Override
    public int compareTo(Figure other) {
        return Comparator.comparing(Figure::unit).thenComparing(Figure::subject).compare(this, other);
    }

    @Override
    public String toString() {
        return unit.name().toLowerCase(Locale.ROOT).replace('_', ' ') + " of " + subject;
    }
}
