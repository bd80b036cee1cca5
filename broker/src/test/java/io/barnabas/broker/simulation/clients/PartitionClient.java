package io.barnabas.broker.simulation.clients;

import java.util.List;

import io.barnabas.broker.simulation.checkers.ReplicaView;
import io.barnabas.broker.simulation.machines.ClientConnection;
import io.barnabas.broker.simulation.machines.SimulatedCluster;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.MetadataRequest;
import io.barnabas.protocol.message.MetadataResponse;

/**
 * A client of one partition. It asks any broker for the leader and connects to it. A client that only reads may connect
 * to a follower.
 */
public abstract class PartitionClient extends SimulatedClient {
    private static final int METADATA_VERSION = 12;
    private static final long MAX_PAUSE_MS = 100;

    final Target target;
    private boolean asked;
    /** The newest leader epoch that the client knows. */
    private int leaderEpoch = -1;

    private boolean atFollower;

    PartitionClient(SimulatedCluster cluster, String name, Target target) {
        super(cluster, name);
        this.target = target;
    }

    /**
     * Does the next step of the work. Called when the client is connected to the leader, or to a follower if it may use
     * one.
     */
    abstract void stepAtLeader(ClientConnection open);

    @Override
    void disconnected() {
        asked = false;
    }

    @Override
    final void step(ClientConnection open) {
        if (isAtHome()) {
            stepAtLeader(open);
        } else if (!asked) {
            asked = true;
            findLeader();
        }
    }

    private void findLeader() {
        var request = new MetadataRequest().allowAutoTopicCreation(false);
        request.topics().add(new MetadataRequest.MetadataRequestTopic().name(target.topic()));
        this.<MetadataResponse>call(request, METADATA_VERSION, response -> {
            asked = false;
            response.topics().stream()
                    // A broker that is cut off may still know an earlier topic of this name.
                    .filter(topic -> topic.topicId().equals(target.topicId()))
                    .flatMap(topic -> topic.partitions().stream())
                    .filter(partition -> partition.partitionIndex() == target.partition())
                    // A broker that is cut off may still know an earlier leader.
                    .filter(partition -> partition.leaderId() >= 0 && partition.leaderEpoch() >= leaderEpoch)
                    .findFirst()
                    .ifPresent(partition -> {
                        leaderEpoch = partition.leaderEpoch();
                        atFollower = mayFollow() && events.chance(0.5);
                        settle(atFollower ? oneOf(partition.replicaNodes()) : partition.leaderId());
                    });
            stepWithin(MAX_PAUSE_MS);
        });
    }

    private int oneOf(List<Integer> nodes) {
        return nodes.get(events.random().nextInt(nodes.size()));
    }

    /** Whether this client may also work with a follower. */
    boolean mayFollow() {
        return false;
    }

    /** Whether the broker that the client works with may be a follower. */
    final boolean isAtFollower() {
        return atFollower;
    }

    /** Goes to the replica that the leader prefers. */
    final void follow(int nodeId) {
        atFollower = true;
        settle(nodeId);
    }

    final ReplicaView view() {
        return view(target.id().topicPartition());
    }

    final int leaderEpoch() {
        return leaderEpoch;
    }

    /** Never uses a leader of an earlier epoch. */
    final void knowLeaderEpoch(int known) {
        leaderEpoch = known;
    }

    /** Looks up the leader again if this error says that the broker is not the leader. */
    final void moveOn(ErrorCode error) {
        if (error == ErrorCode.NOT_LEADER_OR_FOLLOWER
                || error == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
                || error == ErrorCode.UNKNOWN_TOPIC_ID
                || error == ErrorCode.INCONSISTENT_TOPIC_ID
                || error == ErrorCode.FENCED_LEADER_EPOCH
                || error == ErrorCode.UNKNOWN_LEADER_EPOCH
                || error == ErrorCode.KAFKA_STORAGE_ERROR) {
            leave();
        }
    }
}
