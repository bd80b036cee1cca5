package io.barnabas.broker.mirror;

import java.util.List;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** A source with version 11 of Fetch, which tells only consumers about its offsets. */
class SourceEpochChecksTest extends ScriptedMirror {
    @BeforeEach
    void copyTenRecords() {
        source.newestFetch = 11;
        source.servesDebugger = false;
        source.write(2, 5);
        start();
        pass(2_000);
        assertEquals(10, led().logEnd());
    }

    @Test
    void aCleanElectionCostsOneQuestion() {
        source.epochQuestions = 0;
        source.epochs.put(1, 10L);
        for (int i = 0; i < 10; i++) {
            source.write(1, 1);
            pass(2_000);
        }
        assertEquals(20, led().logEnd());
        assertEquals(1, source.epochQuestions);
        assertEquals(List.of(), stops);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anUncleanElectionStopsTheTopicAlthoughTheOffsetsFit(boolean restarts) {
        source.batches.remove(1);
        source.end = 5;
        source.epochs.put(1, 5L);
        source.write(4, 5);
        if (restarts) {
            restart();
        }
        pass(5_000);
        assertEquals(10, led().logEnd());
        assertTrue(stops.get(0).reason().contains("from offset 5 to 9"), stops::toString);
    }

    @Test
    void retentionIsNoDivergence() {
        source.write(2, 5);
        source.start = 15;
        pass(5_000);
        assertEquals(List.of(20L, 5L), List.of(led().logEnd(), led().skippedRecords()));
    }
}
