package io.barnabas.broker.registry.rules;

import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.barnabas.broker.registry.state.RegistryError;
import io.barnabas.broker.registry.state.RegistryException;
import io.barnabas.broker.schema.CompatibilityPolicy;
import io.barnabas.broker.schema.SchemaIncompatibility;
import io.barnabas.broker.schema.SchemaSource;
import io.barnabas.broker.schema.SchemaType;
import io.barnabas.protocol.heap.HeapShare;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

class RequestWorkTest {
    private long cpuNanos;
    private long secondsPerParse;

    /** Simulates slow parsing: each parse asks for the size of the heap, and that call advances the CPU clock. */
    private final RequestWork slowWork = new RequestWork(
            new ParsedSchemaCache(0),
            new SchemaHeap(() -> {
                cpuNanos += TimeUnit.SECONDS.toNanos(secondsPerParse);
                return 8L << 30;
            }),
            () -> cpuNanos);

    /**
     * The titles differ, because equal schemas need no check. A budget reads the clock only every 256 steps, so the
     * schema has more properties than that.
     */
    private static ResolvedSchema version(int number) {
        var text = IntStream.range(0, 300)
                .mapToObj(index -> "\"p" + index + "\":{\"type\":\"string\"}")
                .collect(Collectors.joining(",", "{\"title\":\"v" + number + "\",\"properties\":{", "}}"));
        return new ResolvedSchema(new UUID(0, number), new SchemaSource(SchemaType.JSON, text, Map.of()));
    }

    private List<SchemaIncompatibility> checkReads(int writer) {
        return slowWork.checkReads(version(0), version(writer), CompatibilityPolicy.STRICT);
    }

    @Test
    void aSlowSearchLeavesTheChecksTheirTime() {
        slowWork.digest(version(1), TextForm.CANONICAL);
        cpuNanos += TimeUnit.SECONDS.toNanos(6);
        assertEquals(List.of(), checkReads(1));
    }

    @Test
    void slowParsingAloneMakesNoSchemaIncompatible() {
        secondsPerParse = 3;
        assertEquals(List.of(), checkReads(1));
    }

    @Test
    void slowParsingOfALaterVersionMakesNoSchemaIncompatible() {
        checkReads(1);
        secondsPerParse = 3;
        assertEquals(List.of(), checkReads(2));
        assertEquals(
                RegistryError.TIMEOUT,
                assertThrows(RegistryException.class, () -> checkReads(3)).error());
    }

    @Test
    void theChecksOfARequestShareTheirTime() {
        checkReads(1);
        cpuNanos += TimeUnit.SECONDS.toNanos(6);
        assertEquals(
                RegistryError.TIMEOUT,
                assertThrows(RegistryException.class, () -> checkReads(2)).error());
    }

    @Test
    void aSearchEndsToo() {
        slowWork.digest(version(1), TextForm.CANONICAL);
        cpuNanos += TimeUnit.SECONDS.toNanos(6);
        assertEquals(
                RegistryError.TIMEOUT,
                assertThrows(RegistryException.class, () -> slowWork.digest(version(2), TextForm.CANONICAL))
                        .error());
    }

    @Test
    void theStateOfClientsTakesNoHeapFromSchemas() {
        var heap = SchemaHeap.ofProcess();
        long onEmptyNode = heap.bytesOfRequest(true);

        var release = HeapShare.countClientState(HeapShare.CLIENT_STATE::mostBytes);
        try {
            assertEquals(onEmptyNode, heap.bytesOfRequest(true));
        } finally {
            release.run();
        }
    }

    @Test
    void aRefusalSaysHowMuchHeapIsMissing() {
        var work = new RequestWork(new ParsedSchemaCache(0), new SchemaHeap(() -> 64 << 20), () -> 0).asLarge(true);

        var refusal = assertThrows(RegistryException.class, () -> work.requireHeapForBody((7 << 20) + 1024));

        assertEquals(
                "The schema may need 8.0 KiB more heap than the 56.0 MiB that this broker has for schemas."
                        + " Give it a larger heap.",
                refusal.getMessage());
    }

    @Test
    void aRequestThatWaitsForTheLargeHeapHoldsNoPrintedTexts() {
        var work = new RequestWork(new ParsedSchemaCache(0), new SchemaHeap(() -> 64 << 20), () -> 0);
        var schema = new ResolvedSchema(new UUID(0, 1), new SchemaSource(SchemaType.JSON, "{ }", Map.of()));
        var printed = work.text(schema, TextForm.CANONICAL);
        assertSame(printed, work.text(schema, TextForm.CANONICAL));

        assertThrows(RequestWork.NeedsLargeHeap.class, () -> work.requireHeapForBody(1 << 20));

        assertNotSame(printed, work.asLarge(true).text(schema, TextForm.CANONICAL));
    }
}
