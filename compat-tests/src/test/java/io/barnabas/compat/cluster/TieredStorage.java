package io.barnabas.compat.cluster;

import java.nio.file.Path;
import java.util.Map;

/** Turns on tiered storage with a directory as the store: ours, and Kafka's {@code LocalTieredStorage}. */
public final class TieredStorage {
    /** Maven copies Kafka's plugin there. It is not on the class path of the tests, which need none of its classes. */
    private static final Path PLUGIN = Path.of("target", "tiering").toAbsolutePath();

    private TieredStorage() {}

    /** The settings for one broker of either product. Each ignores the keys of the other. */
    public static Map<String, String> in(Path folder) {
        return Map.of(
                "remote.store.url", "file:" + folder.resolve("barnabas").toUri().getRawPath(),
                // A backup uploads the active segment too, at a moment that no test chooses.
                "remote.backup.interval.ms", "-1",
                "remote.log.storage.system.enable", "true",
                "remote.log.storage.manager.class.name",
                        "org.apache.kafka.server.log.remote.storage.LocalTieredStorage",
                "remote.log.storage.manager.class.path", PLUGIN + "/*",
                "rsm.config.dir", folder.resolve("kafka").toString(),
                "remote.log.metadata.manager.listener.name", "PLAINTEXT",
                "rlmm.config.remote.log.metadata.topic.num.partitions", "1",
                "rlmm.config.remote.log.metadata.topic.replication.factor", "1",
                "rlmm.config.remote.log.metadata.topic.min.isr", "1");
    }
}
