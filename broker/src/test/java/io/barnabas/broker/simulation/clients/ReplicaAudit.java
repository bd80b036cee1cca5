package io.barnabas.broker.simulation.clients;

import io.barnabas.broker.partition.Partition;
import io.barnabas.broker.simulation.machines.ClientConnection;
import io.barnabas.broker.simulation.machines.SimulatedCluster;
import io.barnabas.protocol.message.FetchResponse;

/**
 * Reads all that one replica has on its disk, with {@code read_committed}. Precondition: the cluster has healed, and no
 * transaction is open.
 */
public final class ReplicaAudit extends SimulatedClient {
    private static final long MAX_BACKOFF_MS = 200;

    private final Target target;
    private final int nodeId;
    private long position;
    private boolean done;

    public ReplicaAudit(SimulatedCluster cluster, Target target, int nodeId) {
        super(cluster, "audit of " + target.history() + " on node " + nodeId);
        this.target = target;
        this.nodeId = nodeId;
        settle(nodeId);
    }

    @Override
    public boolean isDone() {
        return done;
    }

    @Override
    void step(ClientConnection open) {
        var replica = cluster.machine(nodeId).node().partition(target.id().topicPartition());
        if (replica == null) {
            // The automatic balance has moved it.
            done = true;
        } else if (open.server().nodeId() != nodeId) {
            settle(nodeId);
            stepWithin(MAX_BACKOFF_MS);
        } else {
            position = Math.max(position, replica.log().view().localStartOffset());
            fetch(replica);
        }
    }

    private void fetch(Partition replica) {
        var view = view(target.id().topicPartition());
        this.<FetchResponse>call(target.fetch(-1, position, 1 << 20, true), Target.FETCH_VERSION, response -> {
            long before = position;
            for (var topic : response.responses()) {
                var part = topic.partitions().get(0);
                if (part.errorCode() == 0) {
                    var fetched = FetchedRecords.of(part, position, true);
                    target.history().consumers().orElseThrow().checkFetch(view, fetched);
                    position = fetched.nextOffset();
                }
            }
            done = position >= cluster.committed().end(target.id());
            if (position == before) {
                log("waits at " + position + " in " + replica.log().view() + ": "
                        + replica.log().activeProducers());
            }
            if (done) {
                checkEpochs(replica);
            }
            stepWithin(position > before ? 0 : MAX_BACKOFF_MS);
        });
    }

    /** With wrong epochs, a follower would keep or cut the wrong records at the next election. */
    private void checkEpochs(Partition replica) {
        var log = replica.log();
        cluster.committed()
                .of(target.id())
                .tailMap(log.view().localStartOffset())
                .forEach((offset, batch) -> {
                    int epoch = log.epochAt(offset).orElse(-1);
                    // A follower cannot see where an epoch began whose first records are compacted away.
                    if (epoch != batch.leaderEpoch() && !log.config().compact() && !log.isGone()) {
                        throw target.history().failure("has epoch " + epoch + " on node " + nodeId + " for " + batch);
                    }
                });
    }
}
