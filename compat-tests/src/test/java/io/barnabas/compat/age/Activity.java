package io.barnabas.compat.age;

/** Something that happens to the cluster day by day. Each activity has a thread of its own. */
interface Activity {
    /** Does the work of one day. The days come in order, from 0, and none is left out. */
    void live(int day) throws Exception;

    /** Closes the clients, while the cluster still runs. */
    default void end() {}
}
