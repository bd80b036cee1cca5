package io.barnabas.broker.coordinator.group;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.Function;

import io.barnabas.broker.coordinator.CoordinatorRecord;
import io.barnabas.broker.coordinator.Decision;
import io.barnabas.broker.coordinator.Moment;
import io.barnabas.broker.coordinator.group.records.LoggedRecords;
import io.barnabas.broker.coordinator.group.share.ShareGroupConfig;
import io.barnabas.broker.coordinator.group.share.ShareProtocol;
import io.barnabas.broker.coordinator.group.share.StateWork;
import io.barnabas.broker.coordinator.group.state.Caller;
import io.barnabas.broker.coordinator.group.state.ConsumerGroupConfig;
import io.barnabas.broker.coordinator.group.state.ConsumerGroupConfig.Pace;
import io.barnabas.broker.coordinator.group.state.Notice;
import io.barnabas.broker.coordinator.share.ShareKey;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.AlterShareGroupOffsetsRequest;
import io.barnabas.protocol.message.DeleteShareGroupOffsetsRequest;
import io.barnabas.protocol.message.ShareGroupHeartbeatRequest;
import io.barnabas.protocol.message.ShareGroupHeartbeatResponse;
import io.barnabas.protocol.record.RecordBatch;
import io.barnabas.protocol.wire.ApiMessage;

/** Drives a shard with share groups. Calls for the share coordinator wait until the test ends them. */
final class ShareDriver {
    static final String GROUP = "g";
    static final int SESSION_MS = 45_000;
    static final int INTERVAL_MS = 5_000;
    static final int MAX_SIZE = 4;
    static final Caller CALLER = new Caller((short) 9, "client", "/127.0.0.1");

    final List<CoordinatorRecord> log = new ArrayList<>();
    final List<Notice> notices = new ArrayList<>();
    final ArrayDeque<StateWork> work = new ArrayDeque<>();
    FakeTopics topics = FakeTopics.NONE.with("t", 2);
    GroupShard shard;
    long roomBytes = Long.MAX_VALUE;
    private long nowMs = 1_700_000_000_000L;

    ShareDriver() {
        failOver();
    }

    /** Rebuilds a shard from the log. Each record is encoded and decoded. */
    GroupShard rebuilt() {
        var config = new ShareGroupConfig(MAX_SIZE, id -> new Pace(SESSION_MS, INTERVAL_MS, 1_000));
        var rebuilt = new GroupShard(
                ShardDriver.config(10),
                ShardDriver.consumerConfig(10, ConsumerGroupConfig.Migration.BIDIRECTIONAL),
                () -> topics,
                () -> "u",
                List.of(parts -> new ShareProtocol(parts, config)),
                FreeBytes.accounts(() -> roomBytes));
        for (var record : log) {
            rebuilt.replay(LoggedRecords.read(record.encodedKey(), record.encodedValue()), RecordBatch.NO_PRODUCER_ID);
        }
        return rebuilt;
    }

    void failOver() {
        shard = rebuilt();
        take(shard.loaded(now()));
    }

    /** Keeps the last record of each key, and drops the tombstones. */
    void compact() {
        var last = new HashMap<ApiMessage, CoordinatorRecord>();
        log.forEach(record -> last.put(record.key(), record));
        log.removeIf(record -> record.isTombstone() || !record.equals(last.get(record.key())));
    }

    ShareProtocol share() {
        return shard.protocol(ShareProtocol.class);
    }

    Moment now() {
        return new Moment(nowMs, nowMs);
    }

    void pass(long ms) {
        long untilMs = nowMs + ms;
        while (shard.nextDeadlineMs() <= untilMs) {
            nowMs = Math.max(nowMs, shard.nextDeadlineMs());
            take(shard.tick(now()));
        }
        nowMs = untilMs;
    }

    void take(Decision decision) {
        long sizeBytes = decision.records().stream()
                .mapToLong(CoordinatorRecord::sizeBytes)
                .sum();
        if (decision.atomic() && sizeBytes > ShardDriver.config(10).maxRecordBytes()) {
            throw new AssertionError("The log would reject a batch of " + sizeBytes + " bytes");
        }
        log.addAll(decision.records());
        for (var effect : decision.effects()) {
            if (effect instanceof StateWork due) {
                work.add(due);
            } else {
                notices.add((Notice) effect);
            }
        }
        decision.replies().forEach(reply -> ((Call) reply.to()).answer(reply.response()));
    }

    Call ask(Function<Call, Decision> event) {
        var call = new Call();
        take(event.apply(call));
        return call;
    }

    /** Ends the oldest work. The calls for these partitions fail. */
    List<StateWork.Call> finish(Integer... failing) {
        var due = work.remove();
        var failures = new LinkedHashMap<ShareKey, StateWork.Failure>();
        for (var call : due.calls()) {
            if (List.of(failing).contains(call.key().partition())) {
                failures.put(call.key(), new StateWork.Failure(ErrorCode.COORDINATOR_NOT_AVAILABLE, "away", -1));
            }
        }
        take(share().done(now(), due, failures));
        return due.calls();
    }

    ShareGroupHeartbeatResponse heartbeat(String memberId, int epoch, String... names) {
        var request = new ShareGroupHeartbeatRequest()
                .groupId(GROUP)
                .memberId(memberId)
                .memberEpoch(epoch)
                .subscribedTopicNames(names.length == 0 ? null : List.of(names));
        return (ShareGroupHeartbeatResponse)
                ask(call -> share().heartbeat(now(), CALLER, request, call)).response();
    }

    /** Lets a member join and get its partitions of topic "t". Returns its epoch. */
    int assigned(String memberId) {
        int epoch = heartbeat(memberId, 0, "t").memberEpoch();
        finish();
        return heartbeat(memberId, epoch).memberEpoch();
    }

    Call alter(String topic, int partition, long offset) {
        var asked = new AlterShareGroupOffsetsRequest.AlterShareGroupOffsetsRequestTopic().topicName(topic);
        asked.partitions()
                .add(new AlterShareGroupOffsetsRequest.AlterShareGroupOffsetsRequestPartition()
                        .partitionIndex(partition)
                        .startOffset(offset));
        var request = new AlterShareGroupOffsetsRequest().groupId(GROUP).topics(List.of(asked));
        return ask(call -> share().alterOffsets(now(), CALLER, request, call));
    }

    Call deleteOffsets(String topic) {
        var asked = new DeleteShareGroupOffsetsRequest.DeleteShareGroupOffsetsRequestTopic().topicName(topic);
        var request = new DeleteShareGroupOffsetsRequest().groupId(GROUP).topics(List.of(asked));
        return ask(call -> share().deleteOffsets(now(), request, call));
    }

    Call deleteGroup() {
        return ask(call -> shard.deleteGroups(now(), List.of(GROUP), call));
    }

    void deleteTopic(String name) {
        var id = topics.byName(name).id();
        topics = topics.without(name);
        take(shard.topicDeleted(now(), name, id));
    }

    /** The types of the shard's groups. */
    List<String> types() {
        return shard.list(List.of(), List.of()).stream()
                .map(group -> group.groupType())
                .toList();
    }

    static List<Integer> partitions(ShareGroupHeartbeatResponse response) {
        return response.assignment().topicPartitions().stream()
                .flatMap(topic -> topic.partitions().stream())
                .toList();
    }
}
