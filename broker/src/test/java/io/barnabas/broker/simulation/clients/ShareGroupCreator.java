package io.barnabas.broker.simulation.clients;

import io.barnabas.broker.simulation.checkers.DeadLetterTopic;
import io.barnabas.broker.simulation.checkers.SharedTopic;
import io.barnabas.broker.simulation.machines.ClientConnection;
import io.barnabas.broker.simulation.machines.SimulatedCluster;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.IncrementalAlterConfigsRequest;
import io.barnabas.protocol.message.IncrementalAlterConfigsResponse;

/** Sets the configs of a share group. If this precedes the creation of a topic, each of its leaders knows them. */
public final class ShareGroupCreator extends SimulatedClient {
    private static final byte GROUP = 32;
    private static final int FEWEST_LOCKS = 100;

    private final String groupId;
    private final long lockMs;
    private final Runnable whenSet;
    private String letterTopic = "";
    private boolean done;

    public ShareGroupCreator(SimulatedCluster cluster, String groupId, long lockMs, Runnable whenSet) {
        super(cluster, "configs of " + groupId);
        this.groupId = groupId;
        this.lockMs = lockMs;
        this.whenSet = whenSet;
    }

    public ShareGroupCreator withLettersTo(String topic) {
        letterTopic = topic;
        return this;
    }

    @Override
    public boolean isDone() {
        return done;
    }

    @Override
    void step(ClientConnection open) {
        var resource = new IncrementalAlterConfigsRequest.AlterConfigsResource()
                .resourceType(GROUP)
                .resourceName(groupId);
        resource.configs().add(config("share.auto.offset.reset", "earliest"));
        resource.configs().add(config("share.record.lock.duration.ms", lockMs));
        resource.configs().add(config("share.delivery.count.limit", SharedTopic.DELIVERY_LIMIT));
        resource.configs().add(config("share.partition.max.record.locks", FEWEST_LOCKS));
        resource.configs().add(config(DeadLetterTopic.KEY_OF_GROUP, letterTopic));
        var request = new IncrementalAlterConfigsRequest();
        request.resources().add(resource);
        this.<IncrementalAlterConfigsResponse>call(request, 1, response -> {
            var answer = response.responses().get(0);
            done = answer.errorCode() == ErrorCode.NONE.code();
            if (done) {
                whenSet.run();
            } else {
                log(ErrorCode.of(answer.errorCode()) + " " + answer.errorMessage());
                stepWithin(500);
            }
        });
    }

    private static IncrementalAlterConfigsRequest.AlterableConfig config(String name, Object value) {
        return new IncrementalAlterConfigsRequest.AlterableConfig()
                .name(name)
                .configOperation((byte) 0)
                .value(value.toString());
    }
}
