package io.barnabas.broker.simulation;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import io.barnabas.broker.simulation.checkers.WatchedTopic;
import io.barnabas.broker.simulation.clients.Target;
import io.barnabas.broker.simulation.machines.SimulatedMachine;
import io.barnabas.broker.simulation.machines.SimulatedTime;
import io.barnabas.protocol.message.FetchResponse;
import io.barnabas.protocol.message.NodeReportRequest;
import io.barnabas.protocol.message.NodeReportResponse;
import io.barnabas.protocol.record.RecordBatches;
import io.barnabas.storage.damage.WholeBatches.Extent;
import io.barnabas.storage.log.PartitionLog;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** One run of {@link DamageSimulation}: a topic with a replica on each node, and an operator who handles its files. */
final class DamageRun {
    private static final long PRODUCER = 4_711L << 20;

    final TieringRun run;
    final WatchedTopic topic;
    private final boolean isCompacted;
    /** By their offsets. */
    private final List<Write> writes = new ArrayList<>();

    /** @param value null for a tombstone */
    private record Write(String key, String value) {}

    /** A segment file as it was. */
    @SuppressWarnings("ArrayRecordComponent")
    record Copy(SimulatedMachine machine, Extent extent, Path path, byte[] bytes) {}

    /** The cluster and its topic. */
    record Shape(int nodes, boolean isCompacted, boolean isBackedUp, boolean hasJournal) {}

    DamageRun(SimulatedTime time, Shape shape) {
        time.events().log(shape.toString());
        isCompacted = shape.isCompacted;
        run = new TieringRun(
                time,
                shape.nodes,
                Map.of("log.scan.interval.ms", "2000", "durability", shape.hasJournal ? "fsync" : "replicated"));
        run.createTopics(
                shape.nodes,
                Map.of(
                        "internal.segment.bytes", run.number(300, 500),
                        "cleanup.policy", isCompacted ? "compact" : "delete",
                        "delete.retention.ms", "100",
                        "min.cleanable.dirty.ratio", "0",
                        "local.retention.ms", "-2",
                        "local.retention.bytes", "-2"));
        topic = run.topics().get(shape.isBackedUp ? 0 : 1);
        write(40);
    }

    /** Old keys are left alone, so that a value that is back is not replaced later. */
    void write(int count) {
        for (int i = 0; i < count; i++) {
            int offset = writes.size();
            var write = offset % 3 == 2 && offset > 10
                    ? new Write(writes.get(offset - (int) run.events.between(1, 11)).key, null)
                    : new Write("key" + offset, "value" + offset);
            writes.add(write);
            assertEquals(offset, run.admin.write(topic, PRODUCER, offset, write.key, write.value));
        }
        run.await("all is committed", () -> topic.allHave(view -> view.highWatermark() == writes.size()));
        run.await(
                "all is uploaded",
                () -> !topic.isTiered() || topic.uploaded().pointer().endOffset() == writes.size());
        run.time.pass(2_000);
    }

    /** Often enough for the tombstones to go. */
    void compact() {
        for (int round = 0; isCompacted && round < 4; round++) {
            run.cluster.compact();
            run.time.pass(1_500);
        }
    }

    List<SimulatedMachine> machines() {
        return run.cluster.machines();
    }

    PartitionLog log(SimulatedMachine machine) {
        return topic.replica(machine.nodeId()).log();
    }

    /** The closed segments of the first node that have records. */
    List<Extent> segments() {
        var view = log(machines().get(0)).view();
        return view.segments().subList(0, view.segmentCount() - 1).stream()
                .map(segment -> view.extentAt(segment.baseOffset()))
                .filter(extent -> extent.sizeBytes() > 0)
                .toList();
    }

    /** Copies the segments of all nodes that have offsets of a range. */
    List<Copy> copy(long fromOffset, long endOffset) {
        var copies = new ArrayList<Copy>();
        for (var machine : machines()) {
            run.cluster
                    .committed()
                    .injured()
                    .add(machine.nodeId(), topic.target().id(), writes.size());
            var view = log(machine).view();
            for (var segment : view.segments()) {
                var extent = view.extentAt(segment.baseOffset());
                if (segment.baseOffset() < endOffset && fromOffset < extent.endOffset()) {
                    var path = segment.log().path();
                    copies.add(new Copy(
                            machine, extent, path, machine.disk().content(path).orElseThrow()));
                }
            }
        }
        return copies;
    }

    List<Copy> copy(Extent extent) {
        return copy(extent.segment().baseOffset(), extent.endOffset());
    }

    /** Deletes or empties a file. */
    void remove(Copy file) {
        boolean deletes = run.events.chance(0.6);
        run.events.log(file.machine + ": " + file.path + (deletes ? " is deleted" : " is emptied"));
        if (deletes) {
            file.machine.disk().lose(file.path);
            // A broker would save the records of a file that it still has open.
            file.extent.segment().log().discard();
        } else {
            file.machine.disk().cut(file.path, 0);
        }
    }

    /** Like {@code mv} or like {@code cp}. */
    void putBack(Copy file) {
        run.events.log(file.machine + ": " + file.path + " is put back");
        var disk = file.machine.disk();
        if (run.events.chance(0.5)) {
            disk.lose(file.path);
        }
        try {
            disk.write(file.path, file.bytes);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Does something while all nodes are stopped, or else while all run. */
    void operate(boolean stops, Runnable work) {
        if (stops) {
            machines().forEach(machine -> machine.stop(() -> {}));
            run.await("all have stopped", () -> machines().stream().noneMatch(SimulatedMachine::isUp));
        }
        work.run();
        if (stops) {
            machines().forEach(SimulatedMachine::start);
            run.await("all serve", run::areAllServing);
        }
    }

    /** The states of the ranges that the nodes report. */
    List<String> states() {
        return machines().stream()
                .flatMap(machine -> run
                        .admin
                        .<NodeReportResponse>ask(
                                machine::nodeId, () -> new NodeReportRequest().onlyHealth(true), 0, any -> true)
                        .health()
                        .damage()
                        .stream())
                .map(report -> report.state())
                .toList();
    }

    void awaitState(String state) {
        run.await("a range is " + state, () -> states().contains(state));
    }

    /** Waits until each replica is whole, takes records, and gives a consumer all that was written from an offset on. */
    void assertReadableFrom(long startOffset) {
        run.time.pass(3_000);
        run.await(
                "no replica is damaged",
                () -> topic.allHave(view -> view.damage().isEmpty()));
        run.awaitHealth();
        write(1);
        var expected = new TreeMap<Long, Write>();
        for (long offset = startOffset; offset < writes.size(); offset++) {
            expected.put(offset, writes.get((int) offset));
        }
        for (var machine : machines()) {
            assertEquals(startOffset, log(machine).view().logStartOffset());
            var found = consume(machine, startOffset);
            assertEquals(isCompacted ? table(expected) : expected, isCompacted ? table(found) : found, "" + machine);
        }
    }

    private static Map<String, String> table(Map<Long, Write> records) {
        var values = new HashMap<String, String>();
        records.values().forEach(write -> values.compute(write.key, (key, before) -> write.value));
        return values;
    }

    FetchResponse.PartitionData fetch(SimulatedMachine machine, long offset) {
        return run.admin
                .<FetchResponse>ask(
                        machine::nodeId,
                        () -> topic.target().fetch(-1, offset, 10_000, true),
                        Target.FETCH_VERSION,
                        any -> true)
                .responses()
                .get(0)
                .partitions()
                .get(0);
    }

    private Map<Long, Write> consume(SimulatedMachine machine, long startOffset) {
        var found = new TreeMap<Long, Write>();
        var next = new long[] {startOffset};
        run.await("a consumer reaches the end", () -> {
            for (var batch : new RecordBatches(fetch(machine, next[0]).records().buffer())) {
                batch.records()
                        .forEach(each -> found.put(each.offset(), new Write(text(each.key()), text(each.value()))));
                next[0] = batch.nextOffset();
            }
            return next[0] == writes.size();
        });
        return found;
    }

    private static String text(ByteBuffer bytes) {
        return bytes == null
                ? null
                : StandardCharsets.UTF_8.decode(bytes.duplicate()).toString();
    }
}
