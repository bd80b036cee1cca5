package io.barnabas.broker.partition;

/** Called on the partition's worker when this broker starts or stops leading a partition. Must not block. */
public interface PartitionListener {
    /** This broker leads the partition from now on, in {@code partition.leadership().epoch()}. */
    void onLeading(Partition partition);

    /** This broker leads the partition as before, but in a new epoch. */
    default void onNewEpoch(Partition partition) {
        onResigned(partition);
        onLeading(partition);
    }

    /** The log of a partition that this broker leads can be read where it could not. */
    default void onRepaired(Partition partition) {}

    /** This broker no longer leads the partition, or the partition is gone. */
    void onResigned(Partition partition);
}
