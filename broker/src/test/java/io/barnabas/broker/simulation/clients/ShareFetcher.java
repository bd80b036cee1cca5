package io.barnabas.broker.simulation.clients;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;

import io.barnabas.broker.simulation.checkers.ShareHistory.Exchange;
import io.barnabas.broker.simulation.checkers.ShareHistory.Hold;
import io.barnabas.broker.simulation.checkers.SharedTopic;
import io.barnabas.broker.simulation.machines.ClientConnection;
import io.barnabas.broker.simulation.machines.SimulatedCluster;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.message.ShareAcknowledgeRequest;
import io.barnabas.protocol.message.ShareAcknowledgeResponse;
import io.barnabas.protocol.message.ShareFetchRequest;
import io.barnabas.protocol.message.ShareFetchResponse;
import io.barnabas.protocol.record.RecordBatches;

/**
 * The share session of a member at one broker. It fetches the assigned partitions that this broker believes to lead,
 * so a former leader that is cut off keeps its clients.
 */
final class ShareFetcher extends SimulatedClient {
    private static final int VERSION = 2;
    private static final int OPENS = 0;
    private static final int CLOSES = -1;
    private static final long MAX_PAUSE_MS = 200;
    /** A member may stall for longer than its locks last, so that some of them expire. */
    private static final long MAX_STALL_MS = 3_000;
    /** Any other error of a partition makes the Java client's {@code poll} throw. */
    private static final Set<ErrorCode> RETRIED = EnumSet.of(
            ErrorCode.UNKNOWN_SERVER_ERROR,
            ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
            ErrorCode.NOT_LEADER_OR_FOLLOWER,
            ErrorCode.REPLICA_NOT_AVAILABLE,
            ErrorCode.KAFKA_STORAGE_ERROR,
            ErrorCode.FENCED_LEADER_EPOCH,
            ErrorCode.UNKNOWN_LEADER_EPOCH,
            ErrorCode.OFFSET_NOT_AVAILABLE,
            ErrorCode.UNKNOWN_TOPIC_ID,
            ErrorCode.INCONSISTENT_TOPIC_ID);

    private final ShareMember member;
    private final SharedTopic topic;
    private final int nodeId;
    private final Map<Integer, SortedMap<Long, Hold>> held = new TreeMap<>();
    /** All deliveries in this session, also those that the member ignores. */
    private final List<Hold> everHeld = new ArrayList<>();

    private final Set<Integer> inSession = new TreeSet<>();
    private int sessionEpoch = OPENS;
    private boolean done;

    ShareFetcher(SimulatedCluster cluster, ShareMember member, SharedTopic topic, int nodeId) {
        super(cluster, member + " at node " + nodeId);
        this.member = member;
        this.topic = topic;
        this.nodeId = nodeId;
        settle(nodeId);
    }

    @Override
    public boolean isDone() {
        return done;
    }

    @Override
    void disconnected() {
        sessionEpoch = OPENS;
        inSession.clear();
        held.clear();
        everHeld.clear();
    }

    @Override
    void step(ClientConnection open) {
        if (member.hasEnded() && (!member.saysGoodbye() || sessionEpoch == OPENS)) {
            done = true;
            open.end();
        } else if (open.server().nodeId() != nodeId || events.chance(0.01)) {
            open.end();
            settle(nodeId);
            stepWithin(events.chance(0.5) ? 0 : MAX_PAUSE_MS);
        } else if (member.hasEnded() || (!held.isEmpty() && events.chance(0.3))) {
            acknowledge(new Call(open, !member.hasEnded()), member.hasEnded());
        } else {
            var wanted = member.assigned().stream().filter(this::claimsToLead).toList();
            if (wanted.isEmpty() && inSession.isEmpty() && held.isEmpty()) {
                stepWithin(2 * MAX_PAUSE_MS);
            } else {
                fetch(new Call(open, false), wanted);
            }
        }
    }

    private boolean claimsToLead(int partition) {
        var known = cluster.machine(nodeId).node().image().topics().byId(topic.id());
        return known != null && known.partition(partition).leader() == nodeId;
    }

    /** The leader epoch that the broker's replica has now; −1 if that is unknown. */
    private int leaderEpoch(ClientConnection connection, int partition) {
        var node = cluster.machine(nodeId).node();
        var replica = node.partition(new TopicPartition(topic.name(), partition));
        boolean isKnown = node.process().equals(connection.server())
                && replica != null
                && replica.id().topicId().equals(topic.id());
        return isKnown ? replica.leadership().epoch() : -1;
    }

    /** A request in flight. */
    private final class Call {
        private final ClientConnection connection;
        private final long sentNs = events.nanoTime();
        private final List<Integer> epochs;
        private final Map<Integer, ShareAcknowledgements> unanswered = new TreeMap<>();

        private Call(ClientConnection connection, boolean mayRenew) {
            this.connection = connection;
            this.epochs = IntStream.range(0, topic.partitionCount())
                    .mapToObj(partition -> leaderEpoch(connection, partition))
                    .toList();
            held.forEach((partition, holds) -> {
                var chosen = new ShareAcknowledgements(events, holds, mayRenew);
                if (!chosen.isEmpty()) {
                    unanswered.put(partition, chosen);
                }
            });
            held.values().removeIf(Map::isEmpty);
        }

        private Exchange exchange(int partition) {
            int epoch = leaderEpoch(connection, partition);
            return new Exchange(
                    connection.server(),
                    sentNs,
                    events.nanoTime(),
                    epochs.get(partition),
                    epoch < 0 ? Integer.MAX_VALUE : epoch);
        }

        private void acknowledged(int partition, short errorCode) {
            var sent = unanswered.remove(partition);
            if (sent != null) {
                log(ErrorCode.of(errorCode) + " for " + topic.records(partition) + ": " + sent);
                sent.answered(ErrorCode.of(errorCode), exchange(partition));
            }
        }

        /** Takes the next step after the response. */
        private void end(short errorCode) {
            if (errorCode != ErrorCode.NONE.code()) {
                log(ErrorCode.of(errorCode).toString());
                connection.end();
            } else if (!unanswered.isEmpty()) {
                throw new AssertionError(ShareFetcher.this + " got no answer to its acknowledgements " + unanswered);
            }
            stepWithin(events.chance(0.03) ? MAX_STALL_MS : MAX_PAUSE_MS);
        }
    }

    private void acknowledge(Call call, boolean closes) {
        var request = new ShareAcknowledgeRequest()
                .groupId(topic.groupId())
                .memberId(member.memberId())
                .shareSessionEpoch(closes ? CLOSES : sessionEpoch)
                .isRenewAck(call.unanswered.values().stream().anyMatch(ShareAcknowledgements::renews));
        var part = new ShareAcknowledgeRequest.AcknowledgeTopic().topicId(topic.id());
        call.unanswered.forEach((partition, chosen) -> part.partitions()
                .add(new ShareAcknowledgeRequest.AcknowledgePartition()
                        .partitionIndex(partition)
                        .acknowledgementBatches(chosen.alone())));
        request.topics().add(part);
        sessionEpoch = closes ? OPENS : sessionEpoch + 1;
        if (closes) {
            everHeld.forEach(Hold::giveUp);
        }
        this.<ShareAcknowledgeResponse>call(request, VERSION, response -> {
            response.responses().stream()
                    .flatMap(answer -> answer.partitions().stream())
                    .forEach(answer -> call.acknowledged(answer.partitionIndex(), answer.errorCode()));
            call.end(response.errorCode());
        });
    }

    private void fetch(Call call, List<Integer> wanted) {
        int maxRecords = (int) events.between(1, events.chance(0.5) ? 5 : 100);
        var request = new ShareFetchRequest()
                .groupId(topic.groupId())
                .memberId(member.memberId())
                .shareSessionEpoch(sessionEpoch++)
                .maxWaitMs((int) events.between(0, 500))
                .minBytes(1)
                .maxBytes(events.chance(0.8) ? 1 << 20 : (int) events.between(1, 1_000))
                .maxRecords(maxRecords)
                .batchSize((int) events.between(1, maxRecords))
                .shareAcquireMode((byte) events.between(0, 1));
        var named = new TreeSet<>(wanted);
        named.removeAll(inSession);
        named.addAll(call.unanswered.keySet());
        inSession.addAll(named);
        var part = new ShareFetchRequest.FetchTopic().topicId(topic.id());
        for (int partition : named) {
            var chosen = call.unanswered.get(partition);
            part.partitions()
                    .add(new ShareFetchRequest.FetchPartition()
                            .partitionIndex(partition)
                            .acknowledgementBatches(chosen == null ? List.of() : chosen.inFetch()));
        }
        request.topics().add(part);
        var forgotten = inSession.stream()
                .filter(partition -> !wanted.contains(partition) && !named.contains(partition))
                .toList();
        forgotten.forEach(inSession::remove);
        request.forgottenTopicsData()
                .add(new ShareFetchRequest.ForgottenTopic().topicId(topic.id()).partitions(forgotten));
        this.<ShareFetchResponse>call(request, VERSION, response -> {
            response.responses().stream()
                    .flatMap(answer -> answer.partitions().stream())
                    .forEach(answer -> {
                        call.acknowledged(answer.partitionIndex(), answer.acknowledgeErrorCode());
                        fetched(call, answer);
                    });
            call.end(response.errorCode());
        });
    }

    private void fetched(Call call, ShareFetchResponse.PartitionData answer) {
        int partition = answer.partitionIndex();
        var records = topic.records(partition);
        var error = ErrorCode.of(answer.errorCode());
        if (error != ErrorCode.NONE) {
            log(error + " from " + records);
            records.check(RETRIED.contains(error), "makes the poll of " + this + " throw " + error);
            return;
        }
        var values = values(answer);
        for (var range : answer.acquiredRecords()) {
            log("has " + records + ": " + range.firstOffset() + "-" + range.lastOffset() + ", delivery "
                    + range.deliveryCount());
            for (long offset = range.firstOffset(); offset <= range.lastOffset(); offset++) {
                if (values.containsKey(offset)) {
                    long at = offset;
                    values.get(offset).ifPresent(value -> records.read(value, at));
                } else {
                    // The Java client would report a gap, and the record would be lost.
                    records.check(
                            records.mayBeRemoved(offset) || topic.isExcused(partition, offset),
                            "acquires offset " + offset + " without its record");
                }
                var hold = topic.deliveries(partition)
                        .delivered(
                                member.toString(),
                                offset,
                                range.deliveryCount(),
                                call.exchange(partition),
                                call.connection::isOpenAtBothEnds);
                held.computeIfAbsent(partition, key -> new TreeMap<>()).put(offset, hold);
                everHeld.add(hold);
            }
        }
    }

    /** The marker of a transaction has no value. */
    private static Map<Long, Optional<String>> values(ShareFetchResponse.PartitionData answer) {
        var values = new HashMap<Long, Optional<String>>();
        if (!answer.acquiredRecords().isEmpty()) {
            for (var batch : new RecordBatches(answer.records().buffer())) {
                batch.records()
                        .forEach(record -> values.put(
                                record.offset(),
                                batch.isControl() ? Optional.empty() : Optional.of(RecordFormat.idOf(record))));
            }
        }
        return values;
    }
}
