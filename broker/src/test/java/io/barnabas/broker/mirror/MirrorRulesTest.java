package io.barnabas.broker.mirror;

import java.nio.ByteBuffer;
import java.util.List;

import io.barnabas.broker.mirror.MirrorRules.Position;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.FetchResponse.PartitionData;
import io.barnabas.protocol.message.MetadataResponse.MetadataResponsePartition;
import io.barnabas.protocol.message.MetadataResponse.MetadataResponseTopic;
import io.barnabas.protocol.record.RecordBatchBuilder;
import io.barnabas.protocol.wire.RecordBytes;
import org.junit.jupiter.api.Test;

import static io.barnabas.broker.mirror.SourceBatches.batch;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

class MirrorRulesTest {
    private static final Uuid ID = new Uuid(1, 2);
    private static final int FIRST_EPOCH = 1_000_005;
    private static final long FIRST_PRODUCER = 1L << 40;
    private static final MirrorRules RULES =
            new MirrorRules(new TopicPartition("t", 0), ID, FIRST_EPOCH, FIRST_PRODUCER);

    /** Ten records are copied, the last in epoch 3. */
    private static final Position AT_10 = new Position(10, 3, 10, 3, false);

    private static final Position EMPTY = new Position(0, -1, 0, -1, true);

    private static PartitionData answer(long highWatermark, ByteBuffer... batches) {
        return new PartitionData()
                .highWatermark(highWatermark)
                .records(RecordBytes.of(SourceBatches.join(List.of(batches))));
    }

    private static MirrorVerdict.Append appended(Position at, PartitionData data) {
        return assertInstanceOf(MirrorVerdict.Append.class, RULES.judge(at, data));
    }

    private static void assertStops(String words, MirrorVerdict verdict) {
        var reason = assertInstanceOf(MirrorVerdict.Stop.class, verdict).reason();
        assertTrue(reason.contains(words), reason);
    }

    @Test
    void wholeBatchesAreStoredWhereverTheResponseIsCutOff() {
        var first = batch(10, 2, 3);
        var second = batch(20, 1, 4);
        for (int bytes = 0; bytes < second.remaining(); bytes++) {
            var append = appended(AT_10, answer(21, first, second.slice(0, bytes)));
            assertEquals(new MirrorVerdict.Append(first, -1, 3, 1_000), append);
        }
        assertEquals(4, appended(AT_10, answer(21, first, second)).lastEpoch());
    }

    @Test
    void gapsEmptyBatchesAndMissingEpochsAreKept() {
        var empty = new RecordBatchBuilder()
                .baseOffset(15)
                .lastOffset(19)
                .partitionLeaderEpoch(3)
                .build();
        var data = answer(31, empty, batch(30, 1, -1));
        assertEquals(new MirrorVerdict.Append(data.records().buffer(), -1, -1, 1_000), appended(AT_10, data));
        assertEquals(-1, appended(EMPTY, data).restartAt());
    }

    @Test
    void theBatchesBeforeABadOneAreStoredFirst() {
        var good = batch(10, 1, 3);
        assertEquals(good, appended(AT_10, answer(12, good, batch(11, 1, 2))).batches());
    }

    @Test
    void epochsMustRiseAndStayBelowOurs() {
        assertStops("an earlier one has 3", RULES.judge(AT_10, answer(11, batch(10, 1, 2))));
        assertStops("begin at 1000005", RULES.judge(AT_10, answer(11, batch(10, 1, FIRST_EPOCH))));
        appended(AT_10, answer(11, batch(10, 1, FIRST_EPOCH - 1)));
    }

    @Test
    void onlyOurOwnProducerIdsStopTheTopic() {
        long last = FIRST_PRODUCER + (1L << 32) - 1;
        for (long id : new long[] {0, FIRST_PRODUCER - 1, FIRST_PRODUCER, last, last + 1}) {
            var builder = new RecordBatchBuilder().baseOffset(10).partitionLeaderEpoch(3);
            var verdict = RULES.judge(AT_10, answer(11, SourceBatches.fill(builder.producer(id, (short) 0, 0), 1)));
            assertEquals(id == FIRST_PRODUCER || id == last, verdict instanceof MirrorVerdict.Stop, "id " + id);
        }
    }

    @Test
    void anOldFormatStopsTheTopicEvenIfItsMessageIsShorterThanABatchHeader() {
        var old = ByteBuffer.allocate(34).putLong(0, 10).putInt(8, 22).put(16, (byte) 1);
        assertStops("format v1 in t-0 at offset 10", RULES.judge(AT_10, answer(11, old)));
    }

    @Test
    void aDamagedHeaderIsFetchedAgain() {
        for (var damaged :
                List.of(batch(10, 1, 3).putInt(8, -12), batch(10, 1, 3).put(16, (byte) 7))) {
            assertInstanceOf(MirrorVerdict.Wait.class, RULES.judge(AT_10, answer(11, damaged)));
        }
    }

    @Test
    void aBatchThatOverlapsCopiedRecordsStopsTheTopic() {
        assertStops("copied up to offset 9", RULES.judge(AT_10, answer(15, batch(5, 10, 3))));
        var jumping = new Position(12, -1, 10, 3, false);
        assertStops("copied up to offset 9", RULES.judge(jumping, answer(15, batch(5, 10, 3))));
    }

    @Test
    void aLogRestartsOnlyWhenItsFirstBatchIsKnown() {
        var jumping = new Position(1_000, -1, 10, 3, false);
        assertEquals(995, appended(jumping, answer(1_005, batch(995, 10, 3))).restartAt());
        assertEquals(1_000, appended(jumping, answer(1_011, batch(1_010, 1, 3))).restartAt());
        assertEquals(1_000, appended(jumping, answer(1_000)).restartAt());
        assertEquals(-1, appended(jumping, answer(1_005)).restartAt());
        // The new leader of a log that was emptied at an offset within a batch.
        var emptied = new Position(1_000, -1, 1_000, -1, true);
        assertEquals(995, appended(emptied, answer(1_005, batch(995, 10, 3))).restartAt());
    }

    @Test
    void aDivergenceNamesTheLostOffsets() {
        var data = answer(20);
        data.divergingEpoch().epoch(3).endOffset(7);
        assertStops("from offset 7 to 9", RULES.judge(AT_10, data));
        data.divergingEpoch().epoch(2).endOffset(15);
        assertStops("of leader epoch 3", RULES.judge(AT_10, data));
    }

    @Test
    void aLowerHighWatermarkMeansNothing() {
        assertFalse(appended(AT_10, answer(4)).batches().hasRemaining());
    }

    @Test
    void theRangeTellsRetentionFromLoss() {
        var refused = new PartitionData().errorCode(ErrorCode.OFFSET_OUT_OF_RANGE.code());
        assertEquals(new MirrorVerdict.AskForRange(), RULES.judge(AT_10, refused));
        assertEquals(new MirrorVerdict.Jump(50), RULES.judgeRange(AT_10, 50, 60, 1));
        assertEquals(new MirrorVerdict.Jump(10), RULES.judgeRange(AT_10, 10, 60, 1));
        assertStops("from offset 8 to 9", RULES.judgeRange(AT_10, 0, 8, 1));
        assertInstanceOf(MirrorVerdict.Wait.class, RULES.judgeRange(AT_10, 0, 60, 2));
        assertStops("of leader epoch 3", RULES.judgeRange(AT_10, 0, 60, 3));
        assertStops("should begin at offset 99", RULES.judgeRange(new Position(99, -1, 0, -1, true), 0, 60, 1));
    }

    @Test
    void onlyAPlainEmptyAnswerShowsAGap() {
        assertTrue(MirrorRules.showsGap(AT_10, answer(15), 0));
        assertFalse(MirrorRules.showsGap(AT_10, answer(15), 1));
        assertFalse(MirrorRules.showsGap(AT_10, answer(10), 0));
        assertFalse(MirrorRules.showsGap(AT_10, answer(15, batch(12, 1, 3)), 0));
        assertFalse(MirrorRules.showsGap(AT_10, answer(15).preferredReadReplica(2), 0));
        assertFalse(MirrorRules.showsGap(AT_10, answer(15).errorCode(ErrorCode.OFFSET_NOT_AVAILABLE.code()), 0));
    }

    @Test
    void theMetadataMustShowTheSameTopic() {
        var topic = new MetadataResponseTopic().name("t").topicId(ID);
        var partition = new MetadataResponsePartition().leaderId(2).leaderEpoch(3);
        assertEquals(new MirrorVerdict.FetchFrom(2, 3), RULES.locate(topic, partition, 3));
        assertStops("records of epoch 4", RULES.locate(topic, partition, 4));
        assertStops("no longer has t-0", RULES.locate(topic, null, 3));
        assertInstanceOf(
                MirrorVerdict.Wait.class, RULES.locate(topic, new MetadataResponsePartition().leaderId(-1), 3));
        assertInstanceOf(MirrorVerdict.Wait.class, RULES.locate(topic.topicId(Uuid.ZERO), partition, 3));
        assertStops("created again", RULES.locate(topic.topicId(new Uuid(3, 4)), partition, 3));
        topic.errorCode(ErrorCode.TOPIC_AUTHORIZATION_FAILED.code());
        assertInstanceOf(MirrorVerdict.Wait.class, RULES.locate(topic, null, 3));
        topic.errorCode(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.code());
        assertStops("was deleted", RULES.locate(topic, null, 3));
    }
}
