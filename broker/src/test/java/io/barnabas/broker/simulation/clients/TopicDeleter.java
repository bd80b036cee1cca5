package io.barnabas.broker.simulation.clients;

import java.util.function.BooleanSupplier;

import io.barnabas.broker.simulation.machines.ClientConnection;
import io.barnabas.broker.simulation.machines.SimulatedCluster;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.DeleteTopicsRequest;
import io.barnabas.protocol.message.DeleteTopicsResponse;

/** Deletes a topic, and repeats the request until it no longer exists. */
public final class TopicDeleter extends SimulatedClient {
    /**
     * The first version that has topic ids. With the name, a late request could delete the next topic of the same name.
     */
    private static final int VERSION = 6;

    private static final long MAX_PAUSE_MS = 500;

    private final Uuid topicId;
    private final BooleanSupplier mayBegin;
    private final Runnable whenDeleted;
    private boolean done;

    public TopicDeleter(SimulatedCluster cluster, String topic, BooleanSupplier mayBegin, Runnable whenDeleted) {
        super(cluster, "delete " + topic);
        this.topicId = cluster.topicId(topic);
        this.mayBegin = mayBegin;
        this.whenDeleted = whenDeleted;
    }

    @Override
    public boolean isDone() {
        return done;
    }

    @Override
    void step(ClientConnection open) {
        if (!mayBegin.getAsBoolean()) {
            stepWithin(MAX_PAUSE_MS);
            return;
        }
        var request = new DeleteTopicsRequest().timeoutMs(30_000);
        request.topics()
                .add(new DeleteTopicsRequest.DeleteTopicState().name(null).topicId(topicId));
        this.<DeleteTopicsResponse>call(request, VERSION, response -> {
            var error = ErrorCode.of(response.responses().get(0).errorCode());
            log(error.toString());
            // A controller that is cut off may not know the topic yet.
            if (!cluster.has(topicId) && (error == ErrorCode.NONE || error == ErrorCode.UNKNOWN_TOPIC_ID)) {
                done = true;
                whenDeleted.run();
            } else {
                stepWithin(MAX_PAUSE_MS);
            }
        });
    }
}
