package io.barnabas.broker.simulation.machines;

/** The ways in which a node may end at any moment. */
public enum Crash {
    /** The process is killed. All data that it has written remain. */
    KILL,
    /** The machine loses power, and all data that were not on stable storage. */
    POWER_LOSS,
    /** The machine gets an empty disk. */
    NEW_DISK,
    /** The machine gets a copy of its disk from an earlier start. */
    OLD_DISK,
    /** The machine loses power, and one of its log directories gets an empty disk. */
    NEW_DIRECTORY,
    /** The machine and its disks are destroyed. */
    FOR_GOOD;

    public boolean losesDisk() {
        return this != KILL && this != POWER_LOSS;
    }

    public boolean losesRecords() {
        return this != KILL;
    }
}
