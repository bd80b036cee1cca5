package io.barnabas.storage.compaction;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.logging.Level;
import java.util.logging.Logger;

import io.barnabas.storage.log.Batches;
import io.barnabas.storage.log.LogConfig;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static io.barnabas.storage.log.Batches.record;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Tombstones and markers that wait for their removal do not put off the compaction that removes them. */
@Tag("slow")
class WaitingRecordsTest {
    /** A strong reference. Without it, the logger could be collected and lose its level. */
    private static final Logger QUIET = Logger.getLogger("io.barnabas.storage");

    private static final long DAY_MS = TimeUnit.DAYS.toMillis(1);
    private static final int EACH_DAY = 10;
    private static final int MOST_DAYS_KEPT = 6;
    private static final LogConfig DAILY = LogConfig.builder()
            .compact(true)
            .delete(false)
            .segmentMs(DAY_MS - 1)
            .deleteRetentionMs(DAY_MS)
            .build();

    private final AtomicLong clock = new AtomicLong(10_000 * DAY_MS);
    private final List<SimulatedReplica> replicas = new ArrayList<>();
    private RemovalAgreement agreement = new RemovalAgreement();
    private boolean agrees = true;
    private int sequence;
    private int compactions;

    private interface Write {
        void once() throws IOException;
    }

    @BeforeEach
    void quiet() {
        QUIET.setLevel(Level.OFF);
    }

    @AfterEach
    void stop() {
        QUIET.setLevel(null);
        replicas.forEach(SimulatedReplica::stop);
    }

    private void start(LogConfig config) throws IOException {
        for (var name : List.of("A", "B", "C")) {
            replicas.add(new SimulatedReplica(name, config, new Random(1), clock));
        }
    }

    private SimulatedReplica leader() {
        return replicas.get(0);
    }

    private void append(ByteBuffer batch) throws IOException {
        leader().append(batch, 1, (short) 0);
    }

    private void transaction() throws IOException {
        transaction("group");
    }

    private void transaction(String key) throws IOException {
        append(Batches.transactional(7, (short) 0, sequence++, record(clock.get(), key, "offset")));
        append(Batches.marker(7, (short) 0, true, clock.get()));
    }

    private void deletion() throws IOException {
        append(Batches.of(record(clock.get(), "key" + sequence++, null)));
    }

    private void passDays(int days, Write write) throws IOException {
        for (int day = 0; day < days; day++) {
            clock.addAndGet(DAY_MS);
            for (int i = 0; i < EACH_DAY; i++) {
                write.once();
            }
            replicate();
            compactAndAgree();
        }
    }

    private void replicate() throws IOException {
        replicas.get(1).catchUpWith(leader());
        replicas.get(2).catchUpWith(leader());
    }

    private void compactAndAgree() {
        for (int round = 0; round < 4; round++) {
            clock.incrementAndGet();
            replicas.forEach(replica -> compactions += replica.compactAll() ? 1 : 0);
            agree();
        }
    }

    private void agree() {
        if (agrees) {
            var progress = replicas.stream()
                    .map(replica -> CompactionProgress.of(replica.log()))
                    .toList();
            var limit = agreement.limit(progress, clock.get(), leader().view().logEndOffset());
            replicas.forEach(replica -> replica.limit = limit);
        }
    }

    private void restartAll() throws IOException {
        agreement = new RemovalAgreement();
        for (var replica : replicas) {
            replica.restart();
        }
    }

    private void assertKeptAtMost(int days) throws IOException {
        for (var replica : replicas) {
            int kept = replica.tombstonesAndMarkers().size();
            assertTrue(kept <= days * EACH_DAY, replica + " keeps those of " + kept / EACH_DAY + " days");
        }
    }

    @Test
    void theMarkersOfSmallTransactionsLevelOff() throws IOException {
        start(DAILY);
        for (int day = 0; day < 60; day++) {
            passDays(1, this::transaction);
            assertKeptAtMost(MOST_DAYS_KEPT);
        }
    }

    @Test
    void tombstonesLevelOff() throws IOException {
        start(DAILY);
        for (int day = 0; day < 60; day++) {
            passDays(1, this::deletion);
            assertKeptAtMost(MOST_DAYS_KEPT);
        }
    }

    /** Each restart forgets what the replicas have agreed on, and what waits in the log. */
    @Test
    void markersLevelOffAlthoughTheBrokersRestartAfterEachSegment() throws IOException {
        start(DAILY.with().segmentMs(7 * DAY_MS - 1).build());
        passDays(3, this::transaction);
        for (int week = 0; week < 16; week++) {
            passDays(7, this::transaction);
            restartAll();
            assertKeptAtMost(5 * 7);
        }
    }

    @Test
    void aLogThatHasGrownShrinksAfterARestart() throws IOException {
        start(DAILY.with().minCleanableDirtyRatio(0).build());
        agrees = false;
        passDays(40, this::transaction);
        restartAll();
        replicas.forEach(replica -> replica.log().reconfigure(DAILY));
        agrees = true;
        passDays(MOST_DAYS_KEPT, this::transaction);
        assertKeptAtMost(MOST_DAYS_KEPT);
    }

    @Test
    void newRecordsWithOldTimestampsDoNotRollTheLog() throws IOException {
        start(DAILY.with().minCleanableDirtyRatio(0).build());
        agrees = false;
        passDays(40, this::transaction);
        replicas.forEach(replica -> replica.log().reconfigure(DAILY));
        agrees = true;
        compactAndAgree();
        agrees = false;
        clock.addAndGet(2 * DAY_MS);
        long active = leader().view().active().baseOffset();
        for (int i = 0; i < 5; i++) {
            append(Batches.of(record(clock.get() - 2 * DAY_MS, "key", "value")));
            leader().view().active().log().backdate(clock.get());
            leader().compactAll();
        }
        assertEquals(active, leader().view().active().baseOffset());
    }

    @Test
    void tombstonesGoWithoutNewRecordsButNotBeforeTheirTime() throws IOException {
        start(DAILY.with().deleteRetentionMs(3 * DAY_MS).build());
        passDays(1, this::deletion);
        passDays(1, () -> append(Batches.of(record(clock.get(), "key", "value"))));
        passDays(2, () -> {});
        assertEquals(EACH_DAY, leader().tombstonesAndMarkers().size());
        passDays(1, () -> {});
        assertKeptAtMost(0);
        compactions = 0;
        passDays(5, () -> {});
        assertEquals(0, compactions);
    }

    /** The marker must stay, but looks needless to a sample, which knows no aborted transactions. */
    @Test
    void anEstimateStartsAtMostOneCompaction() throws IOException {
        start(DAILY);
        append(Batches.transactional(7, (short) 0, 0, record(clock.get(), "key", "aborted")));
        append(Batches.marker(7, (short) 0, false, clock.get()));
        replicate();
        for (var replica : replicas) {
            replica.log().skipTo(2, clock.get());
        }
        compactAndAgree();
        assertEquals(replicas.size(), compactions);
        restartAll();
        compactAndAgree();
        assertEquals(2 * replicas.size(), compactions);
    }

    /** A replica with a new disk compacts in other weeks than the others, and each week has another leader epoch. */
    @Test
    void markersLevelOffAlthoughTheReplicasAreOutOfStep() throws IOException {
        start(DAILY.with().segmentMs(7 * DAY_MS - 1).build());
        var random = new Random(1);
        for (int day = 1; day <= 210; day++) {
            passDays(1, () -> transaction("group" + random.nextInt(250)));
            if (day == 45) {
                replicas.get(1).loseDisk();
            }
            if (day % 7 == 3) {
                restartAll();
            }
        }
        assertKeptAtMost(90);
    }

    @Test
    void aLogThatHasGrownShrinksWithoutNewRecords() throws IOException {
        start(DAILY.with().minCleanableDirtyRatio(0).build());
        agrees = false;
        passDays(40, this::transaction);
        replicas.forEach(replica -> replica.log().reconfigure(DAILY));
        agrees = true;
        passDays(1, () -> {});
        restartAll();
        passDays(4, () -> {});
        assertKeptAtMost(1);
    }

    @Test
    void whatCannotGoIsNotRewrittenWithEachSegment() throws IOException {
        start(DAILY);
        agrees = false;
        passDays(64, this::transaction);
        assertEquals(64 * EACH_DAY, leader().tombstonesAndMarkers().size());
        assertTrue(compactions <= 12 * replicas.size(), compactions + " compactions");
    }

    @Test
    void tombstonesThatStayForLongCountAsClean() throws IOException {
        start(DAILY.with().deleteRetentionMs(1_000 * DAY_MS).build());
        passDays(64, this::deletion);
        assertEquals(64 * EACH_DAY, leader().tombstonesAndMarkers().size());
        assertTrue(compactions <= 16 * replicas.size(), compactions + " compactions");
    }
}
