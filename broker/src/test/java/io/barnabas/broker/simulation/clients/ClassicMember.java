package io.barnabas.broker.simulation.clients;

import java.io.ByteArrayOutputStream;
import java.util.stream.IntStream;

import io.barnabas.broker.simulation.checkers.GroupHistory;
import io.barnabas.broker.simulation.machines.SimulatedCluster;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.HeartbeatRequest;
import io.barnabas.protocol.message.HeartbeatResponse;
import io.barnabas.protocol.message.JoinGroupRequest;
import io.barnabas.protocol.message.JoinGroupResponse;
import io.barnabas.protocol.message.LeaveGroupRequest;
import io.barnabas.protocol.message.LeaveGroupResponse;
import io.barnabas.protocol.message.SyncGroupRequest;
import io.barnabas.protocol.message.SyncGroupResponse;

/** A member of a group with the classic protocol. An assignment has one byte for each partition. */
public final class ClassicMember extends GroupMember {
    /** The last version with which a new member joins at once. */
    private static final int JOIN_VERSION = 3;

    private static final int REBALANCE_TIMEOUT_MS = 5_000;

    public ClassicMember(SimulatedCluster cluster, String name, GroupHistory group, String topic, int commits) {
        super(cluster, name, group, topic, commits);
        memberId = "";
    }

    @Override
    void beat(boolean leaves) {
        if (epoch == 0) {
            join();
        } else if (leaves) {
            var request = new LeaveGroupRequest().groupId(group.groupId()).memberId(memberId);
            this.<LeaveGroupResponse>ask(request, 2, LeaveGroupResponse::errorCode, response -> epoch = -1);
        } else {
            var request = new HeartbeatRequest()
                    .groupId(group.groupId())
                    .memberId(memberId)
                    .generationId(epoch);
            this.<HeartbeatResponse>ask(request, 4, HeartbeatResponse::errorCode, response -> {});
        }
    }

    private void join() {
        var request = new JoinGroupRequest()
                .groupId(group.groupId())
                .memberId(memberId)
                .sessionTimeoutMs(SESSION_TIMEOUT_MS)
                .rebalanceTimeoutMs(REBALANCE_TIMEOUT_MS)
                .protocolType("simulation");
        request.protocols().add(new JoinGroupRequest.JoinGroupRequestProtocol().name("roundrobin"));
        this.<JoinGroupResponse>ask(request, JOIN_VERSION, JoinGroupResponse::errorCode, this::sync);
    }

    private void sync(JoinGroupResponse joined) {
        memberId = joined.memberId();
        var request = new SyncGroupRequest()
                .groupId(group.groupId())
                .memberId(memberId)
                .generationId(joined.generationId());
        var members = joined.members();
        for (int i = 0; i < members.size(); i++) {
            var partitions = new ByteArrayOutputStream();
            for (int partition = i; partition < cluster.partitionCount(topic); partition += members.size()) {
                partitions.write(partition);
            }
            request.assignments()
                    .add(new SyncGroupRequest.SyncGroupRequestAssignment()
                            .memberId(members.get(i).memberId())
                            .assignment(partitions.toByteArray()));
        }
        this.<SyncGroupResponse>ask(request, 3, SyncGroupResponse::errorCode, response -> {
            epoch = joined.generationId();
            var partitions = response.assignment();
            assign(IntStream.range(0, partitions.length)
                    .mapToObj(i -> (int) partitions[i])
                    .toList());
        });
    }

    @Override
    void failed(ErrorCode error) {
        super.failed(error);
        if (error == ErrorCode.UNKNOWN_MEMBER_ID) {
            memberId = "";
        }
    }
}
