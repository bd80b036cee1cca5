package io.barnabas.broker.simulation.clients;

import java.util.List;

import io.barnabas.broker.simulation.checkers.TransactionHistory;
import io.barnabas.broker.simulation.machines.ClientConnection;
import io.barnabas.broker.simulation.machines.SimulatedCluster;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.OffsetFetchRequest;
import io.barnabas.protocol.message.OffsetFetchResponse;

/** Reads the offset that the transactions of one producer have committed, and checks it against their history. */
public final class TransactionalOffsetAudit extends SimulatedClient {
    private static final int VERSION = 9;
    private static final long MAX_PAUSE_MS = 100;

    private final TransactionHistory history;
    private final String group;
    private final String topic;
    private boolean found;
    private boolean asked;
    private boolean done;

    /** @param group the group's id, which is also the transactional id */
    public TransactionalOffsetAudit(SimulatedCluster cluster, TransactionHistory history, String group, String topic) {
        super(cluster, "audit of the offset of " + group);
        this.history = history;
        this.group = group;
        this.topic = topic;
    }

    @Override
    public boolean isDone() {
        return done;
    }

    @Override
    void disconnected() {
        asked = false;
    }

    @Override
    void step(ClientConnection open) {
        if (!asked) {
            asked = true;
            if (found) {
                fetch();
            } else {
                findCoordinator((byte) 0, group, isFound -> {
                    asked = false;
                    found = isFound;
                });
            }
        }
        stepWithin(MAX_PAUSE_MS);
    }

    private void fetch() {
        var request = new OffsetFetchRequest().requireStable(true);
        request.groups()
                .add(new OffsetFetchRequest.OffsetFetchRequestGroup()
                        .groupId(group)
                        .memberId(null)
                        .memberEpoch(-1)
                        .topics(List.of(new OffsetFetchRequest.OffsetFetchRequestTopics()
                                .name(topic)
                                .partitionIndexes(List.of(0)))));
        this.<OffsetFetchResponse>call(request, VERSION, response -> {
            asked = false;
            var answer = response.groups().get(0);
            if (answer.errorCode() != ErrorCode.NONE.code()) {
                log(ErrorCode.of(answer.errorCode()).toString());
                found = false;
                leave();
                return;
            }
            var partition = answer.topics().get(0).partitions().get(0);
            // The last transaction may still be open.
            if (partition.errorCode() == ErrorCode.NONE.code()) {
                history.fetchedOffset(group, partition.committedOffset());
                done = true;
            }
        });
    }
}
