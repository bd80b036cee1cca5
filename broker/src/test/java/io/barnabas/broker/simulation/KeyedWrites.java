package io.barnabas.broker.simulation;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import io.barnabas.broker.simulation.checkers.WatchedTopic;
import io.barnabas.broker.simulation.clients.Target;
import io.barnabas.protocol.message.FetchResponse;
import io.barnabas.protocol.record.Record;
import io.barnabas.protocol.record.RecordBatches;
import io.barnabas.protocol.wire.RecordBytes;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** Writes and deletes a few keys in compacted topics, and knows which values they have at each offset. */
final class KeyedWrites {
    private static final long PRODUCER = 4_711L << 20;
    private static final int KEYS = 3;

    /** @param value null for a tombstone */
    private record Write(String key, String value) {}

    private final TieringRun run;
    /** By their offsets, which are the same in all topics. */
    private final List<Write> writes = new ArrayList<>();

    KeyedWrites(TieringRun run) {
        this.run = run;
        run.tiered().uploaded().checkEachPointer(this::checkUploads);
    }

    /** Writes to all topics, and lets the nodes compact now and then. */
    void write(int count) {
        for (int i = 0; i < count; i++) {
            int sequence = writes.size();
            // Old keys are left alone, so that a value that is back is not replaced later.
            var key = "key" + (sequence / 4 + run.events.random().nextInt(KEYS));
            var write = new Write(key, run.events.chance(0.4) ? null : "value" + sequence);
            writes.add(write);
            for (var topic : run.topics()) {
                long offset = run.admin.write(topic, PRODUCER, sequence, write.key, write.value);
                topic.history().check(offset == sequence, "has stored batch " + sequence + " at " + offset);
            }
            run.time.passUpTo(150);
            if (run.events.chance(0.3)) {
                run.cluster.compact();
            }
        }
    }

    int count() {
        return writes.size();
    }

    private void checkUploads() {
        var uploaded = run.tiered().uploaded();
        var values = new TreeMap<String, String>();
        uploaded.chain().forEach(upload -> upload.batches()
                .forEach(batch -> batch.records().forEach(record -> apply(record, values))));
        compare(values, uploaded.pointer().endOffset(), "the store");
    }

    /** Reads a topic like a consumer of each replica. Precondition: all are in sync, and nothing is compacted meanwhile. */
    void check(WatchedTopic topic) {
        check(run, topic);
    }

    /** The same for a topic of another cluster. */
    void check(TieringRun owner, WatchedTopic topic) {
        for (int nodeId : topic.image().replicas()) {
            var values = new TreeMap<String, String>();
            for (long offset = 0; offset < writes.size(); ) {
                long from = offset;
                var response = owner.admin.<FetchResponse>ask(
                        () -> nodeId,
                        () -> topic.target().fetch(-1, from, 10_000, false),
                        Target.FETCH_VERSION,
                        answer -> records(answer).sizeBytes() > 0);
                for (var batch : new RecordBatches(records(response).buffer())) {
                    batch.records().forEach(record -> apply(record, values));
                    offset = batch.nextOffset();
                }
            }
            compare(values, writes.size(), topic.name() + " on node " + nodeId);
        }
    }

    private static RecordBytes records(FetchResponse response) {
        return response.responses().get(0).partitions().get(0).records();
    }

    private static void apply(Record record, Map<String, String> values) {
        values.compute(text(record.key()), (key, before) -> text(record.value()));
    }

    private static String text(ByteBuffer bytes) {
        return bytes == null
                ? null
                : StandardCharsets.UTF_8.decode(bytes.duplicate()).toString();
    }

    private void compare(Map<String, String> values, long endOffset, String where) {
        var expected = new TreeMap<String, String>();
        writes.subList(0, (int) endOffset).forEach(write -> expected.compute(write.key, (key, before) -> write.value));
        assertEquals(expected, values, "The keys of " + where + " below offset " + endOffset);
    }
}
