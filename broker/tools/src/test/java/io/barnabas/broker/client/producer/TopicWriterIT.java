package io.barnabas.broker.client.producer;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.Topics;
import io.barnabas.broker.client.connection.Addresses;
import io.barnabas.broker.testing.TestBroker;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.record.Compression;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertTrue;

@Tag("slow")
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
            var settings = new WriterSettings(
                    1,
                    false,
                    Compression.NONE,
                    0,
                    RecordPartitioner.only(0),
                    new WriterSettings.Sizes(1_000, 1_000, 1_000),
                    new WriterSettings.Retries(Integer.MAX_VALUE, 100, 3_000, 3_000, 60_000));
            var failures = new ArrayList<ApiException>();
            var writer =
                    new TopicWriter(client, new Topics(client), "t", settings, (numbers, why) -> failures.add(why));
            writer.add(1, null, StandardCharsets.UTF_8.encode("v"), List.of());
            writer.flush();
            var failure = failures.get(0);
            assertTrue(failure.getMessage().contains("full"), failure.getMessage());
        }
    }
}
