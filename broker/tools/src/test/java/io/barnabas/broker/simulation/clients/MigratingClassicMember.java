package io.barnabas.broker.simulation.clients;

import java.nio.ByteBuffer;
import java.util.List;

import io.barnabas.broker.simulation.MigrationSituation;
import io.barnabas.broker.simulation.MigrationWorld;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.message.HeartbeatRequest;
import io.barnabas.protocol.message.JoinGroupRequest;
import io.barnabas.protocol.message.JoinGroupResponse;
import io.barnabas.protocol.message.LeaveGroupRequest;
import io.barnabas.protocol.message.SyncGroupRequest;

import static java.nio.charset.StandardCharsets.UTF_8;

/** The only member of a group with the classic protocol. */
public final class MigratingClassicMember extends MigratingReader {
    private static final int SESSION_MS = 6_000;

    public MigratingClassicMember(MigrationWorld world, String name, List<TopicPartition> places, long gapMs) {
        super(world, name, places, gapMs);
    }

    @Override
    MigrationSituation situation() {
        return MigrationSituation.CLASSIC_MEMBER_COMMITS;
    }

    @Override
    void keepMembership(Runnable failed, Runnable isMember) {
        if (memberEpoch >= 0) {
            var beat = new HeartbeatRequest().groupId(name).memberId(memberId).generationId(memberEpoch);
            call(groupCoordinator(), beat, 2, failed, response -> isMember.run());
            return;
        }
        var protocol =
                new JoinGroupRequest.JoinGroupRequestProtocol().name("range").metadata(withoutUserData(ofTopic()));
        var join = new JoinGroupRequest()
                .groupId(name)
                .sessionTimeoutMs(SESSION_MS)
                .rebalanceTimeoutMs(SESSION_MS)
                .protocolType("consumer")
                .protocols(List.of(protocol));
        this.<JoinGroupResponse>call(groupCoordinator(), join, 3, failed, joined -> {
            memberId = joined.memberId();
            memberEpoch = joined.generationId();
            var partitions = ofTopic().putInt(places.size());
            places.forEach(place -> partitions.putInt(place.partition()));
            var all = new SyncGroupRequest.SyncGroupRequestAssignment()
                    .memberId(memberId)
                    .assignment(withoutUserData(partitions));
            var sync = new SyncGroupRequest()
                    .groupId(name)
                    .memberId(memberId)
                    .generationId(memberEpoch)
                    .assignments(List.of(all));
            call(groupCoordinator(), sync, 2, failed, response -> isMember.run());
        });
    }

    /** How both a subscription and an assignment of version 0 begin. */
    private ByteBuffer ofTopic() {
        return ByteBuffer.allocate(100)
                .putShort((short) 0)
                .putInt(1)
                .putShort((short) topic().length())
                .put(topic().getBytes(UTF_8));
    }

    private static byte[] withoutUserData(ByteBuffer begun) {
        begun.putInt(-1);
        var bytes = new byte[begun.position()];
        begun.get(0, bytes);
        return bytes;
    }

    @Override
    void end(boolean isOrderly, Runnable done) {
        if (isOrderly && memberEpoch >= 0) {
            call(
                    groupCoordinator(),
                    new LeaveGroupRequest().groupId(name).memberId(memberId),
                    2,
                    done,
                    response -> done.run());
        } else {
            done.run();
        }
    }
}
