package io.barnabas.broker.simulation.clients;

import io.barnabas.broker.simulation.checkers.CommittedLog;
import io.barnabas.broker.simulation.checkers.ConsumerPromises;
import io.barnabas.broker.simulation.checkers.ReplicaView;
import io.barnabas.broker.simulation.machines.ClientConnection;
import io.barnabas.broker.simulation.machines.SimulatedCluster;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.ListOffsetsResponse;
import io.barnabas.protocol.message.OffsetForLeaderEpochResponse;

/** Asks the leader of a partition for the end of its log, and for the first record after a time. */
public final class OffsetProbe extends PartitionClient {
    private static final long MAX_PAUSE_MS = 1_500;

    private final CommittedLog log;
    private final ConsumerPromises promises;
    private int left;

    public OffsetProbe(SimulatedCluster cluster, String name, Target target, int questions) {
        super(cluster, name, target);
        this.log = target.history().log().orElseThrow();
        this.promises = target.history().consumers().orElseThrow();
        this.left = questions;
    }

    @Override
    public boolean isDone() {
        return left <= 0 || !cluster.has(target.topicId());
    }

    @Override
    void stepAtLeader(ClientConnection open) {
        left--;
        var view = view();
        long end = log.end();
        if (events.chance(0.25)) {
            askForEndOfEpoch(view, end);
            return;
        }
        var sought = events.chance(0.3) ? log.at(events.between(0, end)) : null;
        var request = target.listOffsets(leaderEpoch(), sought == null ? Target.LATEST : sought.timestampMs);
        this.<ListOffsetsResponse>call(request, Target.LIST_VERSION, response -> {
            var part = response.topics().get(0).partitions().get(0);
            if (part.errorCode() != 0) {
                moveOn(ErrorCode.of(part.errorCode()));
            } else if (sought == null) {
                promises.checkEnd(view, end, part.offset());
            } else {
                promises.checkSearch(view, end, sought.timestampMs, part.offset());
            }
            stepWithin(MAX_PAUSE_MS);
        });
    }

    /** A consumer that has no answer for the leader's own epoch would begin again. */
    private void askForEndOfEpoch(ReplicaView view, long end) {
        this.<OffsetForLeaderEpochResponse>call(
                target.endOfEpoch(leaderEpoch(), leaderEpoch()), Target.EPOCH_VERSION, response -> {
                    var part = response.topics().get(0).partitions().get(0);
                    if (part.errorCode() == 0) {
                        promises.checkEndOfEpoch(view, end, part.endOffset());
                    }
                    moveOn(ErrorCode.of(part.errorCode()));
                    stepWithin(MAX_PAUSE_MS);
                });
    }
}
