package io.barnabas.storage.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;

import io.barnabas.protocol.TopicPartition;
import io.barnabas.storage.dir.LogDirectory;
import io.barnabas.storage.recovery.SetAsideLog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes a stray log for each partition with batches in the journal that do not fit into its log. For one thread. */
final class JournalStrays implements AutoCloseable {
    /** Takes the batches of the entries whose damage hides their partition. */
    static final TopicPartition UNKNOWN_PARTITION = new TopicPartition("unknown-topic", 0);

    private static final Logger LOG = LoggerFactory.getLogger(JournalRecovery.class);

    private final LogDirectory directory;
    private final Map<TopicPartition, SetAsideLog> strays = new LinkedHashMap<>();

    JournalStrays(LogDirectory directory) {
        this.directory = directory;
    }

    void add(TopicPartition partition, ByteBuffer batch) throws IOException {
        strays.computeIfAbsent(partition, key -> new SetAsideLog(directory, key))
                .append(batch);
    }

    void force() throws IOException {
        for (var stray : strays.entrySet()) {
            LOG.warn(
                    "The journal has records of {} that do not fit into its log. They are kept in {}",
                    stray.getKey(),
                    stray.getValue().force().orElseThrow());
        }
    }

    @Override
    public void close() throws IOException {
        for (var stray : strays.values()) {
            stray.close();
        }
    }
}
