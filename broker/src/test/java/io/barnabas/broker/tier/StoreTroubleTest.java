package io.barnabas.broker.tier;

import java.util.List;
import java.util.Optional;

import io.barnabas.broker.tier.StoreProblems.StoreProblem;
import io.barnabas.broker.tier.StoreProblems.StoreWork;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class StoreTroubleTest {
    private static final StoreProblem UPLOAD = new StoreProblem(StoreWork.UPLOAD, "orders-0", "The disk\n is full", 0);
    private static final StoreProblem READ = new StoreProblem(StoreWork.READ, "orders-1", "x".repeat(9_000), 0);

    @Test
    void namesTheFirstProblemAndCountsTheRest() {
        assertEquals(Optional.empty(), StoreTrouble.of(List.of(), true));
        assertEquals(Optional.of("Cannot upload orders-0: The disk is full."), StoreTrouble.of(List.of(UPLOAD), true));
        assertEquals(
                Optional.of("Tiered storage fails (upload); see the broker's log. There are 2 more problems."),
                StoreTrouble.of(List.of(UPLOAD, READ, READ), false));
    }

    @Test
    void cutsALongAnswerOfTheStore() {
        var line = StoreTrouble.of(List.of(READ, UPLOAD), true).orElseThrow();

        assertTrue(line.length() < 600 && line.endsWith("xx... There is 1 more problem."), line);
    }
}
