package io.barnabas.compat.age;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/** What went wrong in a run, and how often each check was made. It keeps one example for each subject. Thread-safe. */
final class Findings {
    private final Map<String, String> examples = new LinkedHashMap<>();
    private final Map<String, Integer> counts = new HashMap<>();
    private final List<Check> checks = new ArrayList<>();

    /** A rule about what one client reads. */
    final class Check {
        private final String subject;
        private final AtomicLong made = new AtomicLong();
        private final AtomicLong late = new AtomicLong();

        private Check(String subject) {
            this.subject = subject;
        }

        void expect(boolean holds, String otherwise) {
            made.incrementAndGet();
            if (!holds) {
                add(subject, otherwise);
            }
        }

        /** The client was further behind than the retention, so nothing was promised to it. */
        void cameTooLate() {
            late.incrementAndGet();
        }

        long made() {
            return made.get();
        }

        String subject() {
            return subject;
        }

        @Override
        public String toString() {
            return subject + ": " + made + " checks"
                    + (late.get() == 0 ? "" : ", and " + late + " times behind the retention");
        }
    }

    synchronized void failed(String activity, int day, Throwable failure) {
        add(activity, "failed on day " + day + ": " + failure);
        if (counts.get(activity) == 1) {
            failure.printStackTrace(System.out);
        }
    }

    synchronized Check check(String subject) {
        var check = new Check(subject);
        checks.add(check);
        return check;
    }

    synchronized List<Check> checks() {
        return List.copyOf(checks);
    }

    synchronized void add(String subject, String what) {
        if (examples.putIfAbsent(subject, what) == null) {
            System.out.println(subject + ": " + what);
        }
        counts.merge(subject, 1, Integer::sum);
    }

    synchronized List<String> all() {
        return examples.keySet().stream()
                .map(subject -> subject + ": " + examples.get(subject)
                        + (counts.get(subject) == 1 ? "" : " (the first of " + counts.get(subject) + ")"))
                .toList();
    }
}
