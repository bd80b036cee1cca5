package io.barnabas.broker.simulation;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Map;

import io.barnabas.broker.simulation.checkers.UnexpectedFailures;
import io.barnabas.broker.simulation.machines.EventQueue;
import io.barnabas.broker.simulation.machines.SimulatedTime;
import io.barnabas.harness.SeedRange;
import io.barnabas.protocol.message.BackupJobRequest;
import io.barnabas.protocol.message.ListBackupsRequest;
import io.barnabas.protocol.message.ListBackupsResponse;
import io.barnabas.protocol.tier.StoreLayout;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Whoever may describe the cluster can list the backups, but must not take the threads that make them. */
@Tag("slow")
class BackupListingCostTest {
    private static final int BACKUPS = 20;
    private static final int CLIENTS = 100;

    @Test
    void manyClientsShareFewListings() {
        try (var failures = new UnexpectedFailures(true)) {
            var time = new SimulatedTime(new EventQueue(SeedRange.single(1)), failures);
            var run = new TieringRun(time, 1, Map.of("remote.delete.delay.ms", "86400000"));
            run.createTopics();
            for (int i = 0; i < BACKUPS; i++) {
                run.admin.job(new BackupJobRequest(), () -> false);
            }
            run.store.listings().clear();

            var sizes = new ArrayList<Integer>();
            for (int i = 0; i < CLIENTS; i++) {
                run.cluster
                        .connect(1)
                        .<ListBackupsResponse>send(
                                new ListBackupsRequest(),
                                0,
                                (response, failure) ->
                                        sizes.add(response.backups().size()));
            }
            time.await("all have their lists", () -> sizes.size() == CLIENTS);

            assertEquals(Collections.nCopies(CLIENTS, BACKUPS), sizes);
            int listings = run.store.listings().get(StoreLayout.BACKUPS);
            assertTrue(listings <= CLIENTS / 5, listings + " listings");
        }
    }
}
