package io.barnabas.metadata.quorum;

import java.nio.file.Path;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertNull;

/** The disk of one of three voters hangs in fsync, for more batches than JRaft queues for it. */
@Timeout(300)
@Tag("slow")
class HungVoterTest {
    @TempDir
    Path home;

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theOthersGoOnAndItReturns(boolean leads) throws Exception {
        try (var cluster = new FaultyCluster(home, 1, 2_000)) {
            int leader = cluster.awaitLeader();
            cluster.check();
            int hung = leads ? leader : leader % 3 + 1;
            cluster.disk(hung).hang();
            try {
                for (int i = 0; i < JRaftOptions.RING_ENTRIES + 100; i++) {
                    Await.until("the quorum commits batch " + i, cluster::commits);
                }
            } finally {
                cluster.disk(hung).free();
            }
            cluster.check();
            assertNull(cluster.fatal(hung));
        }
    }
}
