package io.barnabas.broker.simulation.clients;

import java.util.List;
import java.util.stream.IntStream;

import io.barnabas.broker.simulation.checkers.GroupHistory;
import io.barnabas.broker.simulation.machines.ClientConnection;
import io.barnabas.broker.simulation.machines.SimulatedCluster;
import io.barnabas.protocol.message.OffsetFetchRequest;
import io.barnabas.protocol.message.OffsetFetchResponse;

/** Fetches all offsets of a group some times, like {@code kafka-consumer-groups.sh}, and checks them. */
public final class GroupOffsetReader extends SimulatedClient {
    private static final int VERSION = 10;
    private static final long MAX_PAUSE_MS = 1_500;
    private static final long MAX_BACKOFF_MS = 200;

    private final GroupHistory group;
    private final String topic;
    private int left;
    private boolean found;
    private boolean hasFoundOffset;

    public GroupOffsetReader(SimulatedCluster cluster, GroupHistory group, String topic, int times) {
        super(cluster, "offsets of " + group.groupId());
        this.group = group;
        this.topic = topic;
        this.left = times;
    }

    @Override
    public boolean isDone() {
        return left == 0;
    }

    public boolean hasFoundOffset() {
        return hasFoundOffset;
    }

    @Override
    void step(ClientConnection open) {
        if (found) {
            fetch();
        } else {
            findCoordinator((byte) 0, group.groupId(), isFound -> {
                found = isFound;
                stepWithin(MAX_BACKOFF_MS);
            });
        }
    }

    private void fetch() {
        var asks = new OffsetFetchRequest.OffsetFetchRequestGroup()
                .groupId(group.groupId())
                .memberId(null)
                .memberEpoch(-1)
                .topics(List.of(new OffsetFetchRequest.OffsetFetchRequestTopics()
                        .topicId(cluster.topicId(topic))
                        .partitionIndexes(IntStream.range(0, cluster.partitionCount(topic))
                                .boxed()
                                .toList())));
        var asked = viewOfCoordinator(group.groupId());
        this.<OffsetFetchResponse>call(new OffsetFetchRequest().groups(List.of(asks)), VERSION, response -> {
            var answer = response.groups().get(0);
            found = answer.errorCode() == 0
                    && answer.topics().get(0).partitions().stream().allMatch(part -> part.errorCode() == 0)
                    && asked.hasLedUntil(viewOfCoordinator(group.groupId()));
            if (found) {
                left--;
                for (var part : answer.topics().get(0).partitions()) {
                    hasFoundOffset |= part.committedOffset() >= 0;
                    group.offsets().fetched(part.partitionIndex(), part.committedOffset(), asked.timeMs());
                }
            } else {
                leave();
            }
            stepWithin(found ? MAX_PAUSE_MS : MAX_BACKOFF_MS);
        });
    }
}
