package io.barnabas.broker.simulation.clients;

import java.util.List;
import java.util.stream.IntStream;

import io.barnabas.broker.simulation.checkers.Losses;
import io.barnabas.broker.simulation.checkers.SharedTopic;
import io.barnabas.broker.simulation.machines.ClientConnection;
import io.barnabas.broker.simulation.machines.SimulatedCluster;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.DescribeShareGroupOffsetsRequest;
import io.barnabas.protocol.message.DescribeShareGroupOffsetsRequest.DescribeShareGroupOffsetsRequestGroup;
import io.barnabas.protocol.message.DescribeShareGroupOffsetsRequest.DescribeShareGroupOffsetsRequestTopic;
import io.barnabas.protocol.message.DescribeShareGroupOffsetsResponse;

/** Waits until the stored state of a share group says that all records of its topic are finished. */
public final class ShareLagAudit extends SimulatedClient {
    private static final int VERSION = 1;
    private static final long MAX_PAUSE_MS = 1_000;

    private final SharedTopic topic;
    private boolean found;
    private boolean done;

    public ShareLagAudit(SimulatedCluster cluster, SharedTopic topic) {
        super(cluster, "lag of " + topic.groupId());
        this.topic = topic;
    }

    @Override
    public boolean isDone() {
        return done;
    }

    @Override
    void step(ClientConnection open) {
        if (found) {
            describe();
        } else {
            findCoordinator((byte) 0, topic.groupId(), isFound -> {
                found = isFound;
                stepWithin(100);
            });
        }
    }

    private void describe() {
        var request = new DescribeShareGroupOffsetsRequest();
        request.groups()
                .add(new DescribeShareGroupOffsetsRequestGroup()
                        .groupId(topic.groupId())
                        .topics(List.of(new DescribeShareGroupOffsetsRequestTopic()
                                .topicName(topic.name())
                                .partitions(IntStream.range(0, topic.partitionCount())
                                        .boxed()
                                        .toList()))));
        this.<DescribeShareGroupOffsetsResponse>call(request, VERSION, response -> {
            var group = response.groups().get(0);
            var parts = group.topics().stream()
                    .flatMap(answer -> answer.partitions().stream())
                    .toList();
            found = group.errorCode() == ErrorCode.NONE.code();
            done = found
                    && parts.size() == topic.partitionCount()
                    && parts.stream().allMatch(this::isFinished);
            log(ErrorCode.of(group.errorCode()) + " "
                    + parts.stream()
                            .map(part -> ErrorCode.of(part.errorCode()) + ", start " + part.startOffset() + ", lag "
                                    + part.lag())
                            .toList());
            stepWithin(MAX_PAUSE_MS);
        });
    }

    private boolean isFinished(DescribeShareGroupOffsetsResponse.DescribeShareGroupOffsetsResponsePartition part) {
        if (part.errorCode() == ErrorCode.NONE.code() && part.startOffset() < 0) {
            topic.hasNoState(part.partitionIndex());
        }
        // A group may have finished more records than a loss has left.
        boolean isAhead = part.startOffset() >= 0
                && part.lag() < 0
                && cluster.losses().touchSince(Losses.inTopic(topic.name()), 0);
        return (part.errorCode() == ErrorCode.NONE.code() && (part.lag() == 0 || isAhead))
                || cluster.losses().excuse("lags of share groups", topic.mayHaveLostStart(part.partitionIndex()));
    }
}
