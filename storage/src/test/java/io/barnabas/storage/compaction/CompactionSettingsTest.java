package io.barnabas.storage.compaction;

import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class CompactionSettingsTest {
    @Test
    void theLargestIoBufferFitsIntoTheHeap() {
        var largest = new CompactionSettings(1, 1 << 20, 0.9, Integer.MAX_VALUE, Double.MAX_VALUE, 0);
        assertTrue(largest.bufferBytes() <= Runtime.getRuntime().maxMemory() / 32, largest.bufferBytes() + " bytes");
        assertEquals(256 << 10, CompactionSettings.DEFAULT.bufferBytes());
    }
}
