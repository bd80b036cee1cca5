package io.barnabas.compat.differential;

import java.util.List;
import java.util.concurrent.TimeUnit;

import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.UnregisterBrokerRequestData;
import org.apache.kafka.common.protocol.Errors;

import static io.barnabas.compat.differential.ReassignmentScenarios.ABSENT;
import static io.barnabas.compat.differential.TieredTopic.BATCH_BYTES;
import static io.barnabas.compat.differential.TieredTopic.LAST_UPLOADED;
import static io.barnabas.compat.differential.TieredTopic.LOCAL_START;
import static io.barnabas.compat.differential.TieredTopic.MAX_TIMESTAMP;
import static io.barnabas.compat.differential.TieredTopic.START;
import static io.barnabas.compat.differential.TieredTopic.tiered;
import static io.barnabas.compat.differential.TransactionSteps.abort;
import static io.barnabas.compat.differential.TransactionSteps.batch;
import static io.barnabas.compat.differential.TransactionSteps.commit;
import static io.barnabas.compat.differential.TransactionSteps.end;
import static org.junit.jupiter.api.Assertions.assertEquals;

/** What clients and followers see of a tiered log. {@link TieredTopic} says where its segments begin. */
final class TieringScenarios {
    private static final String ONLY_ACTIVE_IS_LOCAL = "local.retention.bytes=1";
    private static final String THREE_BATCHES_ARE_LOCAL = "local.retention.bytes=" + 3 * BATCH_BYTES;
    private static final String ON = TieringConfigScenarios.TIERED;
    private static final String OFF = "remote.storage.enable=false remote.log.delete.on.disable=true";
    /** A timestamp of 2023. */
    private static final long RECENT_MS = 1_700_000_000_000L;
    /** More than the age of recent records, and less than that of old ones. */
    private static final long FIFTY_YEARS_MS = TimeUnit.DAYS.toMillis(50 * 365);

    private TieringScenarios() {}

    static List<Scenario> all() {
        return List.of(
                new Scenario("tiering-offsets", TieringScenarios::offsets),
                new Scenario("tiering-timestamps", TieringScenarios::timestamps),
                new Scenario("tiering-transactions", TieringScenarios::transactions),
                new Scenario("tiering-epochs", TieringScenarios::epochs),
                new Scenario("tiering-delete-records", TieringScenarios::deleteRecords),
                new Scenario("tiering-retention", TieringScenarios::retention),
                new Scenario("tiering-copy-disable", TieringScenarios::copyDisable),
                new Scenario("tiering-copy-lags", TieringScenarios::copyLags),
                new Scenario("tiering-off-and-on", TieringScenarios::offAndOn),
                new Scenario("tiering-on-again", TieringScenarios::onAgain));
    }

    private static void offsets(Session session) {
        var topic = tiered(session, "t", "").look("empty");
        topic.fillTo(4).lookInAllVersions("before any upload");
        topic.fillTo(14).await(LAST_UPLOADED, 11).lookInAllVersions("uploaded");
        topic.change(THREE_BATCHES_ARE_LOCAL).await(LOCAL_START, 8).lookInAllVersions("after local retention");
        topic.read(0, 1, 3, 4, 7, 8, 14, 15);
        for (int version : Session.versions(ApiMessageType.FETCH)) {
            new ReadToEnd(session, topic, false, version).from(6);
        }
        topic.change("local.retention.ms=1").await(LOCAL_START, 14);
        topic.look("only in the store").read(0, 13, 14);
        topic.change("retention.ms=1").await(START, 14).lookInAllVersions("expired");
        topic.read(0, 13, 14);
    }

    /** The second segment has the largest timestamps, so a search must neither stop before it nor skip it. */
    private static void timestamps(Session session) {
        var topic = tiered(session, "t", ONLY_ACTIVE_IS_LOCAL);
        topic.fillTo(4).fillTo(8, 2_000).fillTo(14).await(LOCAL_START, 12);
        topic.search(1_000, 1_011, 1_012, 1_060, 2_021, 2_022, 2_031, 2_032);
        assertEquals((long) session.expected(13, 7), topic.offset(MAX_TIMESTAMP));
    }

    /** One transaction is aborted several uploads later, one on the disk, and one holds the uploads back. */
    private static void transactions(Session session) {
        var topic = tiered(session, "t", ONLY_ACTIVE_IS_LOCAL);
        topic.append(batch(1_000, 7, 0, 0, "v00", "v01"));
        topic.append(batch(1_010, 8, 0, 0, "v02", "v03"));
        topic.append(batch(1_020, 9, 0, 0, "v04", "v05"));
        session.quietly(end(session, commit(8, 0)), 1);
        topic.fillTo(15);
        awaitAnotherUpload(session);
        assertEquals(-1, topic.offset(LAST_UPLOADED));
        readCommitted(session, topic, 0);

        session.quietly(end(session, abort(7, 0)), 1);
        topic.await(LOCAL_START, 4).await(LAST_UPLOADED, 3);
        readCommitted(session, topic, 0, 2, 4);
        topic.search(1_010, 1_020);

        topic.append(batch(1_080, 7, 0, 2, "v16", "v17"));
        session.quietly(end(session, commit(7, 0)), 1);
        session.quietly(end(session, abort(9, 0)), 1);
        topic.await(LOCAL_START, 18);
        readCommitted(session, topic, 0, 1, 4, 5, 7, 15, 16);
        topic.read(0);
    }

    private static void readCommitted(Session session, TieredTopic topic, long... offsets) {
        for (long offset : offsets) {
            new ReadToEnd(session, topic, true, 12).from(offset);
        }
    }

    /** Epoch 1 begins inside a segment, epoch 2 has no records, and epoch 4 begins where the uploads end. */
    private static void epochs(Session session) {
        var topic = tiered(session, "t", "");
        try (var controller = session.ofController()) {
            ReassignmentScenarios.register(controller);
            try {
                for (long end : new long[] {2, 6, 6, 12}) {
                    topic.fillTo(end).addAbsentReplica();
                    topic.removeAbsentReplica();
                }
                topic.fillTo(14).change(THREE_BATCHES_ARE_LOCAL).await(LOCAL_START, 8);
                topic.await(LAST_UPLOADED, 11).look("five epochs").read(0);
                askForEpochs(session, topic);
                session.call(LogScenarios.delete(topic.name(), 0, 3), 2);
                topic.look("from 3 on");
                askForEpochs(session, topic);
                topic.addAbsentReplica();
                follow(session, topic);
                topic.removeAbsentReplica();
            } finally {
                controller.quietly(new UnregisterBrokerRequestData().setBrokerId(ABSENT), 0);
            }
        }
    }

    private static void askForEpochs(Session session, TieredTopic topic) {
        for (int epoch = 0; epoch <= 5; epoch++) {
            session.call(OffsetScenarios.epochs(topic.name(), 0, -1, epoch), 4);
        }
        var diverged = FetchScenarios.at(0, 7).setLastFetchedEpoch(1);
        session.call(FetchScenarios.fetch(topic.name(), null, diverged).setSessionEpoch(-1), 12);
    }

    private static void follow(Session session, TieredTopic topic) {
        topic.lookAsFollower(ABSENT);
        for (int version : new int[] {12, 14, 18}) {
            for (long offset : new long[] {2, 3, 7}) {
                var request = FetchScenarios.fetch(topic.name(), topic.id(), FetchScenarios.at(0, offset));
                if (version < 15) {
                    request.setReplicaId(ABSENT);
                } else {
                    request.setReplicaState(new FetchRequestData.ReplicaState().setReplicaId(ABSENT));
                }
                FetchResponseData response = session.quietly(request.setSessionEpoch(-1), version);
                // Only the error: with OFFSET_MOVED_TO_TIERED_STORAGE, Kafka also returns offsets.
                var error = Errors.forCode(
                        response.responses().get(0).partitions().get(0).errorCode());
                session.transcript().note("v" + version + " follower at " + offset + ": " + error);
            }
        }
    }

    private static void deleteRecords(Session session) {
        var topic = tiered(session, "t", THREE_BATCHES_ARE_LOCAL);
        topic.fillTo(14).await(LOCAL_START, 8).await(LAST_UPLOADED, 11);
        for (long offset : new long[] {1, 5, 3, 8, 10, 12, 13, 15, -1}) {
            session.call(LogScenarios.delete(topic.name(), 0, offset), 2);
            long start = topic.offset(START);
            topic.look("deleted to " + offset).read(start - 1, start);
        }
        assertEquals((long) session.expected(11, -1), topic.offset(LAST_UPLOADED));
        topic.fillTo(22).await(LOCAL_START, 16).await(LAST_UPLOADED, 19);
        topic.look("uploads go on").read(13, 14);
    }

    private static void retention(Session session) {
        var bySize = tiered(session, "size", ONLY_ACTIVE_IS_LOCAL).fillTo(14);
        var byTime = tiered(session, "time", ONLY_ACTIVE_IS_LOCAL).fillTo(8).fillTo(14, RECENT_MS);
        var inherited = tiered(session, "inherited", "").fillTo(14);
        bySize.await(LOCAL_START, 12).change("retention.bytes=" + (3 * BATCH_BYTES + 1));
        byTime.await(LOCAL_START, 12).change("retention.ms=" + FIFTY_YEARS_MS);
        inherited.await(LAST_UPLOADED, 11).change("retention.bytes=" + 3 * BATCH_BYTES);
        bySize.await(START, 4);
        byTime.await(START, 8);
        inherited.await(START, 8).await(LOCAL_START, 8);
        awaitAnotherUpload(session);
        bySize.look("one byte too many for the second upload to go").read(3, 4);
        byTime.look("two uploads are too old").read(7, 8);
        inherited.look("the local retention is the total one").read(7, 8);
        bySize.change("retention.bytes=" + 3 * BATCH_BYTES).await(START, 8).look("one byte less");
    }

    private static void copyDisable(Session session) {
        var never = tiered(session, "never", "remote.log.copy.disable=true").fillTo(14);
        var topic = tiered(session, "t", ONLY_ACTIVE_IS_LOCAL).fillTo(6).await(LOCAL_START, 4);
        topic.change("remote.log.copy.disable=true local.retention.bytes").fillTo(14);
        awaitAnotherUpload(session);
        never.look("disabled from the start");
        topic.look("disabled").read(0);

        never.change("retention.bytes=" + 3 * BATCH_BYTES);
        topic.change("remote.log.copy.disable=false");
        never.await(START, 8).look("retention without uploads");
        topic.await(LAST_UPLOADED, 11).look("enabled again").read(0);
        topic.change("remote.log.copy.disable=true").fillTo(18);
        topic.change("retention.ms=1").await(START, 18).await(LOCAL_START, 18).read(17, 18);
    }

    private static void copyLags(Session session) {
        var noTime = "remote.copy.lag.ms=-1 ";
        var lagBytes = "remote.copy.lag.bytes=" + 3 * BATCH_BYTES;
        var lagMs = "remote.copy.lag.ms=" + FIFTY_YEARS_MS;
        var bySize = tiered(session, "size", noTime + lagBytes).fillTo(14);
        var byTime = tiered(session, "time", lagMs).fillTo(4).fillTo(14, RECENT_MS);
        var byEither = tiered(session, "either", lagMs + " " + lagBytes).fillTo(14, RECENT_MS);
        var atOnce = tiered(session, "at-once", lagBytes).fillTo(14);
        var asLocal = tiered(session, "local", noTime + THREE_BATCHES_ARE_LOCAL).fillTo(14);
        var never = tiered(session, "never", noTime).fillTo(14);
        bySize.await(LAST_UPLOADED, 7);
        byTime.await(LAST_UPLOADED, 3);
        byEither.await(LAST_UPLOADED, 7);
        atOnce.await(LAST_UPLOADED, 11);
        asLocal.await(LOCAL_START, 8);
        awaitAnotherUpload(session);
        bySize.look("by size");
        byTime.look("by time");
        byEither.look("by the first of both");
        atOnce.look("the default of 0 ms overrides a size");
        asLocal.look("-1 is the local retention");
        never.look("-1 without a retention");
    }

    private static void offAndOn(Session session) {
        var topic = new TieredTopic(session, "t", ONLY_ACTIVE_IS_LOCAL).fillTo(14);
        session.call(LogScenarios.delete(topic.name(), 0, 1), 2);
        topic.look("not tiered yet").change(ON);
        topic.await(LOCAL_START, 12).look("on").read(0, 1);
        topic.change(OFF).await(START, 12).look("off").read(11, 12);
        topic.fillTo(22).change(ON);
        topic.await(LOCAL_START, 20).look("on again").read(11, 12);
    }

    /** Offsets 8 to 11 are on the disk and in the store when tiering ends. Kafka does not upload them again. */
    private static void onAgain(Session session) {
        var topic = tiered(session, "t", THREE_BATCHES_ARE_LOCAL).fillTo(14);
        topic.await(LOCAL_START, 8).await(LAST_UPLOADED, 11).change(OFF);
        topic.await(START, 8).look("off").read(7, 8);
        topic.fillTo(22).change(ON).await(LOCAL_START, 16);
        long firstKept = session.expected(12, 8);
        topic.await(0, firstKept);
    }

    /** Lets another topic upload and delete a segment. By then the broker has done what was due for the others. */
    private static void awaitAnotherUpload(Session session) {
        tiered(session, "witness", ONLY_ACTIVE_IS_LOCAL).fillTo(6).await(LOCAL_START, 4);
    }
}
