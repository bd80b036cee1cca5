package io.barnabas.broker.client.balance;

/** The work that a search may still do. It counts looks at movables and brokers, not time, so that plans repeat. */
final class Budget {
    private final Budget whole;
    private long left;

    private Budget(Budget whole, long looks) {
        this.whole = whole;
        left = looks;
    }

    /** Returns several times what the largest clusters of the benchmark need, and plenty for small ones. */
    static Budget forCluster(int replicas, int brokers) {
        return new Budget(null, 20_000_000 + 10L * replicas * (brokers + 100));
    }

    /** Returns a budget of at most that many looks, which count for this one too. */
    Budget part(long looks) {
        return new Budget(this, Math.min(left, looks));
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
