package io.barnabas.broker.replication;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import io.barnabas.broker.transactions.LocalMarkerWriter;
import io.barnabas.broker.transactions.TransactionMarker;
import io.barnabas.protocol.ErrorCode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

/** A coordinator never repeats a marker that was confirmed, so that marker must survive a change of the leader. */
class MarkerReplicationTest {
    /** Enough for a few requests from one broker to another. */
    private static final int SOON_MS = 20;

    @TempDir
    private Path directory;

    @Test
    void aMarkerIsConfirmedOnlyWhenTheInSyncReplicasHaveIt() throws Exception {
        try (var cluster = new ReplicatedPartition(directory, 2, 1)) {
            cluster.pass(SOON_MS);
            var name = cluster.node(1).partition().name();
            var writer = new LocalMarkerWriter(cluster.node(1).partitions, "offsets", null);
            var marker = new TransactionMarker(7, (short) 1, true, 0, (short) 2);
            cluster.node(2).reachable = false;

            var written = writer.write(marker, List.of(name)).toCompletableFuture();
            cluster.pass(SOON_MS);
            assertFalse(written.isDone(), "only the leader has the marker");

            cluster.node(2).reachable = true;
            cluster.pass(2_000);
            assertEquals(Map.of(name, ErrorCode.NONE), written.getNow(null));
            assertEquals(1, cluster.node(2).partition().log().view().logEndOffset());
        }
    }
}
