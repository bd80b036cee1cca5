package io.barnabas.broker.balance;

import java.util.List;
import java.util.Random;

import io.barnabas.broker.balance.BalanceStatus.State;
import io.barnabas.metadata.controller.LegacyMoveNote;
import io.barnabas.metadata.image.BarnabasVersion;
import io.barnabas.metadata.image.MoveCause;
import io.barnabas.metadata.image.ReplicaMove;
import io.barnabas.protocol.move.MoveTask;
import io.barnabas.protocol.tier.StoreAccess;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static io.barnabas.broker.balance.BalanceWorld.ABSENT_S;
import static io.barnabas.broker.balance.BalanceWorld.MAX_MOVES;
import static io.barnabas.broker.balance.BalanceWorld.PAUSE_S;
import static io.barnabas.broker.balance.BalanceWorld.STABLE_S;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Tag("slow")
class BalanceRulesTest {
    private static final int LONG_S = 2 * PAUSE_S;

    private static BalanceWorld settled(int brokers, int partitions, int replicas) {
        var world = new BalanceWorld(brokers, partitions, replicas);
        world.pass(2 * STABLE_S);
        assertEquals(State.IDLE, world.status().state());
        assertNoMoves(world, 0);
        return world;
    }

    private static void assertNoMoves(BalanceWorld world, int seconds) {
        var before = List.copyOf(world.begun);
        world.pass(seconds);
        assertEquals(seconds == 0 ? List.of() : before, world.begun);
    }

    /** Returns a cluster in which the first moves to the new broker 4 are under way. */
    private static BalanceWorld filling() {
        var world = settled(3, 12, 2);
        world.copies = false;
        world.start(4);
        world.pass(STABLE_S + 1);
        assertEquals(MAX_MOVES, world.moving().size());
        return world;
    }

    @Test
    void aNewBrokerGetsItsShareOnceItIsStable() {
        var world = settled(3, 12, 2);
        world.start(4);
        assertNoMoves(world, STABLE_S - 1);
        world.pass(5 * STABLE_S);
        for (int id = 1; id <= 4; id++) {
            assertEquals(6, world.replicasOn(id));
        }
        assertNoMoves(world, LONG_S);
        assertEquals(State.IDLE, world.status().state());
    }

    @Test
    void fewMovesRunAtATime() {
        var world = filling();
        assertNoMoves(world, LONG_S);
        assertEquals(State.MOVING, world.status().state());
        assertTrue(world.status().waiting() > 0);
    }

    @Test
    void aBrokerThatStaysAwayIsReplaced() {
        var world = settled(4, 12, 3);
        world.stop(4);
        assertNoMoves(world, ABSENT_S - 1);
        assertEquals(State.WAITING, world.status().state());
        world.pass(10);
        assertEquals(0, world.replicasOn(4));
        assertEquals(9, world.begun.size());
        world.begun.forEach(step -> assertTrue(step.reason().startsWith("Broker 4 has been away"), step.reason()));
    }

    @Test
    void anUnregisteredBrokerIsReplacedToo() {
        var world = settled(4, 12, 2);
        world.unregister(4);
        assertNoMoves(world, ABSENT_S - 1);
        world.pass(10);
        assertEquals(0, world.replicasOn(4));
    }

    @Test
    void aRollingRestartMovesNothing() {
        var world = settled(4, 12, 2);
        for (int id = 1; id <= 4; id++) {
            world.stop(id);
            world.pass(ABSENT_S - 1);
            world.start(id);
            world.pass(1 + id * STABLE_S / 2);
        }
        world.pass(LONG_S);
        assertNoMoves(world, 0);
    }

    @Test
    void nothingHappensWhileManyBrokersAreAway() {
        var world = settled(6, 12, 3);
        world.stop(1);
        world.stop(4);
        assertNoMoves(world, LONG_S);
        assertEquals(State.BLOCKED, world.status().state());
        world.start(4);
        world.pass(3 * STABLE_S);
        assertEquals(0, world.replicasOn(1));
    }

    @Test
    void aMoveToABrokerThatDiedDoesNotBlockTheRepairOfAnother() {
        var world = filling();
        world.stop(4);
        world.stop(3);
        world.pass(2 * STABLE_S);
        assertEquals(0, world.replicasOn(4));
        world.copies = true;
        world.pass(2 * ABSENT_S);
        assertEquals(0, world.replicasOn(3));
    }

    @Test
    void anEmptiedBrokerDoesNotCountAsAway() {
        var world = settled(5, 10, 2);
        world.stop(5);
        world.pass(2 * ABSENT_S);
        world.stop(4);
        world.pass(2 * ABSENT_S);
        assertEquals(0, world.replicasOn(4));
    }

    @Test
    void theOnlyCopyStaysOnItsBroker() {
        var world = settled(3, 6, 1);
        world.stop(3);
        assertNoMoves(world, LONG_S);
        assertEquals(State.BLOCKED, world.status().state());
        assertTrue(world.status().sentence().contains("t-2"), world.status().sentence());
    }

    @Test
    void aRepairWithoutATargetWaitsForANewBroker() {
        var world = settled(3, 6, 3);
        world.stop(3);
        world.pass(2 * ABSENT_S);
        assertEquals(State.BLOCKED, world.status().state());
        world.start(4);
        world.pass(STABLE_S + 10);
        assertEquals(0, world.replicasOn(3));
    }

    @Test
    void aBrokerThatFlapsGetsNothing() {
        var world = settled(3, 12, 2);
        for (int i = 0; i < 10; i++) {
            world.start(4);
            world.pass(STABLE_S - 1);
            // The controller does not look at the cluster before it is back.
            world.stop(4);
        }
        assertNoMoves(world, 0);
    }

    @Test
    void aBrokerThatFlapsSlowlyIsNotFilledAgainAndAgain() {
        var world = settled(4, 12, 2);
        for (int i = 0; i < 8; i++) {
            if (i == 3) {
                world.begun.clear();
            }
            world.stop(4);
            world.pass(2 * ABSENT_S);
            world.start(4);
            world.pass(5 * STABLE_S);
        }
        assertNoMoves(world, 0);
        world.pass(LONG_S);
        assertEquals(6, world.replicasOn(4));
    }

    @Test
    void aCordonedBrokerGetsNothing() {
        var world = settled(3, 12, 2);
        world.start(4);
        world.cordon(4);
        world.stop(3);
        world.pass(LONG_S);
        assertEquals(0, world.replicasOn(3));
        assertEquals(0, world.replicasOn(4));
    }

    @Test
    void aFillingDiskIsRelievedAndStaysSo() {
        var world = settled(4, 12, 2);
        world.partitionBytes = 50_000;
        world.otherBytes.put(1, 550_000L);
        assertNoMoves(world, LONG_S);
        world.otherBytes.put(1, 560_000L);
        world.pass(5);
        assertEquals(710_000, world.usedBytes(1));
        assertEquals("A disk of broker 1 is 86 % full.", world.begun.get(0).reason());
        world.pass(LONG_S);
        assertEquals(3, world.replicasOn(1));
        assertNoMoves(world, LONG_S);
    }

    @Test
    void aDiskThatFillsAndEmptiesGetsItsShareEverMoreRarely() {
        var world = settled(4, 12, 2);
        world.partitionBytes = 50_000;
        for (int pauses : List.of(1, 2, 4)) {
            world.otherBytes.put(1, 700_000L);
            world.pass(5);
            world.otherBytes.put(1, 0L);
            assertEquals(1, world.replicasOn(1));
            assertNoMoves(world, pauses * PAUSE_S - 5);
            world.pass(5 * STABLE_S);
            assertEquals(6, world.replicasOn(1));
        }
    }

    @Test
    void sizesAloneMoveNothing() {
        var world = settled(4, 12, 2);
        var random = new Random(1);
        for (int i = 0; i < 30; i++) {
            world.sizes.put(random.nextInt(12), (long) random.nextInt(100_000));
            assertNoMoves(world, STABLE_S);
        }
    }

    @Test
    void aMoveToABrokerThatDiesIsGivenUp() {
        var world = filling();
        world.stop(4);
        world.pass(STABLE_S - 1);
        assertEquals(List.of(), world.givenUp);
        world.pass(2);
        assertEquals(0, world.replicasOn(4));
        assertEquals("Its target, broker 4, stays away.", world.givenUp.get(0).reason());
    }

    @Test
    void aMoveToADiskThatFillsIsGivenUp() {
        var world = filling();
        world.otherBytes.put(4, 900_000L);
        world.pass(1);
        assertEquals(MAX_MOVES, world.givenUp.size());
        world.pass(LONG_S);
        assertEquals(0, world.replicasOn(4));
    }

    @Test
    void aCancelledMoveIsNotBegunAgainAtOnce() {
        var world = settled(4, 4, 2);
        world.copies = false;
        world.stop(4);
        world.pass(ABSENT_S + 1);
        int index = world.moving().get(0).partition();
        world.cancel(index);
        world.copies = true;
        world.pass(PAUSE_S - 1);
        assertTrue(world.partition(index).replicas().contains(4));
        world.pass(2 * STABLE_S);
        assertEquals(0, world.replicasOn(4));
    }

    @Test
    void aRepairThatIsReplacedByARemovalWithTheSameTargetBelongsToTheOperator() {
        var world = settled(4, 4, 2);
        world.copies = false;
        world.stop(4);
        world.pass(ABSENT_S + 1);
        int index = world.moving().get(0).partition();
        world.reassign(index, world.partition(index).targetReplicas());
        world.pass(STABLE_S);
        world.moves().all().forEach(move -> assertTrue(move.partition() != index, move::toString));
    }

    @Test
    void anOperatorsReassignmentIsWaitedForAndRespected() {
        var world = settled(3, 12, 2);
        world.copies = false;
        world.start(4);
        world.reassign(0, List.of(1, 3));
        assertNoMoves(world, STABLE_S * 3);
        world.copies = true;
        world.pass(PAUSE_S / 2);
        assertTrue(world.replicasOn(4) > 0);
        assertEquals(List.of(1, 3), world.partition(0).replicas());
    }

    @Test
    void aCommandDelaysARepairButNotForEver() {
        var world = settled(4, 12, 2);
        world.stop(4);
        for (int second = 1; second < 2 * ABSENT_S; second++) {
            world.set(LegacyMoveNote.KEY, "at " + second);
            assertNoMoves(world, 1);
        }
        world.pass(10);
        assertEquals(0, world.replicasOn(4));
    }

    @Test
    void anAbandonedNoteIsIgnored() {
        var world = settled(3, 12, 2);
        world.set(LegacyMoveNote.KEY, "left behind");
        world.start(4);
        assertNoMoves(world, (int) (BalanceRules.NOTE_MS / 1_000));
        world.pass(5 * STABLE_S);
        assertEquals(6, world.replicasOn(4));
    }

    @Test
    void aNewControllerBeginsItsTimesAnewAndCountsTheMovesThatItFinds() {
        var world = settled(4, 12, 2);
        world.copies = false;
        world.stop(4);
        world.pass(ABSENT_S - 1);
        world.replaceController();
        assertNoMoves(world, ABSENT_S);
        world.pass(1);
        assertEquals(MAX_MOVES, world.moving().size());
        world.replaceController();
        assertNoMoves(world, LONG_S);
        world.copies = true;
        world.pass(10);
        assertEquals(0, world.replicasOn(4));
    }

    @Test
    void aNewControllerGivesUpAMoveThatCannotEnd() {
        var world = filling();
        world.stop(4);
        world.replaceControllerOfEarlierRelease();
        world.pass(ABSENT_S);
        assertEquals(List.of(), world.givenUp);
        world.pass(1);
        assertEquals(List.of(), world.moving());
    }

    @Test
    void aCommandDoesNotWaitForEverForAnInheritedMove() {
        var world = filling();
        world.stop(4);
        world.replaceControllerOfEarlierRelease();
        for (int second = 0; second <= ABSENT_S; second++) {
            world.set(LegacyMoveNote.KEY, "at " + second);
            world.pass(1);
        }
        assertEquals(List.of(), world.moving());
    }

    @Test
    void noMoveMakesAPartitionRefuseWrites() {
        var world = settled(2, 6, 1);
        world.setForTopic("min.insync.replicas", "2");
        world.start(3);
        assertNoMoves(world, LONG_S);
        world.setForTopic("min.insync.replicas", "1");
        world.pass(5 * STABLE_S);
        assertEquals(2, world.replicasOn(3));
    }

    @Test
    void aPartitionBelowItsMinimumMovesOnceAllBrokersAreUpgraded() {
        var world = settled(2, 6, 1);
        world.setForTopic("min.insync.replicas", "2");
        world.apply(BarnabasVersion.latestRecord());
        world.start(3);
        world.pass(5 * STABLE_S);
        assertEquals(2, world.replicasOn(3));
    }

    @Test
    void aNewControllerKnowsTheMovesOfTheLastOne() {
        var world = filling();
        world.replaceController();
        world.pass(1);
        assertEquals(MAX_MOVES, world.status().moves().size());
        world.moves().all().forEach(move -> assertEquals(BalanceWorld.RATE, move.bytesPerSecond()));
    }

    @Test
    void aRepairTakesThePlacesOfOtherMoves() {
        var world = filling();
        world.stop(3);
        world.pass(ABSENT_S + 5);
        assertEquals(
                List.of(MoveCause.REPAIR, MoveCause.REPAIR),
                world.moves().all().stream().map(ReplicaMove::cause).toList());
        assertEquals("A repair comes first.", world.givenUp.get(0).reason());
    }

    @Test
    void aMoveThatCopiesNothingIsGivenUpAndReported() {
        var world = filling();
        world.cutOff.add(4);
        world.pass(CopyProgress.SLOW_MS / 1_000 + 3);
        assertEquals(0, world.replicasOn(4));
        assertTrue(world.givenUp.get(0).reason().contains("broker 4, has copied nothing for 30 s"));
        world.copies = true;
        world.cutOff.clear();
        world.pass(PAUSE_S / 2);
        assertEquals(State.BLOCKED, world.status().state());
        world.pass(PAUSE_S);
        assertEquals(6, world.replicasOn(4));
    }

    @Test
    void aRepairGoesAroundABrokerThatCopiesNothing() {
        var world = settled(4, 12, 2);
        world.cutOff.add(5);
        world.start(5);
        world.stop(4);
        world.pass(2 * ABSENT_S);
        assertFalse(world.givenUp.isEmpty());
        assertEquals(0, world.replicasOn(4));
    }

    /** Returns the target of the repair of t-0, which has lost broker 2. */
    private static int beginRepair(BalanceWorld world) {
        world.copies = false;
        world.stop(2);
        world.pass(ABSENT_S + 2);
        return world.partition(0).addingReplicas().get(0);
    }

    @Test
    void partitionsThatHaveStalledGiveWay() {
        var world = settled(3, 12, 2);
        beginRepair(world);
        world.moving().forEach(partition -> world.unreadable.add(partition.partition()));
        world.copies = true;
        world.pass(3 * ABSENT_S);
        assertEquals(MAX_MOVES, world.replicasOn(2));
    }

    @Test
    void smallPartitionsAreRepairedFirst() {
        var world = settled(3, 12, 2);
        world.sizes.put(9, 1L);
        world.sizes.put(10, 1L);
        world.pass(1);
        world.copies = false;
        world.stop(2);
        world.pass(ABSENT_S + 2);
        assertEquals(
                List.of(9, 10),
                world.moving().stream().map(each -> each.partition()).toList());
    }

    @Test
    void repairsThatWaitForTheStoreSaySoAndBlameNobody() {
        var world = settled(3, 12, 2);
        world.enableTiering();
        world.offloaded.addAll(List.of(0, 1, 3, 4));
        world.unreadable.addAll(world.offloaded);
        List.of(1, 3).forEach(id -> world.storeAccess.put(id, StoreAccess.FAILS));
        world.stop(2);
        world.pass(2 * ABSENT_S);
        assertEquals(4, world.replicasOn(2));
        assertEquals(MAX_MOVES, world.moving().size());
        assertEquals(List.of(), world.givenUp);
        assertEquals(State.BLOCKED, world.status().state());
        assertTrue(world.status().sentence().contains("wait for the object store"));
        world.unreadable.clear();
        world.pass(5);
        assertEquals(0, world.replicasOn(2));
    }

    @Test
    void aTieredRepairGoesAroundABrokerThatCannotUseTheStore() {
        for (var access : List.of(StoreAccess.MISSING, StoreAccess.FAILS, StoreAccess.UNKNOWN)) {
            var world = settled(4, 1, 2);
            world.enableTiering();
            world.offloaded.add(0);
            world.storeAccess.put(1, StoreAccess.WORKS);
            world.storeAccess.put(3, access);
            world.cutOff.add(3);
            world.stop(2);
            world.pass(2 * ABSENT_S);
            assertEquals(List.of(1, 4), world.partition(0).replicas());
            assertEquals(access == StoreAccess.UNKNOWN ? 1 : 0, world.givenUp.size());
        }
    }

    @Test
    void aRepairGoesAroundAFullHeap() {
        var world = settled(4, 1, 2);
        world.fullHeaps.add(3);
        world.stop(2);
        world.pass(ABSENT_S + 10);
        assertEquals(List.of(1, 4), world.partition(0).replicas());
    }

    @Test
    void aRepairGoesAroundABrokerInACrashLoop() {
        var world = settled(4, 1, 2);
        int target = beginRepair(world);
        world.cutOff.add(target);
        world.copies = true;
        for (int i = 0; i < 5; i++) {
            world.stop(target);
            world.pass(5);
            world.start(target);
            world.pass(20);
        }
        assertEquals(0, world.replicasOn(2));
    }

    @Test
    void aSlowJobDoesNotHideAStalledRepairFromTheSameLeader() {
        var world = new BalanceWorld(5, 2, 2);
        world.reassign(1, List.of(1, 3));
        world.pass(1);
        world.submit(MoveTask.remove(3));
        world.pass(1);
        world.cutOff.add(beginRepair(world));
        world.pass(CopyProgress.SLOW_MS / 1_000 + 3);
        assertEquals(
                List.of(MoveCause.REPAIR),
                world.givenUp.stream().map(step -> step.move().cause()).toList());
    }

    @Test
    void aMoveThatNeverCatchesUpIsCounted() {
        var world = settled(4, 1, 2);
        beginRepair(world);
        for (int second = 0; second < 40; second++) {
            world.partitionBytes += 100;
            world.pass(1);
        }
        assertEquals(1, world.stalledMoves());
    }

    @Test
    void anOperatorsMoveThatCopiesNothingIsOnlyCounted() {
        var world = settled(3, 12, 2);
        world.cutOff.add(3);
        world.reassign(0, List.of(1, 3));
        world.pass(LONG_S);
        assertEquals(List.of(), world.givenUp);
        assertEquals(1, world.stalledMoves());
    }

    @Test
    void aRepairDoesNotReturnToADiskThatItHasOverfilled() {
        var world = settled(3, 1, 2);
        world.copies = false;
        world.stop(2);
        world.pass(ABSENT_S + 1);
        world.otherBytes.put(3, 950_000L);
        world.pass(1);
        assertEquals(1, world.givenUp.size());
        world.otherBytes.put(3, 0L);
        assertNoMoves(world, PAUSE_S - 1);
        world.pass(5);
        assertEquals(1, world.moving().size());
    }

    @Test
    void brokersThatDoNotReportAreNamedAndStillUsed() {
        var world = new BalanceWorld(4, 12, 2);
        world.reports = false;
        world.stop(4);
        world.pass(2 * ABSENT_S);
        assertEquals(List.of(1, 2, 3), world.silentBrokers());
        assertEquals(0, world.replicasOn(4));
    }
}
