package io.barnabas.compat.age;

import java.time.Duration;
import java.util.Collections;
import java.util.List;

/** How many days a run has and how long one is, and the times of a cluster in these days. */
record Timescale(int days, Duration day) {
    /** Kafka takes the retention of offsets in whole minutes. A restart must also fit into it many times. */
    private static final Duration SHORTEST_EXPIRY = Duration.ofMinutes(1);

    Timescale {
        if (days < 1 || day.compareTo(Duration.ofMillis(100)) < 0 || day.compareTo(Duration.ofDays(1)) > 0) {
            throw new IllegalArgumentException("-Ddays must be positive, and -Dday.ms from 100 to 86400000.");
        }
    }

    static Timescale ofOptions(int defaultDays, int defaultDayMs) {
        return new Timescale(
                Integer.parseInt(System.getProperty("days", Integer.toString(defaultDays))),
                Duration.ofMillis(Long.parseLong(System.getProperty("day.ms", Integer.toString(defaultDayMs)))));
    }

    Duration of(double count) {
        return Duration.ofMillis(Math.round(count * day.toMillis()));
    }

    /** So many days as the value of a config. */
    String ms(double count) {
        return Long.toString(of(count).toMillis());
    }

    /** How long the topics keep their records and tombstones. */
    Duration retention() {
        return of(20);
    }

    /** Whether a record with this timestamp must still be in its topic. */
    boolean retains(long timestampMs) {
        return System.currentTimeMillis() - timestampMs < retention().toMillis();
    }

    /** How long the brokers keep unused offsets, producer ids and transactional ids. */
    Duration expiry() {
        return Collections.max(List.of(Duration.ofMinutes(of(7).toMinutes()), SHORTEST_EXPIRY));
    }

    /** How long a group waits for a member that could not leave, because its coordinator was restarting. */
    int sessionMs() {
        return (int) Math.max(10_000, Math.min(45_000, of(1).toMillis()));
    }

    /** Whether everything has expired once in the first quarter, so that the others can be compared. */
    boolean showsTrends() {
        return days >= 240 && of(days / 4.0).compareTo(expiry()) >= 0;
    }

    /** The quarter of the run in which a day lies, from 1 to 4. */
    int quarterOf(int dayNumber) {
        return 1 + (int) (4L * dayNumber / days);
    }
}
