package io.barnabas.broker.balance;

import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;

import io.barnabas.broker.planner.ThrottleRates;
import io.barnabas.protocol.move.MoveJobState;
import io.barnabas.protocol.move.MoveTask;
import io.barnabas.protocol.tier.StoreAccess;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class JobRulesTest {
    private static final int STUCK_S = CopyProgress.STUCK_MS / 1_000 + 2;
    private static final int SLOW_S = CopyProgress.SLOW_MS / 1_000 + 2;

    private BalanceWorld world;

    private void create(int brokers, int partitions, int replicas) {
        world = new BalanceWorld(brokers, partitions, replicas);
        world.automatic = false;
    }

    /** Moves t-0 from brokers 1 and 2 to 1 and 3. */
    private void beginOneMove() {
        create(3, 1, 2);
        world.copies = false;
        world.submit(MoveTask.remove(2));
        world.pass(2);
        assertEquals(List.of(3), world.partition(0).addingReplicas());
    }

    private void assertEnds(int seconds, String... obstacles) {
        world.pass(seconds);
        assertEquals(MoveJobState.ENDED, world.moves().job().state());
        assertEquals(
                List.of(obstacles),
                world.job().obstacles().stream().map(each -> each.subject()).toList());
        assertFalse(world.moves().isBusy());
    }

    @Test
    void aJobGoesOnUnderEachNewController() {
        create(2, 120, 2);
        world.start(3);
        world.submit(MoveTask.BALANCE);
        for (int i = 0; i < 10; i++) {
            world.pass(1);
            assertTrue(world.moving().size() <= 50);
            world.replaceController();
        }
        assertEnds(1);
        assertEquals(80, world.replicasOn(3));
        assertEquals(world.begun.size(), world.job().movesDone());
        assertEquals(80 * world.partitionBytes, world.job().bytesDone());
    }

    @Test
    void aMoveThatHasJustFinishedIsCountedOnce() {
        beginOneMove();
        assertEquals(1, world.job().movesLeft());
        world.apply(world.moves().job().toRecord().movesDone(1));
        assertEquals(0, world.job().movesLeft());
    }

    @Test
    void aTieredReplicaMovesToADiskThatHasRoomOnlyForWhatIsNotUploaded() {
        create(3, 1, 2);
        world.partitionBytes = BalanceWorld.DISK_BYTES / 2;
        world.otherBytes.put(3, BalanceWorld.DISK_BYTES / 2);
        world.newReplicaBytes = 1_000;
        world.submit(MoveTask.remove(2));

        assertEnds(10);
        assertEquals(1, world.replicasOn(3));
        assertEquals(1_000, world.job().bytesDone());
    }

    @Test
    void aRemovalMovesAllThatNeedsNoStore() {
        create(3, 120, 2);
        world.enableTiering();
        IntStream.range(0, 60).forEach(world.offloaded::add);
        world.unreadable.addAll(world.offloaded);
        world.submit(MoveTask.remove(2));
        world.pass(5);
        assertEquals(40, world.replicasOn(2));
        world.pass(5 * SLOW_S);
        assertEquals(MoveJobState.ENDED, world.moves().job().state());
        assertTrue(world.job().obstacles().get(0).reason().contains("needs the object store"));
    }

    @Test
    void aBrokerWithoutAStoreGetsNoTieredReplica() {
        create(2, 6, 2);
        world.enableTiering();
        world.storeAccess.put(3, StoreAccess.MISSING);
        world.start(3);
        world.submit(MoveTask.BALANCE);
        assertEnds(10, "broker 3");
        assertEquals(0, world.replicasOn(3));
    }

    @Test
    void aPausedJobOnlyFinishesItsMoves() {
        create(2, 120, 1);
        world.submit(MoveTask.replicate(List.of(), 2));
        world.pass(1);
        world.apply(world.moves().job().toRecord(MoveJobState.PAUSED));
        world.pass(100);
        assertEquals(50, world.begun.size());
        assertFalse(world.moves().isBusy());
    }

    @Test
    @Tag("slow")
    void noSingleDiskIsFilledBeyondTheLimit() {
        int moved = 0;
        int left = 0;
        for (int seed = 0; seed < 300; seed++) {
            var random = new Random(seed);
            create(1, 8, 1);
            IntStream.range(0, 8).forEach(index -> world.sizes.put(index, 1 + random.nextLong(250_000)));
            world.start(2);
            var before = List.of(random.nextLong(900_000), random.nextLong(800_000));
            world.otherBytes.put(2, before.get(0));
            world.secondDisks.put(2, before.get(1));
            world.submit(MoveTask.remove(1));
            world.pass(30);
            var staying = world.partitions().stream()
                    .filter(each -> each.replicas().contains(1))
                    .toList();
            assertEquals(staying.size(), world.job().obstacles().size(), "seed " + seed);
            for (int disk = 0; disk < 2; disk++) {
                long used = BalanceWorld.DISK_BYTES - world.disk(2, disk).freeBytes();
                assertTrue(used <= Math.max(800_000, before.get(disk)), "seed " + seed);
                assertTrue(
                        staying.stream().allMatch(each -> used + world.sizes.get(each.partition()) > 800_000),
                        "A replica would fit, with seed " + seed);
            }
            moved += world.replicasOn(2);
            left += staying.size();
        }
        assertTrue(moved > 0 && left > 0);
    }

    @Test
    void aMoveToADiskThatFillsIsGivenUp() {
        beginOneMove();
        world.otherBytes.put(3, 900_000L);
        assertEnds(5, "broker 3", "t-0", "broker 3");
        assertEquals(List.of(1, 2), world.partition(0).replicas());
    }

    @Test
    void aBalanceWhoseTargetCopiesNothingIsNotDone() {
        create(2, 6, 1);
        world.start(3);
        world.cutOff.add(3);
        world.submit(MoveTask.BALANCE);
        assertEnds(SLOW_S + 5, "broker 3");
        assertTrue(world.job().obstacles().get(0).reason().contains("has copied nothing"));
    }

    @Test
    void aRemovalGoesAroundSuchATarget() {
        create(2, 6, 1);
        world.start(3);
        world.cutOff.add(3);
        world.submit(MoveTask.remove(2));
        assertEnds(SLOW_S + 10);
        assertEquals(6, world.replicasOn(1));
    }

    @Test
    void aBrokerThatRestartsKeepsItsShare() {
        create(2, 6, 1);
        world.start(3);
        world.submit(MoveTask.BALANCE);
        world.stop(3);
        world.pass(JobRules.RETURN_MS / 1_000 - 1);
        assertEquals(
                List.of("Waiting up to 60 s for the brokers [3], which went down ..."),
                world.job().notices());
        world.start(3);
        assertEnds(5);
        assertEquals(2, world.replicasOn(3));
    }

    @Test
    void aBalanceThatHasLostABrokerIsNotDone() {
        create(2, 6, 1);
        world.start(3);
        world.submit(MoveTask.BALANCE);
        world.stop(3);
        assertEnds(JobRules.RETURN_MS / 1_000 + 5, "broker 3");
    }

    @Test
    void aJobDoesNotWaitForEverForAPartitionWithoutALeader() {
        beginOneMove();
        List.of(1, 2).forEach(world::stop);
        world.pass(JobRules.RETURN_MS / 1_000 + 5);
        assertEquals(
                List.of("t-0"),
                world.job().obstacles().stream().map(each -> each.subject()).toList());
    }

    @Test
    void aDiskIsRelievedOnlyOnceThoughItsReplicasAreDeletedLater() {
        create(4, 80, 1);
        world.partitionBytes = 20_000;
        world.otherBytes.put(1, 470_000L);
        world.submit(MoveTask.BALANCE);
        world.pass(1);
        world.otherBytes.put(1, 550_000L);
        world.pass(BalanceWorld.DELETE_DELAY_S);
        assertEquals(16, world.replicasOn(1));
        world.otherBytes.put(1, 470_000L);
        // It has no room for its share.
        assertEnds(10, "broker 1");
        assertEquals(16, world.replicasOn(1));
    }

    @Test
    void aFullHeapIsAnObstacle() {
        create(2, 1, 1);
        world.fullHeaps.add(2);
        world.submit(MoveTask.replicate(List.of(), 2));
        assertEnds(5, "broker 2", "t-0");
    }

    @Test
    void aTopicKeepsAsManyReplicasAsItsMinimumPromises() {
        create(2, 1, 2);
        world.submit(MoveTask.replicate(List.of(), 1));
        world.setForTopic("min.insync.replicas", "2");
        assertEnds(5, "t-0");
        assertEquals(List.of(), world.begun);
    }

    @Test
    void nothingMovesToADiskOfUnknownSize() {
        create(2, 1, 1);
        world.reports = false;
        world.submit(MoveTask.remove(1));
        assertEnds(JobRules.RETURN_MS / 1_000 + 5, "broker 1", "broker 2", "t-0");
    }

    @Test
    void aRepairTakesAPartitionFromAJob() {
        create(4, 1, 2);
        world.automatic = true;
        world.copies = false;
        world.submit(MoveTask.remove(2));
        world.pass(2);
        world.stop(1);
        world.pass(BalanceWorld.ABSENT_S + 5);
        assertEquals(List.of(1), world.partition(0).removingReplicas());
        world.copies = true;
        assertEnds(10);
        assertEquals(Set.of(3, 4), Set.copyOf(world.partition(0).replicas()));
    }

    @Test
    void theUserLearnsWhyAMoveIsStuck() {
        beginOneMove();
        world.stop(3);
        world.pass(STUCK_S);
        assertEquals(
                List.of(
                        "Waiting up to 60 s for the brokers [3], which went down ...",
                        "Stuck: t-0, because broker 3 is down. Start it. If it is gone for good, press Ctrl-C and run"
                                + " \"barnabas cluster remove 3\" first."),
                world.job().notices());

        beginOneMove();
        List.of(1, 2).forEach(world::stop);
        world.pass(STUCK_S);
        assertEquals(
                List.of("Stuck: t-0, because there is no leader to copy from."),
                world.job().notices());

        beginOneMove();
        write(SLOW_S, 100);
        assertTrue(world.job().notices().get(0).contains("do not catch up. New records alone need 200 B/s."));

        create(3, 1, 2);
        world.cutOff.add(3);
        world.otherBytes.put(3, 990_000L);
        world.reassign(0, List.of(1, 3));
        world.submit(MoveTask.BALANCE);
        world.pass(STUCK_S);
        assertTrue(world.job().notices().get(1).startsWith("Stuck: t-0, because the disk of broker 3 is too full."));
    }

    private void write(int seconds, long bytesPerSecond) {
        for (int i = 0; i < seconds; i++) {
            world.partitionBytes += bytesPerSecond;
            world.pass(1);
        }
    }

    @Test
    void aMoveThatGainsIsNotStuck() {
        beginOneMove();
        world.pass(SLOW_S);
        assertEquals(List.of(), world.job().notices());
        // A burst of writes is forgotten after a while.
        write(1, 500);
        world.pass(SLOW_S);
        assertEquals(List.of(), world.job().notices());
    }

    @Test
    void theThrottleCountsAllFollowersAndIgnoresDeletedSegments() {
        beginOneMove();
        write(10, 10_000);
        long raised = world.job().bytesPerSecond();
        assertTrue(ThrottleRates.suffices(raised, 20_000));
        write(1, -90_000);
        write(1, 10_000);
        assertEquals(raised, world.job().bytesPerSecond());
        world.pass(10);
        assertEquals(BalanceWorld.RATE, world.job().bytesPerSecond());
    }
}
