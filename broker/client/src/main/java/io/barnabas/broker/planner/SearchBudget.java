package io.barnabas.broker.planner;

/** The work that a search may still do. It counts looks at movables and brokers, not time, so that plans repeat. */
final class SearchBudget {
    private final SearchBudget whole;
    private long left;

    private SearchBudget(SearchBudget whole, long looks) {
        this.whole = whole;
        left = looks;
    }

    /** Returns several times what the largest clusters of the benchmark need, and plenty for small ones. */
    static SearchBudget forCluster(int replicas, int brokers) {
        return new SearchBudget(null, 20_000_000 + 10L * replicas * (brokers + 100));
    }

    /** Returns a budget of at most that many looks, which count for this one too. */
    SearchBudget part(long looks) {
        return new SearchBudget(this, Math.min(left, looks));
    }

    void spend(long looks) {
        left -= looks;
        if (whole != null) {
            whole.spend(looks);
        }
    }

    boolean lasts() {
        return left > 0;
    }
}
