package io.barnabas.storage.compaction;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

import io.barnabas.storage.log.Batches;
import io.barnabas.storage.log.CompactionLeftovers;
import io.barnabas.storage.log.LogConfig;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Two replicas are in sync, but one of them does not compact its log for many days. */
class RemovalAgreementTest {
    private static final int SEGMENT_BYTES = 400;
    private static final int MANY_DAYS = 8;
    private static final long PRODUCER = 7;
    private static final short EPOCH = 0;

    private final AtomicLong clock = new AtomicLong(TimeUnit.DAYS.toMillis(10_000));
    private final RemovalAgreement agreement = new RemovalAgreement();
    private final List<SimulatedReplica> started = new ArrayList<>();
    private SimulatedReplica leader;
    private SimulatedReplica follower;

    @BeforeEach
    void start() throws IOException {
        leader = replica("leader");
        follower = replica("follower");
    }

    @AfterEach
    void stop() {
        started.forEach(SimulatedReplica::stop);
    }

    private SimulatedReplica replica(String name) throws IOException {
        var config = LogConfig.builder()
                .segmentBytes(SEGMENT_BYTES)
                .compact(true)
                .delete(false)
                .minCleanableDirtyRatio(0)
                .build();
        var replica = new SimulatedReplica(name, config, new Random(0), clock);
        started.add(replica);
        return replica;
    }

    private SimpleRecord record(String key, String value) {
        return new SimpleRecord(
                clock.get(),
                key.getBytes(StandardCharsets.UTF_8),
                value == null ? null : value.getBytes(StandardCharsets.UTF_8));
    }

    private long append(ByteBuffer batch) throws IOException {
        return leader.append(batch, 1, (short) 0);
    }

    /** Returns the offset of the marker. */
    private long commit(String key, String value) throws IOException {
        append(Batches.transactional(PRODUCER, EPOCH, 0, record(key, value)));
        return append(Batches.marker(PRODUCER, EPOCH, true, clock.get()));
    }

    /** Each day a segment is filled, these replicas compact their logs, and both learn the new limit. */
    private void passDays(int days, SimulatedReplica... compacting) throws IOException {
        for (int day = 0; day < days; day++) {
            clock.addAndGet(TimeUnit.DAYS.toMillis(1));
            append(Batches.of(record("other", "x".repeat(SEGMENT_BYTES - 100))));
            append(Batches.of(record("other", "x".repeat(100))));
            follower.catchUpWith(leader);
            for (var replica : compacting) {
                replica.log().expireProducers(clock.get());
                replica.compactAll();
            }
            var progress = List.of(CompactionProgress.of(leader.log()), CompactionProgress.of(follower.log()));
            leader.limit = agreement.limit(progress, clock.get(), leader.view().logEndOffset());
            follower.limit = leader.limit;
        }
    }

    /** A new replica copies the first batch from the follower, and after an election the rest from the leader. */
    private void assertThatANewReplicaAgrees() throws IOException {
        var added = replica("added");
        added.copyFrom(follower, 1);
        added.catchUpWith(leader);
        assertEquals(added.view().logEndOffset(), added.view().lastStableOffset(), "the last stable offset");
        assertEquals(leader.latestCommittedValues(), added.latestCommittedValues());
    }

    private void assertThatAllIsRemovedWhenBothCompact() throws IOException {
        passDays(MANY_DAYS, leader, follower);
        assertEquals(Set.of(), leader.tombstonesAndMarkers());
        assertEquals(Set.of(), follower.tombstonesAndMarkers());
        assertEquals(0, leader.log().remains().heldRecords());
    }

    @Test
    void aTombstoneStaysWhileAnotherReplicaHasTheValue() throws IOException {
        append(Batches.of(record("key", "value")));
        long tombstone = append(Batches.of(record("key", null)));
        passDays(MANY_DAYS, leader);
        assertEquals(
                new CompactionLeftovers(
                        leader.log().cleanedOffset(),
                        1,
                        tombstone,
                        leader.log().remains().waiting()),
                leader.log().remains());
        assertThatANewReplicaAgrees();
        assertThatAllIsRemovedWhenBothCompact();
    }

    /** A consumer may read the value from the follower until that compacts its log, and then go on at the leader. */
    @Test
    void theRetentionOfATombstoneStartsWhenNoReplicaHasTheValue() throws IOException {
        append(Batches.of(record("key", "value")));
        long tombstone = append(Batches.of(record("key", null)));
        passDays(MANY_DAYS, leader);
        passDays(2, leader, follower);
        assertTrue(leader.tombstonesAndMarkers().contains(tombstone));
        passDays(1, leader, follower);
        assertFalse(leader.tombstonesAndMarkers().contains(tombstone));
    }

    @Test
    void aCommitMarkerStaysWhileAnotherReplicaHasARecordThatWasReplacedLater() throws IOException {
        commit("key", "old");
        passDays(2, leader, follower);
        append(Batches.of(record("key", "new")));
        passDays(MANY_DAYS, leader);
        assertThatANewReplicaAgrees();
        assertThatAllIsRemovedWhenBothCompact();
    }

    @Test
    void aCommitMarkerStaysWhileAnotherReplicaHasATombstoneOfItsTransaction() throws IOException {
        commit("key", null);
        for (int day = 0; day < MANY_DAYS; day++) {
            // After a restart, the follower compacts its log before it has learned the limit.
            follower.restart();
            passDays(1, leader, follower);
        }
        assertThatANewReplicaAgrees();
        assertThatAllIsRemovedWhenBothCompact();
    }
}
