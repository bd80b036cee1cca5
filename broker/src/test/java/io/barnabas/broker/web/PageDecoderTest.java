package io.barnabas.broker.web;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.barnabas.broker.client.schema.RegistryClient;
import io.barnabas.broker.client.schema.SchemaRegistry;
import io.barnabas.harness.TricklingServer;
import io.barnabas.protocol.record.Record;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

class PageDecoderTest {
    @Test
    void onlyTheFirstPageWaitsForARegistryThatHangs() throws IOException {
        try (var server = new TricklingServer("HTTP/1.1 200 OK\r\n\r\n")) {
            var registry = new SchemaRegistry(() -> new RegistryClient(server.url(), Map.of()), reason -> reason);
            decodePage(registry);
            // The lookup began a moment before the wait, so it is overdue by now.
            long waits = waitsOfThisThread();

            decodePage(registry);

            assertEquals(waits, waitsOfThisThread());
        }
    }

    private static long waitsOfThisThread() {
        return ManagementFactory.getThreadMXBean()
                .getThreadInfo(Thread.currentThread().getId())
                .getWaitedCount();
    }

    private static void decodePage(SchemaRegistry registry) {
        var page = new PageDecoder(new Parameters(Map.of(), 1, true, Optional.of(registry)));
        var value = ByteBuffer.allocate(6).putInt(1, 7);
        assertNull(page.decode(new Record(0, 0, null, value, List.of())).value().json());
        assertTrue(page.isPending());
    }
}
