package io.barnabas.broker.config;

/**
 * How many threads a broker has. They follow the cores as far as the heap allows, unless the file has other numbers than Kafka's defaults. Most
 * files repeat these defaults, and their authors have not chosen them for the machine.
 *
 * @param network threads for the connections
 * @param disk threads that write to one log directory, and as many that read from it. They end when they have no work
 */
public record ThreadCounts(int network, int disk) {
    /** Enough to keep a disk busy, and to go on if some of them stall. */
    private static final int FEWEST_FOR_A_DISK = 8;

    /** The most that a file can ask for. Each thread for connections also takes file descriptors. */
    private static final int MOST = 256;

    /**
     * The heap for each thread that follows the cores. A thread keeps buffers for compression and files, a cache of the
     * allocator, and its stack. A small container may see all cores of a large machine.
     */
    private static final long HEAP_BYTES_PER_THREAD = 30 << 20;

    private static final int FEWEST_FOR_THE_NETWORK = 2;

    public static ThreadCounts of(BrokerConfig config, int cores, long heapBytes) {
        int affordable = (int) Math.min(cores, Math.max(FEWEST_FOR_THE_NETWORK, heapBytes / HEAP_BYTES_PER_THREAD));
        return new ThreadCounts(
                chosen(config, "num.network.threads", affordable),
                chosen(config, "num.io.threads", Math.max(FEWEST_FOR_A_DISK, affordable)));
    }

    private static int chosen(BrokerConfig config, String key, int otherwise) {
        int count = config.intValue(key);
        return ConfigTable.BROKER.get(key).differsFromDefault(Integer.toString(count))
                ? Math.min(count, MOST)
                : otherwise;
    }
}
