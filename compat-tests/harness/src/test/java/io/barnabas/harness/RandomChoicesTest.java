package io.barnabas.harness;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class RandomChoicesTest {
    @Test
    void theDrawChoosesTheSample() {
        var cases = IntStream.range(0, 49).boxed().toList();
        assertEquals(RandomDraw.sample(cases, 5, 7), RandomDraw.sample(cases, 5, 7));
        assertNotEquals(RandomDraw.sample(cases, 5, 7), RandomDraw.sample(cases, 5, 8));
        assertEquals(49, RandomDraw.sample(cases, 100, 7).size());
    }

    @Test
    void theSmallSizeTakesCasesFromTheWholeList() {
        var cases = IntStream.range(0, 10).boxed().toList();
        assertEquals(List.of(0, 3, 6), TestSize.evenlySpread(cases, 3));
        assertEquals(cases, TestSize.evenlySpread(cases, 11));
    }

    @Test
    void theReportOfAFailedSeedRepeatsThatSeed() {
        var failure =
                assertThrows(AssertionError.class, () -> new SeedRange(5, 4).forEach(seed -> assertNotEquals(7, seed)));
        var report = new FailureReport("title", "ATest#b", failure, List.of(), List.of()).text();
        assertTrue(report.endsWith("again: bin/test 'ATest#b' -Dseed=7"), report);
    }

    @Test
    void batchesFollowEachOtherWhileThereIsTime() {
        var batches = new ArrayList<SeedRange>();
        NewSeeds.run(new SeedRange(10, 5), () -> batches.size() < 2, batches::add);
        assertEquals(List.of(new SeedRange(10, 5), new SeedRange(15, 5)), batches);
    }

    @Test
    void oneBatchRunsEvenWithoutTime() {
        var batches = new ArrayList<SeedRange>();
        NewSeeds.run(new SeedRange(10, 5), () -> false, batches::add);
        assertEquals(List.of(new SeedRange(10, 5)), batches);
    }
}
