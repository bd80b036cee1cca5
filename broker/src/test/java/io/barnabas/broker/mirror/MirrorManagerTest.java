package io.barnabas.broker.mirror;

import java.util.List;
import java.util.OptionalLong;

import io.barnabas.broker.partition.WriteMode;
import io.barnabas.metadata.image.MirrorRecords;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.metadata.TopicRecord;
import io.barnabas.protocol.mirror.MirrorNoteKind;
import io.barnabas.protocol.mirror.MirrorTopicState;
import io.barnabas.protocol.record.RecordBatchBuilder;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

class MirrorManagerTest extends ScriptedMirror {
    private void assertStopped(String words) {
        assertFalse(stops.isEmpty(), "no stop");
        assertTrue(stops.get(0).reason().contains(words), stops.get(0).reason());
    }

    @Test
    void withoutAMirrorNothingRuns() {
        publish(List.of(new TopicRecord().name("t").topicId(ID.topicId())));
        assertTrue(time.isIdle());
        assertEquals("", mirrors.describe(true).sourceClusterId());
    }

    @Test
    void finishingEndsAllWork() {
        start();
        pass(1_000);
        change(MirrorRecords::removeSource);
        pass(10_000);
        assertTrue(source.closed);
        assertTrue(time.isIdle());
    }

    @Test
    void aSourceWithoutTopicIdsIsCopied() {
        source.topicId = Uuid.ZERO;
        topic = topicWith(Uuid.ZERO);
        source.write(3, 2);
        start();
        pass(1_000);
        assertEquals(6, led().highWatermark());
        assertEquals(0, led().lagMs());
    }

    @Test
    void everyBrokerOfTheSourceMustBeReachedButOnlyOneBootstrapServer() {
        source.down.addAll(List.of(-1, 1));
        start();
        pass(1);
        assertNull(mirrors.describe(false).sourceProblem());
        pass(1_000);
        assertFalse(mirrors.describe(false).sourceReached());
        assertEquals("Node 1 is down", mirrors.describe(false).sourceProblem());
        source.down.remove(1);
        pass(5_000);
        assertTrue(mirrors.describe(false).sourceReached());
    }

    @Test
    void aSourceWithAnOldFetchIsNotReached() {
        source.newestFetch = 10;
        start();
        pass(1_000);
        assertTrue(mirrors.describe(false).sourceProblem().contains("too old"));
    }

    @Test
    void anOutageIsShownAndTheCopyContinuesAfterIt() {
        source.write(1, 2);
        start();
        pass(1_000);
        source.down.addAll(List.of(-2, -1, 0, 1));
        source.write(1, 2);
        pass(60_000);
        assertEquals("Node 0 is down", led().waiting());
        assertTrue(led().lagMs() >= 60_000);
        source.down.clear();
        pass(3_000);
        assertEquals(4, led().logEnd());
        assertNull(led().waiting());
        assertEquals(List.of(), stops);
    }

    @Test
    void retentionThatOvertakesTheCopyIsReported() {
        source.write(1, 10);
        start();
        pass(1_000);
        source.write(3, 10);
        source.start = 35;
        pass(2_000);
        assertEquals(List.of(35L, 40L, 25L), List.of(led().logStart(), led().logEnd(), led().skippedRecords()));
    }

    @Test
    void aCopyBeginsWhereTheOperatorSays() {
        source.write(3, 10);
        topic = topic.withFromOffsets(new long[] {15});
        start();
        pass(1_000);
        assertEquals(List.of(15L, 30L, 0L), List.of(led().logStart(), led().logEnd(), led().skippedRecords()));
    }

    @Test
    void anUncleanElectionStopsTheTopicUntilTheControllerListens() {
        source.write(2, 5);
        start();
        pass(1_000);
        source.batches.remove(1);
        source.end = 5;
        source.epochs.put(1, 5L);
        source.write(4, 5);
        pass(5_000);
        assertStopped("from offset 5 to 9");
        assertTrue(stops.size() > 1);
        assertEquals(10, led().logEnd());
        change(records -> records.put(topic.inState(MirrorTopicState.STOPPED, "Lost.", 2)));
        stops.clear();
        pass(5_000);
        assertEquals(List.of(), stops);
        assertEquals(25, led().sourceEnd());
    }

    @Test
    void recordsOfANewTopicWithTheSameNameAreNeverStored() {
        source.write(1, 5);
        start();
        pass(1_000);
        // No request fails, and the epoch and the batches fit.
        source.topicId = new Uuid(3, 4);
        source.write(1, 5);
        pass(10_000);
        assertEquals(5, led().logEnd());
        assertStopped("created again");
    }

    @Test
    void aTopicIsGoneOnlyIfAllBrokersSaySo() {
        source.write(1, 5);
        start();
        pass(1_000);
        source.ignorant.add(1);
        pass(60_000);
        source.down.add(0);
        pass(60_000);
        assertEquals(List.of(), stops);
        source.down.clear();
        source.ignorant.addAll(List.of(-2, -1, 0));
        pass(10_000);
        assertStopped("was deleted");
    }

    @Test
    void aQuotaOfTheSourceIsShownAndPausesForAMinuteAtMost() {
        source.write(1, 5);
        source.throttleTimeMs = Integer.MAX_VALUE;
        start();
        pass(1_000);
        source.throttleTimeMs = 0;
        pass(55_000);
        assertEquals(0, led().logEnd());
        assertEquals("A quota of the source holds the copy up.", led().waiting());
        pass(6_000);
        assertEquals(5, led().logEnd());
        assertNull(led().waiting());
    }

    @Test
    void theLagGrowsWhileFetchesAreRefused() {
        source.write(1, 5);
        start();
        pass(1_000);
        source.mayRead = false;
        pass(5_000);
        source.write(1, 5);
        pass(5_000);
        assertEquals(OptionalLong.of(5), lagRecords());
        assertEquals(-1, mirrors.describe(false).secondsLeft());
    }

    @Test
    void aCopyHasNotCaughtUpWithASourceThatIsSilent() {
        source.write(1, 5);
        start();
        pass(3_000);
        assertEquals(OptionalLong.of(0), lagRecords());
        source.down.addAll(List.of(-2, -1, 0, 1));
        pass(15_000);
        assertEquals(OptionalLong.empty(), lagRecords());
        assertEquals(-1, mirrors.describe(false).secondsLeft());
    }

    private OptionalLong lagRecords() {
        return MirroredTopicProgress.of(topic.state().code(), List.of(led())).lagRecords();
    }

    @Test
    void aBrokerWithANegativeIdIsNamed() {
        source.brokerIds = List.of(0, -7);
        start();
        pass(5_000);
        assertEquals(
                "The source lists a broker with the id -7.",
                mirrors.describe(false).sourceProblem());
    }

    @Test
    void theRateIsKeptAndCanBeLifted() {
        rateBytes = 100_000;
        source.write(300, 10);
        start();
        pass(10_000);
        var described = mirrors.describe(false);
        assertEquals(1_000_000, (double) described.copiedBytes(), 50_000);
        assertEquals(100_000, (double) described.bytesPerSecond(), 5_000);
        assertEquals(20, (double) described.secondsLeft(), 2);
        change(records -> records.source("a:1,b:2", ScriptedSource.CLUSTER_ID, false, "", 0, 2));
        pass(2_000);
        assertEquals(3_000, led().logEnd());
        assertEquals(0, mirrors.describe(false).secondsLeft());
    }

    @Test
    void theLeaderLetsItsFollowersReachTheLogEnd() {
        replicas = List.of(1, 2);
        start();
        for (int i = 0; i < 10; i++) {
            source.write(1, 1);
            pass(1_000);
        }
        long end = led().logEnd();
        assertTrue(end > 0 && end < 4, "log end " + end);
        partition().followerFetched(2, 1, FIRST_EPOCH, end, 0, end);
        pass(100);
        assertEquals(10, led().logEnd());
    }

    @Test
    void recordsThatWereWrittenBackAreNotLate() {
        source.write(1, 5);
        start();
        pass(1_000);
        lead(FIRST_EPOCH + 1, WriteMode.WRITABLE);
        change(records -> {
            records.put(topic.inState(MirrorTopicState.MOVED, "", 2).withMovedAt(new long[] {5}));
            records.note(MirrorNoteKind.WAY_BACK.keyFor("t"), ID.topicId() + " 7 0");
        });
        for (int sequence = 0; sequence < 20; sequence += 2, source.end += 2) {
            source.batches.add(SourceBatches.fill(
                    new RecordBatchBuilder().baseOffset(source.end).producer(7, (short) 0, sequence), 2));
        }
        pass(5_000);
        assertEquals(List.of(25L, 0L), List.of(led().sourceEnd(), led().lateRecords()));
        source.write(3, 3);
        restart();
        pass(5_000);
        assertEquals(9, led().lateRecords());
    }

    @Test
    void writesAfterTheMoveAreCountedAndNotCopied() {
        source.write(1, 5);
        start();
        pass(1_000);
        lead(FIRST_EPOCH + 1, WriteMode.WRITABLE);
        change(records ->
                records.put(topic.inState(MirrorTopicState.MOVED, "", 2).withMovedAt(new long[] {5})));
        source.write(1, 3);
        pass(5_000);
        assertTrue(led().writable());
        assertEquals(List.of(5L, 3L), List.of(led().logEnd(), led().lateRecords()));
    }
}
