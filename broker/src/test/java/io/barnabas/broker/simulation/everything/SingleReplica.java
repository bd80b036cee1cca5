package io.barnabas.broker.simulation.everything;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

import io.barnabas.broker.partition.Partition;
import io.barnabas.broker.simulation.checkers.AcknowledgedBatches;
import io.barnabas.broker.simulation.clients.Target;
import io.barnabas.broker.simulation.clients.TopicCreator;
import io.barnabas.broker.simulation.machines.EventQueue;
import io.barnabas.broker.simulation.machines.SimulatedCluster;
import io.barnabas.broker.simulation.machines.SimulatedMachine;
import io.barnabas.broker.simulation.machines.SimulatedTime;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.FetchResponse;
import io.barnabas.protocol.message.LogDamageRequest;
import io.barnabas.protocol.message.LogDamageResponse;
import io.barnabas.protocol.message.NodeReportRequest;
import io.barnabas.protocol.message.NodeReportResponse;
import io.barnabas.protocol.message.ProduceResponse;
import io.barnabas.protocol.record.RecordBatchBuilder;
import io.barnabas.protocol.wire.ApiMessage;
import io.barnabas.storage.segment.SegmentNames;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

/** A topic of a {@link SingleNodeRun}, with its clients, and with the faults and the operator that change its files. */
final class SingleReplica {
    private static final int EPOCH_POSITION = Long.BYTES + Integer.BYTES;

    private final SimulatedTime time;
    private final SimulatedCluster cluster;
    private final SimulatedMachine machine;
    private final EventQueue events;
    private final Target target;
    private final AcknowledgedBatches acknowledged;
    private final List<SavedSegment> saved = new ArrayList<>();
    private int sent;

    /** An operator's copy of a closed segment. */
    @SuppressWarnings("ArrayRecordComponent") // Copies are never compared.
    private record SavedSegment(Path file, byte[] content, long endOffset) {}

    /** Creates the topic. */
    SingleReplica(SimulatedTime time, SimulatedCluster cluster, String topic, boolean hasJournal) {
        this.time = time;
        this.cluster = cluster;
        this.machine = cluster.machine(1);
        this.events = cluster.events();
        var configs = new TreeMap<String, String>();
        configs.put("durability", hasJournal ? "fsync" : "replicated");
        configs.put("internal.segment.bytes", Integer.toString(events.oneOf(List.of(600, 1_500, 100_000))));
        configs.put("cleanup.policy", events.chance(0.25) ? "compact" : "delete");
        if (events.chance(0.25)) {
            configs.put("flush.messages", Long.toString(events.between(1, 20)));
        }
        events.log(topic + " has " + configs);
        var creator = new TopicCreator(cluster, topic, 1, () -> {}).with(configs);
        creator.stepWithin(0);
        time.await(topic + " exists", creator::isDone);
        this.target = new Target(topic, cluster.topicId(topic), 0, null);
        this.acknowledged = new AcknowledgedBatches(target.id().topicPartition(), hasJournal);
        time.await(topic + " has a leader", this::leads);
    }

    private Partition replica() {
        return machine.node().partition(target.id().topicPartition());
    }

    boolean leads() {
        return machine.node().isServing()
                && replica() != null
                && replica().leadership().local();
    }

    /** Returns whether the batch was acknowledged. */
    boolean write() {
        var batch = new RecordBatchBuilder();
        for (long left = events.between(1, 3); left > 0; left--) {
            var value = new byte[events.random().nextInt(80)];
            events.random().nextBytes(value);
            batch.append(events.nowMs(), (target.topic() + sent++).getBytes(StandardCharsets.UTF_8), value);
        }
        var request = target.produce((short) -1, batch);
        var records =
                request.topicData().get(0).partitionData().get(0).records().buffer();
        var stored = ByteBuffer.allocate(records.remaining())
                .put(records.duplicate())
                .flip()
                .putInt(EPOCH_POSITION, replica().leadership().epoch());
        long endOffset = replica().log().view().logEndOffset();
        var offset = this.<ProduceResponse>call(request, Target.PRODUCE_VERSION)
                .map(response ->
                        response.responses().get(0).partitionResponses().get(0))
                .filter(answer -> answer.errorCode() == ErrorCode.NONE.code())
                .map(answer -> answer.baseOffset());
        events.log(target.topic() + ": " + stored.limit() + " bytes "
                + offset.map(at -> "are at offset " + at).orElse("are not acknowledged"));
        offset.ifPresentOrElse(
                at -> acknowledged.add(machine.disk(), at, stored.putLong(0, at)),
                () -> acknowledged.addUnanswered(endOffset, stored.putLong(0, endOffset)));
        return offset.isPresent();
    }

    /** Changes, cuts, empties or deletes a segment. The active one of a running node only gets other bytes. */
    void injure() {
        var disk = machine.disk();
        var files = disk.exists(acknowledged.directory())
                ? disk.filesIn(acknowledged.directory(), SegmentNames.LOG)
                : List.<Path>of();
        if (files.isEmpty()) {
            return;
        }
        int last = files.size() - 1;
        int index = events.oneOf(List.of(
                0,
                last,
                last,
                events.random().nextInt(files.size()),
                events.random().nextInt(files.size())));
        var file = files.get(index);
        var content = disk.content(file).orElseThrow();
        if (content.length == 0) {
            return;
        }
        if (index < last && saved.stream().noneMatch(copy -> copy.file.equals(file))) {
            saved.add(new SavedSegment(
                    file,
                    content,
                    SegmentNames.leadingOffset(
                                    files.get(index + 1).getFileName().toString())
                            .orElseThrow()));
        }
        cluster.committed().injured().add(machine.nodeId(), target.id(), Long.MAX_VALUE);
        var faults = new FileFaults(events);
        acknowledged.change(
                disk,
                () -> events.log(file + " "
                        + (index == last && machine.isUp()
                                ? faults.changeBytes(disk, file)
                                : faults.strike(disk, file))));
    }

    /** Precondition: the node is down. */
    void putSegmentBack() {
        if (!saved.isEmpty() && machine.disk().exists(acknowledged.directory())) {
            var copy = saved.remove(events.random().nextInt(saved.size()));
            events.log(copy.file + " is put back");
            acknowledged.change(machine.disk(), () -> machine.disk().putBack(copy.file, copy.content));
        }
    }

    void lostPower(boolean isJournalDamaged) {
        acknowledged.lostPower(machine.disk(), isJournalDamaged);
    }

    void wasKilled() {
        acknowledged.wasKilled(machine.disk());
    }

    void forgetLostEnd() {
        acknowledged.forgetLostEnd(machine.disk());
    }

    void checkBounds() {
        var view = replica().log().view();
        acknowledged.checkBounds(machine.disk(), view);
        // Other records will get these offsets.
        saved.removeIf(copy -> copy.endOffset > view.active().baseOffset());
    }

    /** Has the node check and repair the files, and then reads each batch. */
    void audit() {
        var check = newCheck();
        time.poll(
                "the check has ended",
                () -> this.<LogDamageResponse>call(check, 0).orElseThrow().isCheckDone());
        time.poll("the repairs of " + target.topic() + " have ended", () -> damage().stream()
                .filter(range -> range.fromOffset() < range.endOffset())
                .noneMatch(range -> Set.of("waiting", "repairing").contains(range.state())));
        checkBounds();
        assertEquals(
                List.of(),
                acknowledged.misread(this::fetch),
                () -> "Wrong answers of " + target.topic() + " with "
                        + replica().log().view().damage());
    }

    /** Precondition: no range is lost any more. */
    void awaitWhole() {
        time.poll(
                target.topic() + " is whole",
                () -> replica().log().view().damage().isEmpty());
    }

    /** Lets the reads of the segments fail for some time, while a consumer and a check try them. */
    void failReads() {
        events.log("The segments of " + target.topic() + " cannot be read for a while");
        var disk = machine.disk();
        disk.failReadsOf(path ->
                path.startsWith(acknowledged.directory()) && path.toString().endsWith(SegmentNames.LOG));
        fetch(events.between(0, replica().log().view().logEndOffset()));
        if (events.chance(0.5)) {
            call(newCheck(), 0);
        }
        time.passUpTo(2_000);
        disk.failReadsOf(path -> false);
    }

    private LogDamageRequest newCheck() {
        return new LogDamageRequest()
                .checkId(new Uuid(1, events.count()))
                .topicIds(List.of(target.topicId()))
                .startsCheck(true);
    }

    void giveUpLostRecords() {
        for (var lost : damage()) {
            if (lost.state().equals("lost")) {
                events.log("operator: gives up " + lost);
                acknowledged.giveUp(lost.fromOffset(), lost.endOffset());
                var range = new LogDamageRequest.GivenUpRange()
                        .topicName(target.topic())
                        .topicId(target.topicId())
                        .fromOffset(lost.fromOffset())
                        .endOffset(lost.endOffset());
                call(new LogDamageRequest().givenUp(List.of(range)), 0);
            }
        }
    }

    private List<NodeReportResponse.DamageReport> damage() {
        return this.<NodeReportResponse>call(new NodeReportRequest().onlyHealth(true), 0)
                .orElseThrow()
                .health()
                .damage()
                .stream()
                .filter(range -> range.topicName().equals(target.topic()))
                .toList();
    }

    private Optional<ByteBuffer> fetch(long offset) {
        return this.<FetchResponse>call(target.fetch(-1, offset, 1, false), Target.FETCH_VERSION)
                .map(response -> response.responses().get(0).partitions().get(0))
                .filter(answer -> answer.errorCode() == ErrorCode.NONE.code())
                .map(answer -> answer.records().buffer());
    }

    /** Empty if the connection ends first. */
    private <R extends ApiMessage> Optional<R> call(ApiMessage request, int version) {
        var connection = cluster.connect(machine.nodeId());
        assertNotNull(connection, "The node has ended by itself");
        var answer = new ArrayList<Optional<R>>();
        connection.<R>send(request, version, (response, failure) -> answer.add(Optional.ofNullable(response)));
        time.await("the node answers", () -> !answer.isEmpty() || !machine.isUp());
        connection.end();
        return answer.isEmpty() ? Optional.empty() : answer.get(0);
    }
}
