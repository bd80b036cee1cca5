package io.barnabas.broker.coordinator.transaction;

import io.barnabas.harness.NewSeeds;
import io.barnabas.harness.SeedRange;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs transactions with random events: requests are lost, delayed and repeated; producers die, and some continue after
 * another producer has replaced them; clocks jump; the coordinator fails over; {@code transaction.version} changes;
 * epochs are used up. The test always checks that a transaction is visible in all partitions or in none, and that its
 * producer got the right outcome. When the random events end, all transactions must end, and every transactional id
 * must be usable.
 */
@Tag("suite-simulations")
@Tag("slow")
class TransactionSimulation {
    private static final int SEEDS = 300;

    @Test
    void seeds() {
        run(SeedRange.of(1, SEEDS));
    }

    @Test
    @Tag("long")
    void manySeeds() {
        NewSeeds.run(3 * SEEDS, seeds -> run(seeds));
    }

    private static void run(SeedRange seeds) {
        seeds.forEach(seed -> new SimulatedTransactions(seed).run());
    }
}
