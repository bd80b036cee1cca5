package io.barnabas.compat.differential;

import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;

import static org.junit.jupiter.api.Assertions.assertEquals;

/**
 * A topic of a scenario, with one partition. Each batch has two records and each segment two batches, so both products
 * roll and upload at multiples of 4. Nothing expires until the scenario asks for it.
 */
final class TieredTopic {
    static final long END = -1;
    static final long START = -2;
    static final long MAX_TIMESTAMP = -3;
    static final long LOCAL_START = -4;
    static final long LAST_UPLOADED = -5;
    static final long NEXT_UPLOAD = -6;
    static final int BATCH_BYTES = batch(0, 0).sizeInBytes();
    /** The timestamp of offset 0, unless a scenario gives another. It rises by 10 for each batch. */
    static final long OLD_MS = 1_000;

    static final int SEARCH_TIMEOUT_MS = 1_000;

    private static final int CONSUMER = -1;
    private static final int LATEST_VERSION = ApiMessageType.LIST_OFFSETS.highestSupportedVersion(false);

    private final Session session;
    private final String name;
    private final Uuid id;
    private boolean hadUploads;

    /** @param configs {@code KEY=VALUE}, separated by blanks */
    TieredTopic(Session session, String suffix, String configs) {
        this.session = session;
        name = session.name(suffix);
        var layout = "retention.ms=-1 segment.ms=" + Long.MAX_VALUE + " internal.segment.bytes=" + 2 * BATCH_BYTES;
        id = session.topic(name, 1, TieringConfigScenarios.pairs(layout + " " + configs));
    }

    /** A topic with tiering and these further configs. */
    static TieredTopic tiered(Session session, String suffix, String configs) {
        return new TieredTopic(session, suffix, TieringConfigScenarios.TIERED + " " + configs);
    }

    private static MemoryRecords batch(long offset, long timestampMs) {
        return MemoryRecords.withRecords(
                Compression.NONE, Session.simple(timestampMs, value(offset), value(offset + 1)));
    }

    private static String value(long offset) {
        return String.format(Locale.ROOT, "v%02d", offset);
    }

    String name() {
        return name;
    }

    Uuid id() {
        return id;
    }

    TieredTopic fillTo(long end) {
        return fillTo(end, OLD_MS);
    }

    /** @param baseMs the timestamp that offset 0 would have */
    TieredTopic fillTo(long end, long baseMs) {
        for (long offset = offset(END); offset < end; offset += 2) {
            append(batch(offset, baseMs + 5 * offset));
        }
        return this;
    }

    void append(MemoryRecords records) {
        var request = Session.produce(name, 0, -1, records);
        ProduceResponseData response =
                session.quietly(request.setTransactionalId(records.firstBatch().isTransactional() ? "x" : null), 9);
        assertEquals(
                0,
                response.responses()
                        .iterator()
                        .next()
                        .partitionResponses()
                        .get(0)
                        .errorCode());
    }

    /** Changes configs, and returns once they apply. */
    TieredTopic change(String changes) {
        var result = TieringConfigScenarios.change(session, name, changes);
        assertEquals(0, result.errorCode(), result.errorMessage());
        TieringConfigScenarios.awaitMetadata(session);
        return this;
    }

    /** Waits until ListOffsets returns this offset for a timestamp. */
    TieredTopic await(long timestamp, long offset) {
        Session.await("offset " + offset + " for " + timestamp + " of " + name, () -> offset(timestamp) == offset);
        hadUploads |= timestamp == LAST_UPLOADED;
        return this;
    }

    long offset(long timestamp) {
        return list(CONSUMER, timestamp, LATEST_VERSION).offset();
    }

    /** Writes into the transcript the special offsets, and those of a timestamp in each of the first segments. */
    TieredTopic look(String when) {
        if (offset(START) < offset(END)) {
            // Kafka finds nothing while it loads the list of uploads, or still has a segment below the log start.
            Session.await("a search by time in " + name, () -> offset(0) == offset(START));
        }
        var timestamps = LongStream.of(0, OLD_MS + 11, OLD_MS + 25, OLD_MS + 50, OLD_MS + 60, Long.MAX_VALUE);
        session.transcript().note(when + ": " + listed(CONSUMER, specials(), LATEST_VERSION));
        session.transcript().note("  by time: " + listed(CONSUMER, timestamps, LATEST_VERSION));
        return this;
    }

    TieredTopic lookInAllVersions(String when) {
        look(when);
        for (int version : Session.versions(ApiMessageType.LIST_OFFSETS)) {
            var timestamps = LongStream.concat(specials(), LongStream.of(OLD_MS + 11));
            session.transcript().note("  v" + version + ": " + listed(CONSUMER, timestamps, version));
        }
        return this;
    }

    void lookAsFollower(int replica) {
        session.transcript().note("for a follower: " + listed(replica, specials(), LATEST_VERSION));
    }

    /** Leaves out the two listed differences, which the scenarios check by themselves. */
    private LongStream specials() {
        long start = offset(START);
        boolean isAllRemote = start < offset(END) && offset(LOCAL_START) == offset(END);
        boolean areUploadsDeleted = hadUploads && offset(LAST_UPLOADED) < start;
        return LongStream.of(END, START, MAX_TIMESTAMP, LOCAL_START, LAST_UPLOADED, NEXT_UPLOAD)
                .filter(special -> special != MAX_TIMESTAMP || !isAllRemote)
                .filter(special -> special != LAST_UPLOADED || !areUploadsDeleted);
    }

    private String listed(int replica, LongStream timestamps, int version) {
        return timestamps
                .mapToObj(timestamp -> timestamp + " is " + text(list(replica, timestamp, version)))
                .collect(Collectors.joining(", "));
    }

    private static String text(ListOffsetsPartitionResponse found) {
        if (found.errorCode() != 0) {
            return Errors.forCode(found.errorCode()).name();
        }
        return found.offset() + " e" + found.leaderEpoch() + (found.timestamp() == -1 ? "" : " t" + found.timestamp());
    }

    private ListOffsetsPartitionResponse list(int replica, long timestamp, int version) {
        return list(OffsetScenarios.list(name, 0, timestamp).setReplicaId(replica), version);
    }

    /** Repeats a search that times out. Kafka sometimes misses that its search in the store has ended. */
    private ListOffsetsPartitionResponse list(ListOffsetsRequestData request, int version) {
        var last = new AtomicReference<ListOffsetsPartitionResponse>();
        Session.await("an answer to " + request, () -> {
            ListOffsetsResponseData response = session.quietly(request.setTimeoutMs(SEARCH_TIMEOUT_MS), version);
            last.set(response.topics().get(0).partitions().get(0));
            return last.get().errorCode() != Errors.REQUEST_TIMED_OUT.code();
        });
        return last.get();
    }

    /** Writes into the transcript what a consumer with {@code read_committed} finds for each of these timestamps. */
    void search(long... timestamps) {
        for (long timestamp : timestamps) {
            var request = OffsetScenarios.list(name, 0, timestamp).setIsolationLevel(TransactionSteps.READ_COMMITTED);
            session.transcript().note(timestamp + " is " + text(list(request, LATEST_VERSION)));
        }
    }

    /** Writes into the transcript what a consumer gets from each of these offsets on. */
    TieredTopic read(long... offsets) {
        LongStream.of(offsets).forEach(offset -> new ReadToEnd(session, this, false, 12).from(offset));
        return this;
    }

    /** Gives the partition a replica on the registered broker that never runs. */
    void addAbsentReplica() {
        reassign(List.of(1, ReassignmentScenarios.ABSENT));
    }

    /** This begins a new leader epoch. */
    void removeAbsentReplica() {
        reassign(null);
    }

    private void reassign(List<Integer> replicas) {
        AlterPartitionReassignmentsResponseData response =
                session.quietly(ReassignmentScenarios.alter(name, 0, replicas), 1);
        assertEquals(0, response.responses().get(0).partitions().get(0).errorCode());
        TieringConfigScenarios.awaitMetadata(session);
    }
}
