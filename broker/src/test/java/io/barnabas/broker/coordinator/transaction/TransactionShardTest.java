package io.barnabas.broker.coordinator.transaction;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

import io.barnabas.broker.coordinator.CoordinatorRecord;
import io.barnabas.broker.coordinator.Decision;
import io.barnabas.broker.coordinator.Moment;
import io.barnabas.broker.coordinator.Pending;
import io.barnabas.broker.coordinator.SmallPool;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.message.AddPartitionsToTxnRequest.AddPartitionsToTxnTransaction;
import io.barnabas.protocol.message.AddPartitionsToTxnResponse;
import io.barnabas.protocol.message.EndTxnRequest;
import io.barnabas.protocol.message.EndTxnResponse;
import io.barnabas.protocol.message.InitProducerIdRequest;
import io.barnabas.protocol.message.InitProducerIdResponse;
import io.barnabas.protocol.record.RecordBatch;
import io.barnabas.protocol.wire.Message;
import org.apache.kafka.coordinator.transaction.TransactionCoordinatorRecordSerde;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

class TransactionShardTest {
    private static final TopicPartition P0 = new TopicPartition("t", 0);
    private static final TopicPartition P1 = new TopicPartition("t", 1);
    private static final int TIMEOUT_MS = 30_000;
    private static final long CHECK_MS = 10_000;
    private static final long WEEK_MS = 7 * 24 * 3_600_000L;
    private static final long HOUR_MS = 3_600_000;

    private final List<CoordinatorRecord> log = new ArrayList<>();
    private final List<MarkersDue> due = new ArrayList<>();
    private final SmallPool idPool = new SmallPool(100_000);
    private final SmallPool partitionPool = new SmallPool(100_000);
    private TransactionShard shard;
    private short transactionVersion = 2;
    private long nextProducerId = 1;
    private long firstProducerId;
    private long nowMs = 1_000_000;

    private static final class Call implements Pending {
        private Message answer;
    }

    @BeforeEach
    void load() {
        shard = new TransactionShard(
                new TransactionConfig(CHECK_MS, WEEK_MS, HOUR_MS, () -> 1_000),
                () -> transactionVersion,
                () -> nextProducerId < 0 ? -1 : nextProducerId++,
                () -> firstProducerId,
                new TransactionAccounts(idPool.room(), partitionPool.room()));
        log.forEach(record -> shard.replay(
                TransactionRecords.read(record.encodedKey(), record.encodedValue()), RecordBatch.NO_PRODUCER_ID));
        take(shard.loaded(now()));
    }

    private Moment now() {
        return new Moment(nowMs, nowMs);
    }

    private void take(Decision decision) {
        log.addAll(decision.records());
        decision.effects().stream()
                .filter(MarkersDue.class::isInstance)
                .forEach(effect -> due.add((MarkersDue) effect));
        decision.replies().forEach(reply -> ((Call) reply.to()).answer = reply.response());
    }

    private void pass(long ms) {
        long untilMs = nowMs + ms;
        while (shard.nextDeadlineMs() <= untilMs) {
            nowMs = Math.max(nowMs, shard.nextDeadlineMs());
            take(shard.tick(now()));
        }
        nowMs = untilMs;
    }

    private Call init() {
        var call = new Call();
        var request = new InitProducerIdRequest().transactionalId("a").transactionTimeoutMs(TIMEOUT_MS);
        take(shard.initProducerId(now(), "User:a", request, call));
        return call;
    }

    private InitProducerIdResponse producer() {
        return (InitProducerIdResponse) init().answer;
    }

    private Call add(InitProducerIdResponse producer, TopicPartition... partitions) {
        var call = new Call();
        var request = new AddPartitionsToTxnTransaction()
                .transactionalId("a")
                .producerId(producer.producerId())
                .producerEpoch(producer.producerEpoch())
                .topics(PartitionLists.requested(List.of(partitions)));
        take(shard.addPartitions(now(), request, true, true, call));
        return call;
    }

    private static ErrorCode added(Call call) {
        var results = ((AddPartitionsToTxnResponse) call.answer).resultsByTransaction();
        return PartitionLists.results(results.get(0)).values().iterator().next();
    }

    private Call end(InitProducerIdResponse producer, boolean commit) {
        var call = new Call();
        var request = new EndTxnRequest()
                .transactionalId("a")
                .producerId(producer.producerId())
                .producerEpoch(producer.producerEpoch())
                .committed(commit);
        take(shard.endTransaction(now(), request, true, call));
        return call;
    }

    private static ErrorCode ended(Call call) {
        return ErrorCode.of(((EndTxnResponse) call.answer).errorCode());
    }

    private void written(MarkersDue markers, TopicPartition... partitions) {
        take(shard.markersWritten(now(), markers, List.of(partitions)));
    }

    private String state() {
        return shard.describe("a").transactionState();
    }

    private ErrorCode init(String principal, String id) {
        var call = new Call();
        var request = new InitProducerIdRequest().transactionalId(id).transactionTimeoutMs(TIMEOUT_MS);
        take(shard.initProducerId(now(), principal, request, call));
        return ErrorCode.of(((InitProducerIdResponse) call.answer).errorCode());
    }

    @Test
    void newIdsOfAGreedyUserAreRefusedUntilOldOnesExpire() {
        int ids = 0;
        while (ids < 1_000 && init("User:a", "id-" + ids) == ErrorCode.NONE) {
            ids++;
        }
        assertEquals(ErrorCode.POLICY_VIOLATION, init("User:a", "id-" + ids));
        assertEquals(ErrorCode.NONE, init("User:a", "id-0"));
        assertEquals(ErrorCode.NONE, init("User:b", "other"));
        pass(WEEK_MS + HOUR_MS);
        assertEquals(0, idPool.usedBytes());
        assertEquals(ErrorCode.NONE, init("User:a", "id-" + ids));
    }

    @Test
    void manyIdsExpireInSteps() {
        idPool.resize(Long.MAX_VALUE);
        for (int id = 0; id < 25_000; id++) {
            assertEquals(ErrorCode.NONE, init("User:a", "id-" + id));
        }
        nowMs += WEEK_MS;
        assertEquals(10_000, shard.tick(now()).records().size());
        pass(2);
        assertEquals(0, idPool.usedBytes());
    }

    @Test
    void aTransactionWithoutRoomForMorePartitionsCanEnd() {
        var producer = producer();
        assertEquals(ErrorCode.NONE, added(add(producer, P0)));
        partitionPool.resize(partitionPool.usedBytes());
        idPool.resize(0);
        assertEquals(ErrorCode.COORDINATOR_NOT_AVAILABLE, added(add(producer, P1)));
        assertEquals(ErrorCode.NONE, added(add(producer, P0)));
        var end = end(producer, true);
        written(due.get(0), P0);
        assertEquals(ErrorCode.NONE, ended(end));
        assertEquals(0, partitionPool.usedBytes());
        partitionPool.resize(10_000);
        assertEquals(ErrorCode.NONE, added(add(producer(), P0, P1)));
    }

    @Test
    void aProducerThatStartsGivesUpAnIdFromBeforeTheMirror() {
        var old = producer();
        add(old, P0);
        firstProducerId = 1L << 40;
        nextProducerId = firstProducerId;

        var call = init();
        assertNull(call.answer, "the open transaction ends first");
        assertEquals(old.producerId(), shard.describe("a").producerId());
        written(due.get(0), P0);

        var started = (InitProducerIdResponse) call.answer;
        assertEquals(firstProducerId, started.producerId());
        assertEquals(0, started.producerEpoch());
        assertEquals(ErrorCode.INVALID_PRODUCER_ID_MAPPING, added(add(old, P0)));
        load();
        assertEquals(firstProducerId, producer().producerId(), "the new id stays");
    }

    @Test
    void aProducerMayRepeatTheRequestThatReplacedItsId() {
        var old = producer();
        firstProducerId = 1L << 40;
        nextProducerId = -1;
        assertEquals(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS.code(), producer().errorCode());
        nextProducerId = firstProducerId;
        var request = new InitProducerIdRequest()
                .transactionalId("a")
                .transactionTimeoutMs(TIMEOUT_MS)
                .producerId(old.producerId())
                .producerEpoch(old.producerEpoch());
        for (int attempt = 0; attempt < 2; attempt++) {
            var call = new Call();
            take(shard.initProducerId(now(), "User:a", request, call));
            assertEquals(
                    new InitProducerIdResponse().producerId(firstProducerId).producerEpoch((short) 0), call.answer);
        }
    }

    @Test
    void aCommitIsAnsweredWhenAllPartitionsHaveTheirMarker() {
        var producer = producer();
        add(producer, P0, P1);
        var commit = end(producer, true);
        assertEquals(List.of(P0, P1), due.get(0).partitions());
        assertNull(commit.answer);
        written(due.get(0), P0, P1);
        assertEquals(ErrorCode.NONE, ended(commit));
        assertEquals(1, ((EndTxnResponse) commit.answer).producerEpoch());
        assertEquals("CompleteCommit", state());
    }

    @Test
    void aCommitIsAnsweredAfterAMomentEvenIfAPartitionIsMissing() {
        var producer = producer();
        add(producer, P0, P1);
        var commit = end(producer, true);
        written(due.get(0), P0);
        pass(100);
        assertEquals(ErrorCode.NONE, ended(commit));
        assertEquals("PrepareCommit", state());
        var last = due.get(due.size() - 1);
        assertEquals(List.of(P1), last.partitions());
        written(due.get(0), P1);
        assertEquals("PrepareCommit", state(), "An old report does not count");
        written(last, P1);
        assertEquals("CompleteCommit", state());
    }

    @Test
    void requestsWaitForTheMarkersOfTheLastTransaction() {
        var producer = producer();
        add(producer, P0);
        end(producer, true);
        var early = add(producer.producerEpoch((short) 1), P1);
        assertNull(early.answer);
        written(due.get(0), P0);
        assertEquals(ErrorCode.NONE, added(early));
        assertEquals("Ongoing", state());
        end(producer, true);
        var tooEarly = add(producer.producerEpoch((short) 2), P0);
        pass(100);
        assertEquals(ErrorCode.CONCURRENT_TRANSACTIONS, added(tooEarly));
    }

    @Test
    void aNewProducerEndsTheTransactionOfTheLastOne() {
        var zombie = producer();
        add(zombie, P0);
        var next = init();
        assertNull(next.answer);
        written(due.get(0), P0);
        assertEquals(2, ((InitProducerIdResponse) next.answer).producerEpoch());
        assertEquals(ErrorCode.PRODUCER_FENCED, added(add(zombie, P0)));
    }

    @Test
    void markersAreRequestedAgainAfterALoad() {
        var producer = producer();
        add(producer, P0);
        end(producer, false);
        due.clear();
        load();
        written(due.get(0), P0);
        assertEquals("CompleteAbort", state());
        load();
        assertEquals(1, due.size());
    }

    /** The partition has no leader for a minute. Until the marker is written, the producer and consumers have to wait. */
    @Test
    void aMissingMarkerIsRequestedEverySecond() {
        add(producer(), P0);
        pass(TIMEOUT_MS + CHECK_MS);
        for (int i = 0; i < 60; i++) {
            int before = due.size();
            written(due.get(before - 1));
            pass(1_000);
            assertEquals(before + 1, due.size());
        }
    }

    @Test
    void aTransactionPastItsTimeoutIsAborted() {
        var producer = producer();
        add(producer, P0);
        pass(TIMEOUT_MS - 1);
        assertEquals("Ongoing", state());
        load();
        pass(CHECK_MS + 1);
        assertEquals("PrepareAbort", state());
        written(due.get(0), P0);
        assertEquals(ErrorCode.NONE, ended(end(producer, false)));
    }

    @Test
    void aTransactionThatTheCoordinatorHasAbortedCannotBeCommitted() {
        var producer = producer();
        add(producer, P0);
        pass(TIMEOUT_MS + CHECK_MS);
        written(due.get(0), P0);
        assertEquals("CompleteAbort", state());
        assertEquals(ErrorCode.INVALID_TXN_STATE, ended(end(producer, true)));
    }

    @Test
    void withoutProducerIdsAnExhaustedTransactionStaysOpen() {
        var producer = producer();
        while (producer.producerEpoch() < TransactionalId.LAST_USABLE_EPOCH) {
            producer = producer();
        }
        add(producer, P0);
        nextProducerId = -1;
        assertEquals(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, ended(end(producer, true)));
        pass(2 * TIMEOUT_MS);
        assertEquals("Ongoing", state());
        nextProducerId = 77;
        var commit = end(producer, true);
        written(due.get(0), P0);
        assertEquals(77, ((EndTxnResponse) commit.answer).producerId());
        assertEquals(0, ((EndTxnResponse) commit.answer).producerEpoch());
    }

    @Test
    void anUnusedTransactionalIdIsRemoved() {
        var producer = producer();
        pass(WEEK_MS - HOUR_MS);
        assertEquals("Empty", state());
        pass(2 * HOUR_MS);
        assertTrue(log.get(log.size() - 1).isTombstone());
        assertEquals(ErrorCode.INVALID_PRODUCER_ID_MAPPING, added(add(producer, P0)));
        var next = producer();
        assertNotEquals(producer.producerId(), next.producerId());
        assertEquals(0, next.producerEpoch());
    }

    @Test
    void aTransactionWhoseRecordWouldBeTooLargeIsRefused() {
        var producer = producer();
        assertEquals(ErrorCode.NONE, added(add(producer, P0)));
        var many = new TopicPartition[300];
        for (int i = 0; i < many.length; i++) {
            many[i] = new TopicPartition("t", i);
        }
        assertEquals(ErrorCode.UNKNOWN_SERVER_ERROR, added(add(producer, many)));
        assertEquals(
                List.of(0), shard.describe("a").topics().get(0).partitions(), "The transaction is as it was before");
    }

    @Test
    void kafkaReadsTheRecordsAndWouldWriteTheSameBytes() {
        for (short version = 0; version <= 2; version++) {
            transactionVersion = version;
            var producer = producer();
            add(producer, P0, P1, new TopicPartition("u", 5));
            end(producer, version != 1);
            written(due.get(due.size() - 1), P0, P1, new TopicPartition("u", 5));
        }
        var kafka = new TransactionCoordinatorRecordSerde();
        for (var record : log) {
            var read = kafka.deserialize(record.encodedKey(), record.encodedValue());
            assertEquals(ByteBuffer.wrap(kafka.serializeKey(read)), record.encodedKey());
            assertEquals(ByteBuffer.wrap(kafka.serializeValue(read)), record.encodedValue());
        }
    }
}
