package io.barnabas.broker.logging;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;

import io.barnabas.broker.logging.AuditOutput.QueueShare;
import io.barnabas.storage.testing.Wait;
import org.junit.jupiter.api.Test;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class AuditOutputTest {
    private final LongAdder lost = new LongAdder();
    private final ByteArrayOutputStream written = new ByteArrayOutputStream();

    @Test
    void aStalledOutputStopsNobodyAndKeepsRoomForChanges() throws Exception {
        var recovered = new CompletableFuture<Void>();
        var output = new AuditOutput(List.of(outputThat(() -> recovered.join() == null)), lost::add);
        var failedLogin = "f".repeat(1024 - System.lineSeparator().length());
        int room = QueueShare.BULK.bytes / 1024;

        for (int i = 0; i < room + 9_000; i++) {
            output.write(failedLogin, QueueShare.BULK);
        }
        output.write("change", QueueShare.WHOLE);
        assertEquals(9_000, lost.sum());

        recovered.complete(null);
        Wait.until(() -> written.toString(UTF_8).contains("change"));
        assertEquals(room + 1, written.toString(UTF_8).lines().count());
    }

    @Test
    void aFullDiskIsCountedAndSpoilsNoLaterLine() throws Exception {
        var hasRoom = new AtomicBoolean();
        var output = new AuditOutput(List.of(outputThat(hasRoom::get)), lost::add);

        output.write("first", QueueShare.WHOLE);
        Wait.until(() -> lost.sum() == 1);
        hasRoom.set(true);
        output.write("second", QueueShare.WHOLE);

        Wait.until(() -> written.toString(UTF_8).contains("second"));
        assertTrue(written.toString(UTF_8).lines().anyMatch("second"::equals));
    }

    /** If it may not write, it fails in the middle of a line. */
    private OutputStream outputThat(BooleanSupplier mayWrite) {
        return new OutputStream() {
            @Override
            public void write(int octet) throws IOException {
                boolean fails = !mayWrite.getAsBoolean();
                written.write(octet);
                if (fails) {
                    throw new IOException("No space left on device");
                }
            }
        };
    }
}
