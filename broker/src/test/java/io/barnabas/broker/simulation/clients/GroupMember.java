package io.barnabas.broker.simulation.clients;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

import io.barnabas.broker.simulation.checkers.GroupHistory;
import io.barnabas.broker.simulation.checkers.ReplicaView;
import io.barnabas.broker.simulation.machines.ClientConnection;
import io.barnabas.broker.simulation.machines.SimulatedCluster;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.HeartbeatRequest;
import io.barnabas.protocol.message.OffsetCommitRequest;
import io.barnabas.protocol.message.OffsetCommitResponse;
import io.barnabas.protocol.message.OffsetFetchRequest;
import io.barnabas.protocol.message.OffsetFetchResponse;
import io.barnabas.protocol.wire.ApiMessage;

/**
 * A member of a group of any kind that subscribes to one topic. It commits offsets of its partitions, and fetches those of
 * new ones. It is slow to give a partition up, stalls for longer than its session, repeats a commit of an earlier epoch,
 * and may vanish without leaving.
 */
public abstract class GroupMember extends SimulatedClient {
    /** No cluster has a shorter one. */
    public static final int SESSION_TIMEOUT_MS = 3_000;

    /**
     * The first versions that have topic ids. With the name, a coordinator that is cut off would take the commit for one
     * of a former topic, and would drop it later with that topic.
     */
    private static final int COMMIT_VERSION = 10;

    private static final int FETCH_VERSION = 10;
    private static final long MAX_PAUSE_MS = 400;
    private static final long MAX_REVOCATION_MS = 2_000;
    /** How long a request whose connection has ended may still wait in a broker. */
    private static final long DOUBT_MS = 10_000;

    final GroupHistory group;
    final String topic;
    final Uuid topicId;
    private int commits;
    private final TreeSet<Integer> assigned = new TreeSet<>();
    /** The partitions that the member must give up, and when it will. */
    private final Map<Integer, Long> revoking = new TreeMap<>();
    /** Assigned partitions whose committed offset was not fetched yet. */
    private final TreeSet<Integer> unchecked = new TreeSet<>();
    /** The last membership in which the member had each partition. */
    private final Map<Integer, Membership> hadIn = new TreeMap<>();

    String memberId;
    /** Or the generation. It is 0 until the member has joined, and negative when it has left. */
    int epoch;

    private boolean found;
    private boolean asked;
    private boolean isLeaving;
    private boolean isIdle;
    private int committed;
    private long joinedMs;
    private long lastBeatMs;
    private long stalledUntilMs;
    private long inDoubtUntilMs;
    /** When the request was sent whose response is being handled; −1 unless the rightful coordinator answers. */
    private long answeredMs;
    /** The coordinator when the last answered request was sent. */
    private ReplicaView askedIn;

    private record Membership(String memberId, int epoch, long sinceMs) {}

    /** @param commits the number of acknowledged commits after which the member leaves */
    GroupMember(SimulatedCluster cluster, String name, GroupHistory group, String topic, int commits) {
        super(cluster, name);
        this.group = group;
        this.topic = topic;
        this.topicId = cluster.topicId(topic);
        this.commits = commits;
        this.memberId = new Uuid(events.random().nextLong(), events.random().nextLong()).toString();
    }

    @Override
    public boolean isDone() {
        return epoch < 0;
    }

    /** The member leaves or vanishes at its next step. */
    public void goAway() {
        commits = 0;
    }

    /** Whether it has a partition, or the topic has none to spare. */
    public boolean isSettled() {
        return epoch > 0 && (!assigned.isEmpty() || cluster.partitionCount(topic) == 1);
    }

    public boolean ownsAll() {
        return assigned.size() == cluster.partitionCount(topic);
    }

    public boolean hasCommitted() {
        return committed > 0;
    }

    /** From now on the member only stays in its group. */
    public void commitNoMore() {
        isIdle = true;
    }

    /** Ends the member as a crash of its application does. */
    public void vanish() {
        log("vanishes");
        endMembership();
        epoch = -1;
    }

    @Override
    void disconnected() {
        asked = false;
    }

    @Override
    void step(ClientConnection open) {
        if (!asked && events.nowMs() >= stalledUntilMs) {
            asked = true;
            if (found) {
                work();
            } else {
                findCoordinator((byte) 0, group.groupId(), isFound -> {
                    asked = false;
                    found = isFound;
                });
            }
        }
        stepWithin(MAX_PAUSE_MS);
    }

    private void work() {
        var former = hadIn.entrySet().stream()
                .filter(had -> had.getValue().epoch < epoch && !owned().contains(had.getKey()))
                .findFirst();
        if (epoch > 0 && !unchecked.isEmpty()) {
            fetchOffset(unchecked.first());
        } else if (former.isPresent()) {
            int partition = former.get().getKey();
            commitAsFormerMember(partition, hadIn.remove(partition));
        } else if (epoch > 0 && committed < commits && !isIdle && !owned().isEmpty() && events.chance(0.5)) {
            commit(events.oneOf(owned()));
        } else if (epoch > 0 && committed >= commits && events.chance(0.2)) {
            vanish();
        } else {
            isLeaving = epoch > 0 && committed >= commits;
            if (epoch == 0 || isLeaving) {
                endMembership();
                joinedMs = events.nowMs();
            }
            revoke();
            beat(isLeaving);
        }
        if (!isIdle && commits < Integer.MAX_VALUE && events.chance(0.015)) {
            log("stalls");
            stalledUntilMs = events.nowMs() + events.between(SESSION_TIMEOUT_MS, 2 * SESSION_TIMEOUT_MS);
        }
    }

    private void revoke() {
        revoking.forEach((partition, dueMs) -> {
            if (dueMs <= events.nowMs()) {
                group.owners().released(toString(), partition);
            }
        });
        revoking.values().removeIf(dueMs -> dueMs <= events.nowMs());
    }

    /** What the member tells the coordinator that it has. */
    final List<Integer> owned() {
        return Stream.concat(assigned.stream(), revoking.keySet().stream())
                .sorted()
                .toList();
    }

    /** Sends the next request that joins the group, stays in it or leaves it. */
    abstract void beat(boolean leaves);

    /** Sends a request of the group's protocol. Only a response without an error gets to the handler. */
    final <R extends ApiMessage> void ask(
            ApiMessage request, int version, Function<R, Short> errorCode, Consumer<R> handler) {
        this.<R>exchange(
                request,
                version,
                response -> {
                    var error = ErrorCode.of(errorCode.apply(response));
                    if (error == ErrorCode.NONE) {
                        // As in Kafka, a coordinator that is still loading accepts every classic heartbeat.
                        if (!(request instanceof HeartbeatRequest)
                                || group.owners().wasLoaded(askedIn)) {
                            confirmed();
                            lastBeatMs = answeredMs;
                        }
                        handler.accept(response);
                        owned().forEach(partition -> hadIn.put(partition, new Membership(memberId, epoch, joinedMs)));
                    } else {
                        failed(error);
                    }
                },
                this::doubt);
    }

    /** A heartbeat that arrives after the next one may look like a revocation, or like a new start. */
    private void doubt() {
        if (isServerAlive()) {
            inDoubtUntilMs = events.nowMs() + DOUBT_MS;
            group.owners().ended(toString());
        }
    }

    private <R extends ApiMessage> void exchange(
            ApiMessage request, int version, Consumer<R> handler, Runnable whenLost) {
        asked = true;
        var before = viewOfCoordinator(group.groupId());
        this.<R>call(
                request,
                version,
                response -> {
                    asked = false;
                    askedIn = before;
                    answeredMs = before.hasLedUntil(viewOfCoordinator(group.groupId())) ? before.timeMs() : -1;
                    if (!isDone()) {
                        handler.accept(response);
                    }
                },
                whenLost);
    }

    private void confirmed() {
        if (answeredMs >= 0) {
            group.owners().confirmed(toString(), askedIn);
        }
    }

    final void assign(List<Integer> partitions) {
        log("has " + partitions + " in epoch " + epoch);
        for (int partition : partitions) {
            if (!owned().contains(partition)) {
                unchecked.add(partition);
                if (answeredMs >= inDoubtUntilMs) {
                    group.owners().given(toString(), partition, answeredMs);
                }
            }
        }
        assigned.forEach(partition ->
                revoking.put(partition, events.nowMs() + events.between(-MAX_REVOCATION_MS, MAX_REVOCATION_MS)));
        partitions.forEach(revoking::remove);
        assigned.clear();
        assigned.addAll(partitions);
        unchecked.retainAll(assigned);
    }

    private void endMembership() {
        group.owners().ended(toString());
        assigned.clear();
        revoking.clear();
        unchecked.clear();
    }

    void failed(ErrorCode error) {
        if (error == ErrorCode.COORDINATOR_NOT_AVAILABLE) {
            group.owners().mayLoadAgain();
        }
        log(error.toString());
        boolean hasSession = epoch > 0
                && !isLeaving
                && answeredMs >= inDoubtUntilMs
                && events.nowMs() - lastBeatMs < SESSION_TIMEOUT_MS - 1;
        if (hasSession && (error == ErrorCode.UNKNOWN_MEMBER_ID || error == ErrorCode.GROUP_ID_NOT_FOUND)) {
            group.owners().forgot(toString(), joinedMs);
        }
        switch (error) {
            case UNKNOWN_MEMBER_ID,
                    FENCED_MEMBER_EPOCH,
                    GROUP_ID_NOT_FOUND,
                    ILLEGAL_GENERATION,
                    REBALANCE_IN_PROGRESS -> {
                epoch = 0;
                endMembership();
            }
            case NOT_COORDINATOR, COORDINATOR_NOT_AVAILABLE -> {
                found = false;
                leave();
            }
            default -> {}
        }
    }

    private void commit(int partition) {
        send(partition, memberId, epoch, error -> {
            if (error == ErrorCode.NONE) {
                committed++;
                confirmed();
            } else {
                failed(error);
            }
        });
    }

    private void commitAsFormerMember(int partition, Membership former) {
        send(partition, former.memberId, former.epoch, error -> {
            if (error == ErrorCode.NONE) {
                group.owners().acceptedFormerMember(toString(), former.epoch, former.sinceMs);
            }
        });
    }

    private void send(int partition, String asMember, int inEpoch, Consumer<ErrorCode> handler) {
        var commit = group.offsets().begin(partition);
        var request = new OffsetCommitRequest()
                .groupId(group.groupId())
                .memberId(asMember)
                .groupInstanceId(null)
                .generationIdOrMemberEpoch(inEpoch);
        var part = new OffsetCommitRequest.OffsetCommitRequestTopic().topicId(topicId);
        part.partitions()
                .add(new OffsetCommitRequest.OffsetCommitRequestPartition()
                        .partitionIndex(partition)
                        .committedOffset(commit.offset())
                        .committedMetadata(commit.metadata())
                        .committedLeaderEpoch(-1));
        request.topics().add(part);
        this.<OffsetCommitResponse>exchange(
                request,
                COMMIT_VERSION,
                response -> {
                    var error = ErrorCode.of(
                            response.topics().get(0).partitions().get(0).errorCode());
                    log(error + " for " + commit.offset() + " of partition " + partition + " in epoch " + inEpoch);
                    commit.answered(error);
                    handler.accept(error);
                },
                commit::unanswered);
    }

    private void fetchOffset(int partition) {
        var asks = new OffsetFetchRequest.OffsetFetchRequestGroup()
                .groupId(group.groupId())
                .memberId(memberId)
                .memberEpoch(epoch);
        asks.topics(List.of(new OffsetFetchRequest.OffsetFetchRequestTopics()
                .topicId(topicId)
                .partitionIndexes(List.of(partition))));
        var request = new OffsetFetchRequest().requireStable(events.chance(0.5));
        request.groups().add(asks);
        this.<OffsetFetchResponse>exchange(request, FETCH_VERSION, response -> fetched(partition, response), () -> {});
    }

    private void fetched(int partition, OffsetFetchResponse response) {
        var answer = response.groups().get(0);
        var error = ErrorCode.of(
                answer.errorCode() != 0
                        ? answer.errorCode()
                        : answer.topics().get(0).partitions().get(0).errorCode());
        // After some errors, only a heartbeat helps.
        unchecked.remove(partition);
        if (error != ErrorCode.NONE) {
            failed(error);
        } else if (answeredMs >= 0) {
            group.offsets()
                    .fetched(
                            partition,
                            answer.topics().get(0).partitions().get(0).committedOffset(),
                            answeredMs);
        }
    }
}
