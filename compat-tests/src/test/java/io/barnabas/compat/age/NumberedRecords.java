package io.barnabas.compat.age;

/** Checks that records with the numbers 0, 1, 2 and so on arrive once each, as long as the retention keeps them. */
final class NumberedRecords {
    private final Findings.Check check;
    private final Timescale time;
    private long next;
    /** No later than the timestamp of the next record. */
    private long previousMs = System.currentTimeMillis();

    NumberedRecords(Findings.Check check, Timescale time) {
        this.check = check;
        this.time = time;
    }

    void expectNext(long number, long timestampMs) {
        if (number > next && !time.retains(previousMs)) {
            check.cameTooLate();
        } else {
            check.expect(number == next, "read number " + number + " instead of " + next);
        }
        next = number + 1;
        previousMs = timestampMs;
    }
}
