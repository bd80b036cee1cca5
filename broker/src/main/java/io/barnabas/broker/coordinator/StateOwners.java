package io.barnabas.broker.coordinator;

/**
 * Turns principals into the numbers under which their state is counted and stored. Two principals with the same number
 * only share their part of the memory.
 */
public final class StateOwners {
    /** Owns the state of clients without authentication, and that of records without an owner. */
    public static final int ANONYMOUS = 0;

    public static final String ANONYMOUS_PRINCIPAL = "User:ANONYMOUS";

    private StateOwners() {}

    /** The result is stored in records, so it must be the same in every release. */
    public static int of(String principal) {
        return principal.equals(ANONYMOUS_PRINCIPAL) ? ANONYMOUS : principal.hashCode();
    }
}
