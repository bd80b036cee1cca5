package io.barnabas.broker.simulation.clients;

import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

import io.barnabas.broker.simulation.checkers.SharedTopic;
import io.barnabas.broker.simulation.machines.ClientConnection;
import io.barnabas.broker.simulation.machines.SimulatedCluster;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.ShareGroupHeartbeatRequest;
import io.barnabas.protocol.message.ShareGroupHeartbeatResponse;

/**
 * A share consumer (KIP-932) of one topic. It sends the heartbeats, and has a {@link ShareFetcher} for each broker. It
 * may leave or vanish at any time, and another one then takes its place.
 */
public final class ShareMember extends SimulatedClient {
    private static final int HEARTBEAT_VERSION = 1;
    private static final long MAX_PAUSE_MS = 800;
    private static final long MAX_LIFE_MS = 15_000;

    private final SharedTopic topic;
    private final String memberId;
    private final TreeSet<Integer> assigned = new TreeSet<>();
    private int epoch;
    private boolean found;
    private boolean asked;
    private boolean ended;
    private boolean saysGoodbye;

    private ShareMember(SimulatedCluster cluster, String name, SharedTopic topic) {
        super(cluster, name);
        this.topic = topic;
        this.memberId = new Uuid(events.random().nextLong(), events.random().nextLong()).toString();
    }

    /** Starts a member. It and its successors consume until the simulation ends, and are not replaced after a time. */
    public static void start(SimulatedCluster cluster, String name, SharedTopic topic, long steadyFromNs) {
        var events = cluster.events();
        var member = new ShareMember(cluster, name, topic);
        member.stepWithin(100);
        for (int nodeId = 1; nodeId <= cluster.size(); nodeId++) {
            new ShareFetcher(cluster, member, topic, nodeId).stepWithin(100);
        }
        long lifeNs = TimeUnit.MILLISECONDS.toNanos(events.between(0, MAX_LIFE_MS));
        if (events.nanoTime() + lifeNs < steadyFromNs) {
            events.afterNs(lifeNs, () -> {
                member.ended = true;
                member.saysGoodbye = events.chance(0.5);
                member.log(member.saysGoodbye ? "leaves" : "vanishes");
                start(cluster, name + "'", topic, steadyFromNs);
            });
        }
    }

    String memberId() {
        return memberId;
    }

    List<Integer> assigned() {
        return List.copyOf(assigned);
    }

    boolean hasEnded() {
        return ended;
    }

    /** Whether a member that has ended tells the brokers so. */
    boolean saysGoodbye() {
        return saysGoodbye;
    }

    @Override
    public boolean isDone() {
        return ended && (!saysGoodbye || epoch <= 0);
    }

    @Override
    void disconnected() {
        asked = false;
    }

    @Override
    void step(ClientConnection open) {
        if (!asked) {
            asked = true;
            if (found) {
                beat();
            } else {
                findCoordinator((byte) 0, topic.groupId(), isFound -> {
                    asked = false;
                    found = isFound;
                });
            }
        }
        stepWithin(MAX_PAUSE_MS);
    }

    private void beat() {
        var request = new ShareGroupHeartbeatRequest()
                .groupId(topic.groupId())
                .memberId(memberId)
                .memberEpoch(ended ? -1 : epoch)
                .subscribedTopicNames(List.of(topic.name()));
        this.<ShareGroupHeartbeatResponse>call(request, HEARTBEAT_VERSION, response -> {
            asked = false;
            var error = ErrorCode.of(response.errorCode());
            if (error == ErrorCode.NONE) {
                joined(response);
            } else {
                failed(error);
            }
        });
    }

    private void joined(ShareGroupHeartbeatResponse response) {
        epoch = response.memberEpoch();
        if (response.assignment() != null) {
            assigned.clear();
            response.assignment().topicPartitions().stream()
                    // A coordinator that is cut off may still know an earlier topic of this name.
                    .filter(part -> part.topicId().equals(topic.id()))
                    .flatMap(part -> part.partitions().stream())
                    .filter(partition -> partition < topic.partitionCount())
                    .forEach(assigned::add);
        }
    }

    private void failed(ErrorCode error) {
        log(error.toString());
        switch (error) {
            case UNKNOWN_MEMBER_ID, FENCED_MEMBER_EPOCH, GROUP_ID_NOT_FOUND -> {
                epoch = 0;
                assigned.clear();
            }
            case NOT_COORDINATOR, COORDINATOR_NOT_AVAILABLE -> {
                found = false;
                leave();
            }
            case COORDINATOR_LOAD_IN_PROGRESS -> {}
            default -> throw new AssertionError("The Java client would fail: " + this + " got " + error);
        }
    }
}
