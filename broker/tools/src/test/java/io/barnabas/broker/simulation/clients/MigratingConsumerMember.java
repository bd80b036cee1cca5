package io.barnabas.broker.simulation.clients;

import java.util.List;

import io.barnabas.broker.simulation.MigrationSituation;
import io.barnabas.broker.simulation.MigrationWorld;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.message.ConsumerGroupHeartbeatRequest;
import io.barnabas.protocol.message.ConsumerGroupHeartbeatResponse;

/** The only member of a group with the consumer protocol (KIP-848). It reads all partitions. */
public final class MigratingConsumerMember extends MigratingReader {
    private static final int REBALANCE_MS = 6_000;

    public MigratingConsumerMember(MigrationWorld world, String name, List<TopicPartition> places, long gapMs) {
        super(world, name, places, gapMs);
    }

    @Override
    MigrationSituation situation() {
        return MigrationSituation.CONSUMER_MEMBER_COMMITS;
    }

    @Override
    void keepMembership(Runnable failed, Runnable isMember) {
        var request = memberEpoch >= 0
                ? heartbeat(memberEpoch)
                : heartbeat(0)
                        .memberId(newMemberId())
                        .rebalanceTimeoutMs(REBALANCE_MS)
                        .subscribedTopicNames(List.of(topic()))
                        .topicPartitions(List.of());
        this.<ConsumerGroupHeartbeatResponse>call(groupCoordinator(), request, 1, failed, response -> {
            memberId = request.memberId();
            memberEpoch = response.memberEpoch();
            isMember.run();
        });
    }

    private ConsumerGroupHeartbeatRequest heartbeat(int epoch) {
        return new ConsumerGroupHeartbeatRequest()
                .groupId(name)
                .memberId(memberId)
                .memberEpoch(epoch);
    }

    @Override
    void end(boolean isOrderly, Runnable done) {
        if (isOrderly && memberEpoch >= 0) {
            call(groupCoordinator(), heartbeat(-1), 1, done, response -> done.run());
        } else {
            done.run();
        }
    }
}
