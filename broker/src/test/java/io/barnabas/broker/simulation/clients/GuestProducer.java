package io.barnabas.broker.simulation.clients;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

import io.barnabas.broker.simulation.machines.ClientConnection;
import io.barnabas.broker.simulation.machines.SimulatedCluster;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.ProduceResponse;

/** Writes as a user whose right comes and goes. A broker must decide by the ACLs that it has, and store nothing refused. */
public final class GuestProducer extends PartitionClient {
    public static final String USER = "guest";

    private static final int RECORDS = 10;
    private static final long MAX_PAUSE_MS = 1_000;

    private final Predicate<MetadataImage> mayWrite;
    private final Set<String> refused = new HashSet<>();
    private int created;

    public GuestProducer(SimulatedCluster cluster, String name, Target target, Predicate<MetadataImage> mayWrite) {
        super(cluster, name, target);
        this.mayWrite = mayWrite;
    }

    @Override
    Optional<String> user() {
        return Optional.of(USER);
    }

    @Override
    public boolean isDone() {
        return created == RECORDS;
    }

    @Override
    void stepAtLeader(ClientConnection open) {
        var value = this + "-" + created++;
        target.history().sent(value, false);
        var node = cluster.machine(open.server().nodeId()).node();
        var before = node.image();
        var request = target.produce(events.nowMs(), (short) -1, -1, (short) -1, -1, List.of(value));
        this.<ProduceResponse>call(request, Target.PRODUCE_VERSION, response -> {
            var error = ErrorCode.of(
                    response.responses().get(0).partitionResponses().get(0).errorCode());
            boolean isRefused = error == ErrorCode.TOPIC_AUTHORIZATION_FAILED;
            if (isRefused) {
                refused.add(value);
            }
            if ((isRefused || error == ErrorCode.NONE)
                    && before.acls().equals(node.image().acls())) {
                target.history().check(isRefused != mayWrite.test(before), "answers " + error + " to " + this);
            }
            moveOn(error);
            stepWithin(MAX_PAUSE_MS);
        });
    }

    public void audit() {
        for (var value : target.history().log().orElseThrow().visibleIds()) {
            target.history().check(!refused.contains(value), "has the refused record " + value);
        }
    }
}
