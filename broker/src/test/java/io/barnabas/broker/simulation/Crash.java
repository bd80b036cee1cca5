package io.barnabas.broker.simulation;

/** The ways in which a node may end at any moment. */
enum Crash {
    /** The process is killed. All data that it has written remain. */
    KILL,
    /** The machine loses power, and all data that were not on stable storage. */
    POWER_LOSS,
    /** The machine gets an empty disk. */
    NEW_DISK,
    /** The machine gets a copy of its disk from an earlier start. */
    OLD_DISK;

    boolean losesRecords() {
        return this != KILL;
    }
}
