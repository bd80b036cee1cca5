package io.barnabas.compat.bench;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The {@code server.properties} that both products get. */
final class BenchSettings {
    /** The system property that {@code --tuned} sets. */
    static final String TUNED = "bench.tuned";

    /** The system property that {@code --scan} sets. */
    static final String SCAN = "bench.scan";

    /** By default, a new broker scans its empty logs, and then rests for a day. */
    private static final Map<String, String> ENDLESS_SCAN =
            Map.of("log.initial.task.delay.ms", "0", "log.scan.interval.ms", "1");

    /** From the file that comes with Kafka. */
    private static final Map<String, String> STOCK = Map.of(
            "num.network.threads", "3",
            "num.io.threads", "8",
            "socket.send.buffer.bytes", "102400",
            "socket.receive.buffer.bytes", "102400");

    private BenchSettings() {}

    static Map<String, String> with(Map<String, String> overrides) {
        var settings = new HashMap<>(Boolean.getBoolean(TUNED) ? tuned() : STOCK);
        settings.put("num.partitions", "6");
        // The warm-up deletes topics in order to free the disk.
        settings.put("log.segment.delete.delay.ms", "2000");
        if (Boolean.getBoolean(SCAN)) {
            settings.putAll(ENDLESS_SCAN);
        }
        settings.putAll(overrides);
        return settings;
    }

    /** As many threads as cores, so that they are not woken for one request each, and large socket buffers. */
    private static Map<String, String> tuned() {
        var cores = Integer.toString(Runtime.getRuntime().availableProcessors());
        var oneMib = Integer.toString(1 << 20);
        return Map.of(
                "num.network.threads", cores,
                "num.io.threads", cores,
                "socket.send.buffer.bytes", oneMib,
                "socket.receive.buffer.bytes", oneMib,
                "replica.socket.receive.buffer.bytes", oneMib);
    }

    /** That of Kafka's start script, or a larger one. */
    static List<String> kafkasHeap() {
        return Boolean.getBoolean(TUNED) ? List.of("-Xms3G", "-Xmx3G") : List.of("-Xms1G");
    }
}
