package io.barnabas.broker.simulation.clients;

import java.util.List;

import io.barnabas.broker.simulation.MigrationSituation;
import io.barnabas.broker.simulation.MigrationWorld;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.message.StreamsGroupHeartbeatRequest;
import io.barnabas.protocol.message.StreamsGroupHeartbeatResponse;

/** The only member of a streams group (KIP-1071), whose topology reads all partitions of one topic. */
public final class MigratingStreamsMember extends MigratingReader {
    private static final int REBALANCE_MS = 6_000;

    public MigratingStreamsMember(MigrationWorld world, String name, List<TopicPartition> places, long gapMs) {
        super(world, name, places, gapMs);
    }

    @Override
    MigrationSituation situation() {
        return MigrationSituation.STREAMS_MEMBER_COMMITS;
    }

    @Override
    void keepMembership(Runnable failed, Runnable isMember) {
        var request = memberEpoch >= 0 ? heartbeat(memberEpoch) : join();
        this.<StreamsGroupHeartbeatResponse>call(groupCoordinator(), request, 0, failed, response -> {
            memberId = request.memberId();
            memberEpoch = response.memberEpoch();
            isMember.run();
        });
    }

    private StreamsGroupHeartbeatRequest join() {
        var reads = new StreamsGroupHeartbeatRequest.Subtopology()
                .subtopologyId("0")
                .sourceTopics(List.of(topic()));
        return heartbeat(0)
                .memberId(newMemberId())
                .processId(name)
                .rebalanceTimeoutMs(REBALANCE_MS)
                .topology(new StreamsGroupHeartbeatRequest.Topology().subtopologies(List.of(reads)))
                .activeTasks(List.of())
                .standbyTasks(List.of())
                .warmupTasks(List.of());
    }

    private StreamsGroupHeartbeatRequest heartbeat(int epoch) {
        return new StreamsGroupHeartbeatRequest()
                .groupId(name)
                .memberId(memberId)
                .memberEpoch(epoch);
    }

    @Override
    void end(boolean isOrderly, Runnable done) {
        // By default, Kafka Streams does not leave its group.
        if (isOrderly && memberEpoch >= 0 && events.chance(0.5)) {
            call(groupCoordinator(), heartbeat(-1), 0, done, response -> done.run());
        } else {
            done.run();
        }
    }
}
