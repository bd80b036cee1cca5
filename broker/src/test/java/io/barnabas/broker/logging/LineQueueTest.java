package io.barnabas.broker.logging;

import java.io.ByteArrayOutputStream;
import java.util.concurrent.CompletableFuture;

import org.junit.jupiter.api.Test;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class LineQueueTest {
    @Test
    void aStalledOutputStopsNobodyAndLosesBulkLinesFirst() {
        var recovered = new CompletableFuture<Void>();
        var out = new ByteArrayOutputStream();
        var queue = new LineQueue(
                bytes -> {
                    recovered.join();
                    out.writeBytes(bytes);
                },
                dropped -> ("dropped " + dropped).getBytes(UTF_8));
        var request = "r".repeat(1024);
        int room = LineQueue.MAX_BYTES / 2 / request.length();
        for (int i = 0; i < room + 7; i++) {
            queue.addBulk(request.getBytes(UTF_8));
        }
        // If each of them waited, the test would time out.
        for (int i = 0; i < 10_000; i++) {
            queue.add("e".getBytes(UTF_8));
        }
        assertFalse(queue.awaitWritten(1));
        recovered.complete(null);
        assertTrue(queue.awaitWritten(60_000));
        queue.add(", next".getBytes(UTF_8));
        assertTrue(queue.awaitWritten(60_000));
        assertEquals(request.repeat(room) + "e".repeat(10_000) + "dropped 7, next", out.toString(UTF_8));
    }
}
