package io.barnabas.broker.testing;

import java.util.List;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.connection.HostPort;
import io.barnabas.protocol.message.JoinGroupRequest;
import io.barnabas.protocol.message.JoinGroupResponse;
import io.barnabas.protocol.message.LeaveGroupRequest;
import io.barnabas.protocol.message.LeaveGroupResponse;
import io.barnabas.protocol.message.SyncGroupRequest;
import io.barnabas.protocol.message.SyncGroupResponse;

/** The only member of a classic group with any protocol type. It gives itself any bytes as its assignment. */
public final class ManualClassicMember implements AutoCloseable {
    private static final String PROTOCOL = "default";
    private static final int SESSION_MS = 600_000;

    private final Client client;
    private final String group;
    private final String id;

    /** Returns when the group is stable. The client id is "worker". */
    public ManualClassicMember(String server, String group, String protocolType, byte[] assignment) {
        client = new Client(List.of(HostPort.parse(server)), "worker", 60_000, 60_000);
        this.group = group;
        // A static member needs no second request for its id.
        JoinGroupResponse joined = client.askCoordinator(
                group,
                new JoinGroupRequest()
                        .groupId(group)
                        .groupInstanceId("only")
                        .sessionTimeoutMs(SESSION_MS)
                        .rebalanceTimeoutMs(SESSION_MS)
                        .protocolType(protocolType)
                        .protocols(List.of(new JoinGroupRequest.JoinGroupRequestProtocol().name(PROTOCOL))));
        Client.check(joined.errorCode(), null);
        id = joined.memberId();
        var own = new SyncGroupRequest.SyncGroupRequestAssignment().memberId(id).assignment(assignment);
        SyncGroupResponse synced = client.askCoordinator(
                group,
                new SyncGroupRequest()
                        .groupId(group)
                        .generationId(joined.generationId())
                        .memberId(id)
                        .protocolType(protocolType)
                        .protocolName(PROTOCOL)
                        .assignments(List.of(own)));
        Client.check(synced.errorCode(), null);
    }

    public String id() {
        return id;
    }

    @Override
    public void close() {
        try (client) {
            var member = new LeaveGroupRequest.MemberIdentity().memberId(id);
            LeaveGroupResponse left = client.askCoordinator(
                    group, new LeaveGroupRequest().groupId(group).members(List.of(member)));
            Client.check(left.errorCode(), null);
        }
    }
}
