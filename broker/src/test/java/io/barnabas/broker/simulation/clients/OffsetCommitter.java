package io.barnabas.broker.simulation.clients;

import io.barnabas.broker.simulation.checkers.PartitionHistory;
import io.barnabas.broker.simulation.machines.ClientConnection;
import io.barnabas.broker.simulation.machines.SimulatedCluster;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.OffsetCommitRequest;
import io.barnabas.protocol.message.OffsetCommitResponse;

/** Commits the end of the records that clients know, again and again. The metadata of each offset repeats it. */
public final class OffsetCommitter extends SimulatedClient {
    public static final String GROUP = "group";

    private static final long MAX_PAUSE_MS = 200;

    private final Target target;
    private final PartitionHistory progress;
    private boolean found;
    private boolean done;
    private long committed = -1;

    /** @param progress the offset to commit in the target is the end of this partition */
    public OffsetCommitter(SimulatedCluster cluster, Target target, PartitionHistory progress) {
        super(cluster, "commits of " + target.history());
        this.progress = progress;
        this.target = target;
    }

    /** The last offset that was acknowledged; −1 if there is none. */
    public long committed() {
        return committed;
    }

    public void stop() {
        done = true;
    }

    @Override
    public boolean isDone() {
        return done;
    }

    @Override
    void step(ClientConnection open) {
        if (!found) {
            findCoordinator((byte) 0, GROUP, isFound -> {
                found = isFound;
                stepWithin(MAX_PAUSE_MS);
            });
            return;
        }
        long offset = progress.end();
        var topic = new OffsetCommitRequest.OffsetCommitRequestTopic().name(target.topic());
        topic.partitions()
                .add(new OffsetCommitRequest.OffsetCommitRequestPartition()
                        .committedOffset(offset)
                        .committedMetadata(Long.toString(offset)));
        var request = new OffsetCommitRequest().groupId(GROUP).generationIdOrMemberEpoch(-1);
        request.topics().add(topic);
        this.<OffsetCommitResponse>call(request, 8, response -> {
            found = response.topics().get(0).partitions().get(0).errorCode() == ErrorCode.NONE.code();
            committed = found ? offset : committed;
            stepWithin(MAX_PAUSE_MS);
        });
    }
}
