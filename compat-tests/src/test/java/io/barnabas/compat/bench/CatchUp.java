package io.barnabas.compat.bench;

import java.nio.file.Path;

import io.barnabas.compat.cluster.Product;

/**
 * Measures how long a producer of 1,000 records per second waits for acknowledgements while a consumer reads records
 * that are not in the page cache.
 */
final class CatchUp {
    private static final String TOPIC = "cold";
    private static final int PARTITIONS = 6;
    /** Requests of 256 KiB each, 1.5 GiB together. */
    private static final int REQUESTS = 6_000;

    private CatchUp() {}

    static void coldData(Product product, Path home, Figures figures, WarmUp warmUp) throws Exception {
        try (var contender = Contender.started(product, home)) {
            Topics.create(contender, TOPIC, PARTITIONS);
            RawProduce.filling(TOPIC, PARTITIONS, REQUESTS).run(contender);
            // Write the records to the disk now, so that this does not affect the measurement.
            ColdReader.forgetPages(contender.dataDir(), TOPIC);
            Latency.prepare(contender, warmUp);
            Latency.run("no catch-up", contender, figures);
            var reader = ColdReader.start(contender, TOPIC, PARTITIONS, 256L * REQUESTS);
            Latency.run("catch-up", contender, figures);
            figures.add("catch-up, records read meanwhile", product, reader.stop());
        }
    }
}
