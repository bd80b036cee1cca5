package io.barnabas.broker.config;

/**
 * How many threads a broker has. They follow the cores, unless the file has other numbers than Kafka's defaults. Most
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

    public static ThreadCounts of(BrokerConfig config, int cores) {
        return new ThreadCounts(
                chosen(config, "num.network.threads", cores),
                chosen(config, "num.io.threads", Math.max(FEWEST_FOR_A_DISK, cores)));
    }

    private static int chosen(BrokerConfig config, String key, int otherwise) {
        int count = config.intValue(key);
        return ConfigTable.BROKER.get(key).differsFromDefault(Integer.toString(count))
                ? Math.min(count, MOST)
                : otherwise;
    }
}
