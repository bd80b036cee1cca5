package io.barnabas.broker.security.acl;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Limits how many refusals are logged, so that clients cannot fill the disk. One principal gets only a part of the
 * lines, so that its flood does not hide the refusals of others. Any thread.
 */
final class LineBudget {
    static final long USED_UP = -1;
    static final int LINES_OF_ONE = 100;
    static final int LINES_OF_ALL = 1_000;

    private static final long NANOS_PER_LINE_OF_ONE = TimeUnit.SECONDS.toNanos(1);
    private static final long NANOS_PER_LINE_OF_ALL = NANOS_PER_LINE_OF_ONE / 2;
    private static final int MAX_PRINCIPALS = 1_000;

    private final LongSupplier nanos;
    private final Allowance ofAll;
    /** The principal that was refused longest ago comes first. */
    private final Map<String, Allowance> byPrincipal = new LinkedHashMap<>(16, 0.75f, true) {
        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Allowance> eldest) {
            return size() > MAX_PRINCIPALS;
        }
    };

    LineBudget(LongSupplier nanos) {
        this.nanos = nanos;
        ofAll = new Allowance(LINES_OF_ALL, NANOS_PER_LINE_OF_ALL, nanos.getAsLong());
    }

    /** Takes a line. Returns how many were left out since the principal's last one, or {@link #USED_UP}. */
    synchronized long take(String principal) {
        long now = nanos.getAsLong();
        var own =
                byPrincipal.computeIfAbsent(principal, name -> new Allowance(LINES_OF_ONE, NANOS_PER_LINE_OF_ONE, now));
        if (!own.hasLine(now) || !ofAll.hasLine(now)) {
            own.leftOut++;
            return USED_UP;
        }
        own.spend(now);
        ofAll.spend(now);
        long leftOut = own.leftOut;
        own.leftOut = 0;
        return leftOut;
    }

    /** A number of lines that grows back at a fixed rate. */
    private static final class Allowance {
        private final int lines;
        private final long nanosPerLine;
        /** When all lines will have grown back. */
        private long fullAt;

        private long leftOut;

        Allowance(int lines, long nanosPerLine, long now) {
            this.lines = lines;
            this.nanosPerLine = nanosPerLine;
            fullAt = now;
        }

        boolean hasLine(long now) {
            return fullAt - now <= (lines - 1) * nanosPerLine;
        }

        void spend(long now) {
            fullAt = now + Math.max(0, fullAt - now) + nanosPerLine;
        }
    }
}
