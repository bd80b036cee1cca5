package io.barnabas.broker.client.consumer;

import java.util.function.LongSupplier;

import io.barnabas.broker.client.Topics;

/**
 * The settings of a {@link PartitionReader}.
 *
 * @param committed whether to leave out records of transactions that are open or were aborted
 * @param reset the time at which to go on where there is no valid offset, as for {@link Topics#offsets}; null if that
 *     is an error
 * @param checksCrcs whether a batch with a wrong checksum is an error
 * @param maxBytes the size of a response, unless its first batch is larger
 * @param maxPartitionBytes the same for each partition
 */
public record ReaderSettings(
        boolean committed, LongSupplier reset, boolean checksCrcs, int maxBytes, int maxPartitionBytes) {
    /** Several responses can be in memory at once, so this is also the most that a user can set. */
    public static final int MAX_BYTES = 8 << 20;

    private static final int MAX_PARTITION_BYTES = 1 << 20;

    /** Settings with which a reader goes on at the first record if the next ones have been deleted. */
    public static ReaderSettings of(boolean committed) {
        return new ReaderSettings(committed, () -> Topics.EARLIEST, true, MAX_BYTES, MAX_PARTITION_BYTES);
    }
}
