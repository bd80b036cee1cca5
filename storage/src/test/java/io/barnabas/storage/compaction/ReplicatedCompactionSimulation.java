package io.barnabas.storage.compaction;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.LongStream;

import io.barnabas.harness.NewSeeds;
import io.barnabas.harness.SeedRange;
import io.barnabas.storage.log.Batches;
import io.barnabas.storage.log.LogConfig;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.fail;

/**
 * Writes transactions to a partition with three replicas. Each broker compacts its log at other times. Brokers restart,
 * the leader changes, followers truncate, producers expire, and old records are deleted. One replica is out of sync: it
 * copies only some batches now and then, for longer than {@code delete.retention.ms}, and may lose its disk. All replicas
 * must have the right last stable offset, and a consumer with {@code read_committed} must see the latest committed value
 * of each key. In the end, tombstones and needless markers must disappear.
 *
 * <p>Run a single seed with {@code -Dseed=N}. The long test runs as many as {@code -Dseeds=N} says.
 */
@Tag("suite-simulations")
@Tag("slow")
class ReplicatedCompactionSimulation {
    /** A strong reference. Without it, the logger could be collected and lose its level. */
    private static final Logger QUIET = Logger.getLogger("io.barnabas.storage");

    private static final int FIXED_SEEDS = 10;
    private static final int RANDOM_SEEDS = 3;
    private static final int EVENTS = 600;
    private static final int SHOWN_EVENTS = 40;
    private static final int MOST_PRODUCERS = 4;
    private static final int MOST_DAYS_TO_REMOVE = 12;

    @BeforeAll
    static void silenceLogging() {
        QUIET.setLevel(SeedRange.isOneChosen() ? null : Level.OFF);
    }

    @AfterAll
    static void restoreLogging() {
        QUIET.setLevel(null);
    }

    @Test
    void replicasShowTheLatestCommittedValues() {
        SeedRange.of(0, FIXED_SEEDS).stream().forEach(ReplicatedCompactionSimulation::runSeed);
        if (!SeedRange.isOneChosen()) {
            new Random(1).longs(RANDOM_SEEDS, 0, Long.MAX_VALUE).forEach(ReplicatedCompactionSimulation::runSeed);
        }
    }

    @Test
    @Tag("long")
    void replicasShowTheLatestCommittedValuesForManySeeds() {
        NewSeeds.run(200, seeds -> seeds.stream().forEach(ReplicatedCompactionSimulation::runSeed));
    }

    private static void runSeed(long seed) {
        var events = new ArrayList<String>();
        try {
            new Run(seed, events).run();
        } catch (Exception | AssertionError e) {
            var last = events.subList(Math.max(0, events.size() - SHOWN_EVENTS), events.size());
            throw new AssertionError(
                    "Seed " + seed + " fails after " + events.size() + " events: " + e.getMessage()
                            + "\nThe last events:\n" + String.join("\n", last),
                    e);
        }
    }

    /** A record's key and value. The value is null in a tombstone. */
    private record KeyValue(String key, String value) {
        @Override
        public String toString() {
            return key + "=" + value;
        }
    }

    /** A transactional producer. */
    private static final class Producer {
        final long id;
        /** Whether each transaction has an epoch of its own, as with {@code transaction.version=2}. */
        final boolean newEpochPerTransaction;

        /** The records of the open transaction by offset; empty if no transaction is open. */
        final TreeMap<Long, KeyValue> uncommitted = new TreeMap<>();

        short epoch;
        int nextSequence;

        Producer(long id, boolean newEpochPerTransaction) {
            this.id = id;
            this.newEpochPerTransaction = newEpochPerTransaction;
        }

        boolean hasOpenTransaction() {
            return !uncommitted.isEmpty();
        }
    }

    private static final class Run {
        final Random random;
        final List<String> events;
        final AtomicLong clock = new AtomicLong(TimeUnit.DAYS.toMillis(10_000));
        final int keyCount;
        final int segmentBytes;
        final boolean deletesOldRecords;
        final List<Producer> producers;
        final TreeMap<Long, KeyValue> committed = new TreeMap<>();
        SimulatedReplica leader;
        SimulatedReplica follower;
        SimulatedReplica straggler;
        RemovalAgreement agreement = new RemovalAgreement();
        int leaderEpoch = 1;
        int nextValue;

        Run(long seed, List<String> events) throws IOException {
            this.events = events;
            random = new Random(seed);
            keyCount = 4 + random.nextInt(random.nextBoolean() ? 10 : 60);
            deletesOldRecords = random.nextBoolean();
            producers = LongStream.rangeClosed(1, 1 + random.nextInt(MOST_PRODUCERS))
                    .mapToObj(id -> new Producer(id, random.nextBoolean()))
                    .toList();
            segmentBytes = 300 + random.nextInt(1_500);
            var config = LogConfig.builder()
                    .segmentBytes(segmentBytes)
                    .indexIntervalBytes(50 + random.nextInt(400))
                    .compact(true)
                    .delete(deletesOldRecords)
                    .retentionMs(TimeUnit.DAYS.toMillis(3))
                    .minCleanableDirtyRatio(0)
                    .build();
            leader = new SimulatedReplica("A", config, random, clock);
            follower = new SimulatedReplica("B", config, random, clock);
            straggler = new SimulatedReplica("C", config, random, clock);
        }

        void run() throws Exception {
            try {
                while (events.size() < EVENTS) {
                    causeEvent();
                }
                bringStragglerInSync();
                verifyThatNothingStaysForEver();
            } finally {
                straggler.stop();
                leader.stop();
                follower.stop();
            }
        }

        void causeEvent() throws Exception {
            switch (random.nextInt(56)) {
                case 0 -> replicateAndVerify();
                case 1 -> changeLeader();
                case 2 -> letHoursPass();
                case 3 -> moveToOtherLogDirectory(anyReplica());
                case 4 -> deleteRecords();
                case 5, 6 -> truncateFollower();
                case 7, 8 -> restart(anyReplica());
                case 9, 10 -> compact(anyReplica());
                case 11, 12 -> replicate();
                case 13, 14, 15, 16, 17, 18, 19 -> endTransaction(anyProducer());
                case 20, 21, 22, 23, 24, 25 -> agreeOnRemoval();
                case 26, 27, 28, 29, 30, 31 -> compact(anyReplica());
                case 32, 33 -> moveStraggler();
                case 34, 35 -> letHoursPass();
                case 36 -> leaveStragglerBehind();
                case 37 -> changeLeader();
                default -> write();
            }
        }

        /** With few producers, most records are written without a transaction, so that all producers can expire. */
        void write() throws IOException {
            if (random.nextInt(MOST_PRODUCERS + 1) < producers.size()) {
                writeInTransaction(anyProducer());
            } else {
                writeWithoutTransaction();
            }
        }

        SimulatedReplica anyReplica() {
            return replicas().get(random.nextInt(replicas().size()));
        }

        List<SimulatedReplica> replicas() {
            return List.of(leader, follower, straggler);
        }

        /** Anything may happen to the followers before they answer, and they may miss the result. */
        void agreeOnRemoval() throws IOException {
            var progress = new ArrayList<CompactionProgress>();
            progress.add(CompactionProgress.of(leader.log()));
            for (var replica : List.of(follower, straggler)) {
                progress.add(CompactionProgress.of(replica.log()));
                if (random.nextInt(100) == 0) {
                    replaceStraggler();
                }
            }
            var limit = agreement.limit(progress, clock.get(), leader.view().logEndOffset());
            events.add("the replicas agree on " + limit);
            for (var replica : replicas()) {
                if (random.nextInt(8) > 0) {
                    replica.limit = limit;
                }
            }
        }

        void moveStraggler() throws IOException {
            switch (random.nextInt(5)) {
                case 0 -> replaceStraggler();
                case 1, 2 -> bringStragglerInSync();
                default -> letStragglerCopy();
            }
        }

        /** The leader compacts its log several times before the straggler gets the ends of its open transactions. */
        void leaveStragglerBehind() throws IOException {
            letStragglerCopy();
            for (var producer : producers) {
                endTransaction(producer);
            }
            for (int round = random.nextInt(6); round > 0; round--) {
                for (int i = 0; i < 8; i++) {
                    writeWithoutTransaction();
                }
                letHoursPass();
                agreeOnRemoval();
                compact(leader);
            }
            bringStragglerInSync();
        }

        void letStragglerCopy() throws IOException {
            straggler.copyFrom(leader, 1 + random.nextInt(random.nextBoolean() ? 4 : 40));
            events.add(straggler + " copies up to offset " + straggler.view().logEndOffset());
        }

        void replaceStraggler() throws IOException {
            events.add(straggler + " loses its disk");
            straggler.loseDisk();
            letStragglerCopy();
        }

        /** It takes the place of the other follower. */
        void bringStragglerInSync() throws IOException {
            replicateAndVerify();
            var next = follower;
            follower = straggler;
            straggler = next;
            replicateAndVerify();
        }

        void verifyThatNothingStaysForEver() throws IOException {
            for (var producer : producers) {
                endTransaction(producer);
            }
            // Replaces the records of all transactions, so that no marker is needed any more.
            for (int key = 0; key < keyCount; key++) {
                write(List.of(new KeyValue("key" + key, null)));
            }
            for (int day = 0; day < MOST_DAYS_TO_REMOVE; day++) {
                clock.addAndGet(TimeUnit.DAYS.toMillis(1));
                // Fills a segment.
                write(List.of(new KeyValue("other", "x".repeat(segmentBytes - 100))));
                write(List.of(new KeyValue("other", "x".repeat(100))));
                follower.catchUpWith(leader);
                straggler.catchUpWith(leader);
                var progress = new ArrayList<CompactionProgress>();
                for (var replica : replicas()) {
                    replica.log().expireProducers(clock.get());
                    replica.compactAll();
                    progress.add(CompactionProgress.of(replica.log()));
                }
                var limit = agreement.limit(progress, clock.get(), leader.view().logEndOffset());
                replicas().forEach(replica -> replica.limit = limit);
            }
            for (var replica : replicas()) {
                verifyValues(replica);
                assertEquals(Set.of(), replica.tombstonesAndMarkers(), "tombstones and markers of " + replica);
            }
        }

        Producer anyProducer() {
            return producers.get(random.nextInt(producers.size()));
        }

        void writeWithoutTransaction() throws IOException {
            write(randomRecords());
        }

        void write(List<KeyValue> records) throws IOException {
            long offset = leader.append(Batches.of(toSend(records)), leaderEpoch, (short) 0);
            committed.putAll(byOffset(records, offset));
            events.add(records + " at offset " + offset);
        }

        void writeInTransaction(Producer producer) throws IOException {
            var records = randomRecords();
            var batch = Batches.transactional(producer.id, producer.epoch, producer.nextSequence, toSend(records));
            long offset = leader.append(batch, leaderEpoch, (short) 0);
            producer.nextSequence += records.size();
            producer.uncommitted.putAll(byOffset(records, offset));
            events.add(records + " at offset " + offset + " in a transaction of producer " + producer.id);
        }

        void endTransaction(Producer producer) throws IOException {
            if (!producer.hasOpenTransaction()) {
                return;
            }
            if (producer.newEpochPerTransaction) {
                producer.epoch++;
                producer.nextSequence = 0;
            }
            boolean commit = random.nextBoolean();
            var marker = Batches.marker(producer.id, producer.epoch, commit, clock.get());
            long offset = leader.append(marker, leaderEpoch, (short) (producer.newEpochPerTransaction ? 2 : 0));
            if (commit) {
                committed.putAll(producer.uncommitted);
            }
            producer.uncommitted.clear();
            events.add("producer " + producer.id + (commit ? " commits" : " aborts") + " at offset " + offset);
        }

        List<KeyValue> randomRecords() {
            var records = new ArrayList<KeyValue>();
            int count = 1 + random.nextInt(3);
            for (int i = 0; i < count; i++) {
                boolean tombstone = random.nextInt(6) == 0;
                records.add(new KeyValue("key" + random.nextInt(keyCount), tombstone ? null : "value" + nextValue++));
            }
            return records;
        }

        SimpleRecord[] toSend(List<KeyValue> records) {
            return records.stream()
                    .map(record -> new SimpleRecord(clock.get(), bytes(record.key()), bytes(record.value())))
                    .toArray(SimpleRecord[]::new);
        }

        static byte[] bytes(String text) {
            return text == null ? null : text.getBytes(StandardCharsets.UTF_8);
        }

        static Map<Long, KeyValue> byOffset(List<KeyValue> records, long baseOffset) {
            var byOffset = new TreeMap<Long, KeyValue>();
            for (int i = 0; i < records.size(); i++) {
                byOffset.put(baseOffset + i, records.get(i));
            }
            return byOffset;
        }

        void replicate() throws IOException {
            follower.catchUpWith(leader);
            events.add(follower + " catches up");
            verifyLastStableOffset(leader);
            verifyLastStableOffset(follower);
        }

        void compact(SimulatedReplica replica) {
            events.add(replica + " compacts its log");
            replica.compact();
        }

        void restart(SimulatedReplica replica) throws IOException {
            if (random.nextInt(3) == 0) {
                events.add(replica + " loses power while it compacts");
                replica.losePowerAndStart();
                return;
            }
            boolean clean = random.nextBoolean();
            events.add(replica + (clean ? " restarts" : " is killed and starts again"));
            if (clean) {
                replica.restart();
            } else {
                replica.killAndStart();
            }
        }

        void moveToOtherLogDirectory(SimulatedReplica replica) throws Exception {
            events.add(replica + " moves to another log directory");
            replica.moveToOtherLogDirectory();
        }

        void changeLeader() throws IOException {
            replicate();
            var next = follower;
            follower = leader;
            leader = next;
            leader.log().startEpoch(++leaderEpoch);
            agreement = new RemovalAgreement();
            replicas().forEach(replica -> replica.limit = RemovalLimit.UNKNOWN);
            events.add(leader + " becomes the leader");
        }

        /** Producers expire, and delete horizons pass. */
        void letHoursPass() throws IOException {
            replicate();
            int hours = random.nextInt(48);
            clock.addAndGet(TimeUnit.HOURS.toMillis(hours));
            events.add(hours + " hours pass");
            for (var replica : replicas()) {
                if (random.nextBoolean()) {
                    replica.log().expireProducers(clock.get());
                    events.add(replica + " forgets expired producers");
                }
                if (deletesOldRecords && random.nextBoolean()) {
                    replica.log().deleteSegmentsUpTo(replica.log().deletableUpTo(clock.get()), clock.get());
                    events.add(replica + " deletes old segments: " + replica.view());
                }
            }
        }

        /** The follower was the leader for a moment, and wrote batches that the next leader does not have. */
        void truncateFollower() throws IOException {
            replicate();
            long end = follower.view().logEndOffset();
            boolean withTransactions = random.nextBoolean();
            int batches = 1 + random.nextInt(4);
            for (int i = 0; i < batches; i++) {
                var batch = withTransactions ? transactionalBatch(anyProducer()) : Batches.of(toSend(randomRecords()));
                follower.append(batch, leaderEpoch, (short) 0);
            }
            events.add(follower + " truncates its log to " + end + ". It had " + batches + " more batches, "
                    + (withTransactions ? "with" : "without") + " transactions");
            follower.log().truncateTo(end, clock.get());
            verifyLastStableOffset(follower);
        }

        ByteBuffer transactionalBatch(Producer producer) {
            return random.nextBoolean()
                    ? Batches.marker(producer.id, producer.epoch, random.nextBoolean(), clock.get())
                    : Batches.transactional(
                            producer.id, producer.epoch, producer.nextSequence, toSend(randomRecords()));
        }

        void deleteRecords() throws IOException {
            var view = leader.view();
            int deletable = (int) (view.highWatermark() - view.logStartOffset());
            if (deletesOldRecords && deletable > 0) {
                long offset = view.logStartOffset() + 1 + random.nextInt(deletable);
                leader.log().advanceLogStart(offset);
                events.add("a client deletes the records before offset " + offset);
            }
        }

        void replicateAndVerify() throws IOException {
            replicate();
            verifyValues(leader);
            verifyValues(follower);
        }

        /** The last stable offset is the first offset of an open transaction, or else the high watermark. */
        void verifyLastStableOffset(SimulatedReplica replica) {
            var view = replica.view();
            long lowest = view.highWatermark();
            long highest = view.highWatermark();
            for (var producer : producers) {
                if (producer.hasOpenTransaction()) {
                    lowest = Math.min(lowest, Math.max(producer.uncommitted.firstKey(), view.logStartOffset()));
                    // After a restart, the log may not know the deleted records of a transaction.
                    var firstLeft = producer.uncommitted.ceilingKey(view.logStartOffset());
                    highest = firstLeft == null ? highest : Math.min(highest, firstLeft);
                }
            }
            long found = view.lastStableOffset();
            if (found < lowest || found > highest) {
                fail("The last stable offset of " + replica + " should be " + lowest
                        + (lowest == highest ? "" : " to " + highest) + ": " + view);
            }
        }

        void verifyValues(SimulatedReplica replica) throws IOException {
            var view = replica.view();
            assertEquals(
                    latestValues(view.logStartOffset(), view.lastStableOffset()),
                    replica.latestCommittedValues(),
                    () -> "A consumer of " + replica + " sees wrong values: " + view);
            var aborted = replica.committedOffsets();
            aborted.removeAll(committed.keySet());
            assertEquals(Set.of(), aborted, "offsets of aborted records that a consumer of " + replica + " sees");
        }

        Map<String, String> latestValues(long from, long to) {
            var latest = new TreeMap<String, String>();
            committed.subMap(from, to).values().forEach(record -> {
                if (record.value() == null) {
                    latest.remove(record.key());
                } else {
                    latest.put(record.key(), record.value());
                }
            });
            return latest;
        }
    }
}
