package io.barnabas.broker.tool.mirror.check;

import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

import io.barnabas.broker.tool.mirror.MirrorClusters;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.DescribeMirrorResponse.MirrorTopic;
import io.barnabas.protocol.mirror.MirrorTopicState;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static io.barnabas.protocol.record.ControlRecordType.ABORT;
import static io.barnabas.protocol.record.ControlRecordType.COMMIT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class RecordVerificationTest {
    private static final String EQUAL = "equal";
    private static final String FILLER = "v".repeat(10_000);

    private final FakeCluster source = new FakeCluster();
    private final FakeCluster target = new FakeCluster();
    private final FakeLog theirs = source.log("t", 0);
    private final FakeLog ours = target.log("t", 0);
    private final MirrorTopic topic =
            new MirrorTopic().name("t").partitionCount(1).sourceTopicId(source.ids.get("t"));
    private long keyBytes = 1 << 20;

    private String verify(VerificationDepth depth) {
        target.mirror.put("t", topic);
        var migration = new MirrorClusters(target.client(), servers -> source.client(), new NoOutput());
        return new RecordVerification(migration, keyBytes)
                .run(List.of("t"), depth)
                .map(CopyDifference::sentence)
                .orElse(EQUAL);
    }

    private void assertDiffers(long offset, String what) {
        var sentence = verify(VerificationDepth.FULL);
        assertTrue(sentence.startsWith("Partition t-0 differs at offset " + offset + ": " + what), sentence);
    }

    private void compacted() {
        source.policies.put("t", "compact");
        target.policies.put("t", "compact");
    }

    private void move(MirrorTopicState state) {
        topic.state(state.code()).movedAtOffsets(List.of(ours.end()));
    }

    @Test
    void lagAndRetentionAreNoDifference() {
        IntStream.range(0, 200).forEach(i -> theirs.write("a=" + FILLER, "b=" + i));
        ours.copyFrom(theirs);
        theirs.write("c=1").deleteBelow(3);
        source.beforeFetch = () -> theirs.deleteBelow(Math.min(400, theirs.start() + 51));
        target.beforeFetch = () -> ours.deleteBelow(Math.min(400, theirs.start() + 20));

        assertEquals(EQUAL, verify(VerificationDepth.FULL));
    }

    @Test
    void namesTheChangedRecordOfABatchWithAValidChecksum() {
        IntStream.range(0, 500).forEach(i -> theirs.write("a=" + FILLER, "b=1"));
        ours.copyFrom(theirs).rewrite(377, "a=" + FILLER, "b=2");

        assertEquals(EQUAL, verify(VerificationDepth.COMPACTED_IN_FULL));
        assertDiffers(377, "The record has another value");
    }

    @Test
    void samplesIncludeTheFirstAndTheLastBatch() {
        IntStream.range(0, 500).forEach(i -> theirs.write("a=" + FILLER));
        ours.copyFrom(theirs).rewrite(499, "b=" + FILLER);
        assertTrue(verify(VerificationDepth.SAMPLES).contains("offset 499: The record has another key"));

        ours.rewrite(0, "a");
        assertTrue(verify(VerificationDepth.SAMPLES).contains("offset 0: The record has another value"));
    }

    @Test
    void findsWhatIsNotInTheRecords() {
        theirs.write("a=1").write("a=2").write("a=3").write("a=4");
        ours.copyFrom(theirs).change(3, batch -> batch.partitionLeaderEpoch(9));
        assertDiffers(3, "The batch has the leader epoch -1 at the source, and the leader epoch 9 in the copy.");

        ours.change(2, batch -> batch.buffer().put(batch.sizeBytes() - 2, (byte) 'x'));
        assertDiffers(2, "The batch of the copy has a wrong checksum.");

        ours.drop(1);
        assertDiffers(1, "The source has a batch there that the copy lacks.");

        theirs.drop(0);
        assertDiffers(0, "The copy has a batch there that the source lacks.");
    }

    @Test
    void findsAMissingLastBatch() {
        ours.copyFrom(theirs.write("a=1").write("a=2")).drop(1);

        assertDiffers(1, "The source has a batch there that the copy lacks.");
    }

    @Test
    void acceptsTheBatchThatBridgesAGap() {
        theirs.write("a=1").write("a=2");
        var bridge = theirs.batch(1).withoutRecords();
        ours.copyFrom(theirs.drop(1)).append(bridge);

        assertEquals(EQUAL, verify(VerificationDepth.FULL));
    }

    @Test
    void comparesTheBounds() {
        theirs.write("a=1").write("a=2");
        ours.copyFrom(theirs).write("a=3");
        assertDiffers(2, "The log of the source ends there, but the copy goes on to 3.");

        ours.deleteBelow(1);
        assertDiffers(0, "The source has records from there on, but the copy begins at 1.");
    }

    @Test
    void beginsWhereTheOperatorLetTheCopyBegin() {
        theirs.writeInOldFormat(3).write("a=1");
        ours.append(theirs.batch(3).bytes());
        assertDiffers(0, "The source has a format from before Kafka 0.11 there.");

        ours.deleteBelow(3);
        topic.fromOffsets(List.of(3L));
        assertEquals(EQUAL, verify(VerificationDepth.FULL));
    }

    @Test
    void comparesTheTopics() {
        source.log("t", 1);
        assertTrue(verify(VerificationDepth.SAMPLES)
                .startsWith("Topic t differs: It has 2 partitions at the source, and 1"));

        source.ids.put("t", new Uuid(2, 2));
        assertTrue(verify(VerificationDepth.SAMPLES).contains("has deleted it and created it again"));

        source.ids.clear();
        assertTrue(verify(VerificationDepth.SAMPLES).contains("does not have it any more"));
    }

    @Test
    void endsWhereATopicHasMoved() {
        ours.copyFrom(theirs.write("a=1").write("a=2"));
        move(MirrorTopicState.DETACHED);
        theirs.write("a=theirs");
        ours.write("a=ours").write("b=ours").deleteBelow(1);
        assertEquals(EQUAL, verify(VerificationDepth.FULL));

        ours.rewrite(1, "a=3");
        assertDiffers(1, "The record has another value");
    }

    @Test
    void readsManyPartitionsAtOnceAndNamesTheFirstDifference() {
        topic.partitionCount(1_000);
        for (int i = 0; i < 1_000; i++) {
            target.log("t", i).copyFrom(source.log("t", i).write("a=1").write("a=2"));
        }
        assertEquals(EQUAL, verify(VerificationDepth.FULL));
        assertEquals(8, source.fetches);

        target.log("t", 901).rewrite(0, "a=3");
        target.log("t", 900).rewrite(1, "a=3");
        assertTrue(verify(VerificationDepth.FULL).startsWith("Partition t-900 differs at offset 1"));
    }

    @Test
    void readsBatchesThatAreLargerThanItAsksForWithinItsMemory() {
        topic.partitionCount(20);
        theirs.write("a=" + FILLER.repeat(300)).write("a=" + FILLER.repeat(150));
        for (int i = 0; i < 20; i++) {
            target.log("t", i).copyFrom(source.log("t", i).copyFrom(theirs));
        }

        assertEquals(EQUAL, verify(VerificationDepth.FULL));
        assertTrue(source.largestAnswerBytes <= 16 << 20);
    }

    @Test
    void findsAKeyWhoseTombstoneExpiredBeforeItWasCopied() {
        compacted();
        ours.copyFrom(theirs.write("a=1", "b=1"));
        ours.copyFrom(theirs.write("b").write("c=1").compact(9, true));

        assertEquals(EQUAL, verify(VerificationDepth.SAMPLES));
        assertTrue(
                verify(VerificationDepth.COMPACTED_IN_FULL).contains("offset 1: In the copy, this is the last record"));
    }

    @Test
    void findsAMissingTombstoneAndAMissingLastRecord() {
        compacted();
        ours.copyFrom(theirs.write("a=1").write("b=1").write("b=2").write("a").write("c=1"));

        ours.drop(2);
        assertDiffers(2, "At the source, this is the last record of its key.");
        ours.drop(3);
        assertDiffers(0, "In the copy, this is the last record of its key.");
    }

    @Test
    void findsAChangedRecordInABatchThatOneSideHasCompacted() {
        compacted();
        ours.copyFrom(theirs.write("a=1", "b=1").write("a=2")).rewrite(1, "a=1", "b=2");
        theirs.compact(9, false);

        assertDiffers(1, "The record has another value");
    }

    @Test
    void findsATransactionWhoseMarkerExpiredBeforeItWasCopied() {
        compacted();
        ours.copyFrom(theirs.write("a=1").writeInTransaction(7, "a=2"));
        assertEquals(EQUAL, verify(VerificationDepth.FULL));

        theirs.endTransaction(7, ABORT).write("b=1");
        assertEquals(EQUAL, verify(VerificationDepth.FULL));

        theirs.compact(9, true);
        assertDiffers(1, "The transaction of producer 7 is open in the copy.");

        ours.copyFrom(theirs.writeInTransaction(7, "c=1").endTransaction(7, COMMIT));
        assertDiffers(1, "In the copy, this is the last record of its key.");
    }

    @Test
    void comparesWhatFollowsAnOpenTransactionInACompactedLog() {
        compacted();
        ours.copyFrom(
                theirs.writeInTransaction(7, "a=1").write("b=1").write("b=2").write("c=1"));
        assertEquals(EQUAL, verify(VerificationDepth.FULL));

        ours.rewrite(3, "c=2");
        assertDiffers(3, "The record has another value");
        ours.drop(1);
        assertDiffers(1, "The source has a batch there that the copy lacks.");
    }

    @Test
    void theSourceMayEndThatTransactionAndCompactMeanwhile() {
        compacted();
        ours.copyFrom(theirs.writeInTransaction(7, "a=1").write("b=1").write("b=2"));
        source.beforeFetch = () -> {
            if (!theirs.open().isEmpty()) {
                theirs.endTransaction(7, COMMIT).compact(9, false);
            }
        };

        assertEquals(EQUAL, verify(VerificationDepth.FULL));
        assertTrue(theirs.open().isEmpty());
    }

    @Test
    void aTransactionThatADetachAbortedIsNoDifference() {
        compacted();
        ours.copyFrom(theirs.write("a=1").writeInTransaction(7, "a=2"));
        move(MirrorTopicState.DETACHED);
        ours.endTransaction(7, ABORT);
        theirs.endTransaction(7, COMMIT);

        assertEquals(EQUAL, verify(VerificationDepth.FULL));
    }

    @Test
    void onlyTheSourcesPolicyExcusesAMissingRecord() {
        target.policies.put("t", "compact");
        ours.copyFrom(theirs.write("a=1").write("a=2")).compact(9, false);

        assertDiffers(0, "The source has a batch there that the copy lacks.");
    }

    @Test
    void makesMorePassesIfTheKeysDoNotFit() {
        compacted();
        keyBytes = 1_000;
        for (int i = 0; i < 400; i++) {
            theirs.write("key" + i % 200 + "=" + i);
        }
        ours.copyFrom(theirs).compact(400, false);
        assertEquals(EQUAL, verify(VerificationDepth.FULL));
        assertTrue(source.fetches > 10);

        ours.drop(399);
        assertDiffers(399, "At the source, this is the last record of its key.");
    }

    @Test
    @Tag("slow")
    void bothSidesMayWriteAndCompactMeanwhile() {
        for (int seed = 0; seed < 100; seed++) {
            var test = new RecordVerificationTest();
            var random = new Random(seed);
            test.compacted();
            test.keyBytes = seed % 2 == 0 ? 500 : 1 << 20;
            IntStream.range(0, 8).forEach(round -> test.live(random, true));
            test.source.beforeFetch = () -> test.live(random, true);
            test.target.beforeFetch = test.source.beforeFetch;

            assertEquals(EQUAL, test.verify(VerificationDepth.FULL), "seed " + seed);
        }
    }

    @Test
    @Tag("slow")
    void findsADifferenceExactlyIfApplicationsWouldSeeOne() {
        int differing = 0;
        for (int seed = 0; seed < 200; seed++) {
            var test = new RecordVerificationTest();
            var random = new Random(seed);
            test.compacted();
            test.keyBytes = seed % 2 == 0 ? 500 : 1 << 20;
            IntStream.range(0, 8).forEach(round -> test.live(random, false));
            List.copyOf(test.theirs.open().keySet()).forEach(id -> test.theirs.endTransaction(id, COMMIT));
            test.ours.copyFrom(test.theirs);
            boolean isEqual = test.ours.open().isEmpty() && test.ours.table().equals(test.theirs.table());

            assertEquals(isEqual, test.verify(VerificationDepth.FULL).equals(EQUAL), "seed " + seed);
            differing += isEqual ? 0 : 1;
        }
        assertTrue(differing > 20 && differing < 180, differing + " seeds differ");
    }

    /** @param keepsUp whether the source lets only those tombstones and markers expire that have been copied */
    private void live(Random random, boolean keepsUp) {
        for (int i = random.nextInt(8); i > 0; i--) {
            var records = IntStream.range(0, 1 + random.nextInt(3))
                    .mapToObj(any -> "key" + random.nextInt(25) + (random.nextInt(4) == 0 ? "" : "=" + FILLER))
                    .toArray(String[]::new);
            long producer = random.nextInt(4);
            if (theirs.open().containsKey(producer) && random.nextBoolean()) {
                theirs.endTransaction(producer, random.nextBoolean() ? COMMIT : ABORT);
            } else if (producer < 2) {
                theirs.writeInTransaction(producer, records);
            } else {
                theirs.write(records);
            }
        }
        switch (random.nextInt(5)) {
            case 0 -> theirs.compact(theirs.end(), false);
            case 1 -> theirs.compact(keepsUp ? ours.end() : theirs.end(), true);
            case 2 -> ours.compact(ours.end(), random.nextBoolean());
            default -> ours.copyFrom(theirs);
        }
    }
}
