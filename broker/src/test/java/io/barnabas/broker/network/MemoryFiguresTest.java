package io.barnabas.broker.network;

import java.util.Map;

import io.barnabas.broker.telemetry.DeclaredValues;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

class MemoryFiguresTest {
    @Test
    void reservedBytesAreUsedAndNotAvailable() {
        var limits = new ConnectionLimits(1, () -> 0);
        double all = DeclaredValues.of(limits::listMemory).get("SocketServer MemoryPoolAvailable");

        limits.memory().ordinary().tryTake(100, 0);
        limits.memory().large().tryTake(20, 0);

        assertEquals(
                Map.of("SocketServer MemoryPoolUsed", 120.0, "SocketServer MemoryPoolAvailable", all - 120),
                DeclaredValues.of(limits::listMemory));
    }
}
