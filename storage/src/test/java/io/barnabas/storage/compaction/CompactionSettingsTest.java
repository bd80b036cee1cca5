package io.barnabas.storage.compaction;

import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class CompactionSettingsTest {
    /** A map that grows has its old table beside the new one. */
    @Test
    void theLargestKeyMapsFitIntoTheHeapWhileTheyGrow() {
        var largest = new CompactionSettings(3, Long.MAX_VALUE, 0.9, 1 << 16, Double.MAX_VALUE, 0);
        long peakSlots = largest.maxSlots() * 5L / 4;
        assertTrue(3 * peakSlots * OffsetMap.SLOT_BYTES <= Runtime.getRuntime().maxMemory() / 7, peakSlots + " slots");
    }

    @Test
    void theLargestIoBufferFitsIntoTheHeap() {
        var largest = new CompactionSettings(1, 1 << 20, 0.9, Integer.MAX_VALUE, Double.MAX_VALUE, 0);
        assertTrue(largest.bufferBytes() <= Runtime.getRuntime().maxMemory() / 32, largest.bufferBytes() + " bytes");
        assertEquals(256 << 10, CompactionSettings.DEFAULT.bufferBytes());
    }
}
