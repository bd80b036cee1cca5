package io.barnabas.broker.simulation.clients;

import io.barnabas.broker.simulation.machines.ClientConnection;
import io.barnabas.broker.simulation.machines.SimulatedCluster;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.DeleteRecordsResponse;

/** Deletes the first records of a partition from time to time. */
public final class RecordDeleter extends PartitionClient {
    static final int VERSION = 2;

    private static final long MAX_PAUSE_MS = 5_000;

    private int left;
    private boolean asked;
    private long deletedBelow;

    /** @param deletions how many requests must succeed */
    public RecordDeleter(SimulatedCluster cluster, Target target, int deletions) {
        super(cluster, "deletions of " + target.history(), target);
        this.left = deletions;
    }

    /** The highest offset for which a request has succeeded. */
    public long deletedBelow() {
        return deletedBelow;
    }

    @Override
    public boolean isDone() {
        return left == 0;
    }

    @Override
    void disconnected() {
        super.disconnected();
        asked = false;
    }

    @Override
    void stepAtLeader(ClientConnection open) {
        if (!asked) {
            asked = true;
            delete(target.history().deleteSome(events.random()));
        }
        stepWithin(MAX_PAUSE_MS);
    }

    private void delete(long offset) {
        this.<DeleteRecordsResponse>call(target.deleteRecords(offset), VERSION, response -> {
            asked = false;
            var partition = response.topics().get(0).partitions().get(0);
            var error = ErrorCode.of(partition.errorCode());
            log(error + " before " + offset);
            if (error == ErrorCode.NONE || error == ErrorCode.OFFSET_OUT_OF_RANGE) {
                left--;
            }
            if (error == ErrorCode.NONE) {
                deletedBelow = Math.max(deletedBelow, offset);
            }
            moveOn(error);
        });
    }
}
