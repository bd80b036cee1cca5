package io.barnabas.broker.client;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import io.barnabas.broker.testing.TestBroker;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.record.Compression;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class TopicWriterIT {
    @TempDir
    Path logDir;

    @Test
    void aTimeoutNamesTheErrorThatWasRetried() throws Exception {
        var full = Map.of("log.dir.min.free.bytes", Long.toString(Long.MAX_VALUE / 4));
        try (var broker = TestBroker.start(logDir, full);
                var patient = new Client(Addresses.parse(broker.bootstrapServers(), 0), "test", 60_000, 60_000);
                var client = new Client(Addresses.parse(broker.bootstrapServers(), 0), "test", 60_000, 3_000)) {
            new Topics(patient).ready("t", true);
            var settings = new TopicWriter.Settings(1, Compression.NONE, TopicWriter.ANY_PARTITION, 1_000);
            var writer = new TopicWriter(client, new Topics(client), "t", settings);
            writer.add(null, StandardCharsets.UTF_8.encode("v"), List.of());
            var failure = assertThrows(ApiException.class, writer::flush);
            assertTrue(failure.getMessage().contains("full"), failure.getMessage());
        }
    }
}
