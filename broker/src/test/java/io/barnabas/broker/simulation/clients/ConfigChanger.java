package io.barnabas.broker.simulation.clients;

import io.barnabas.broker.simulation.machines.ClientConnection;
import io.barnabas.broker.simulation.machines.SimulatedCluster;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.IncrementalAlterConfigsRequest;
import io.barnabas.protocol.message.IncrementalAlterConfigsResponse;

/** Changes the configs of a topic from time to time, so that its log is rolled and flushed at different offsets. */
public final class ConfigChanger extends TopicChanger {
    static final byte TOPIC = 2;
    private static final long MAX_PAUSE_MS = 3_000;

    private final int maxBatchBytes;

    /** A segment must hold the largest batch. */
    public ConfigChanger(SimulatedCluster cluster, String topic, int changes, int maxBatchBytes) {
        super(cluster, "configs", topic, changes, MAX_PAUSE_MS);
        this.maxBatchBytes = maxBatchBytes;
    }

    @Override
    void step(ClientConnection open) {
        var resource = new IncrementalAlterConfigsRequest.AlterConfigsResource()
                .resourceType(TOPIC)
                .resourceName(topic);
        resource.configs()
                .add(
                        switch (events.random().nextInt(4)) {
                            case 0 -> config("internal.segment.bytes", events.between(maxBatchBytes, 5_000));
                            case 1 -> config("segment.ms", events.between(100, 5_000));
                            case 2 -> config("flush.messages", events.between(1, 100));
                            default -> config("index.interval.bytes", events.between(0, 500));
                        });
        var request = new IncrementalAlterConfigsRequest();
        request.resources().add(resource);
        this.<IncrementalAlterConfigsResponse>call(request, 1, response -> {
            var error = ErrorCode.of(response.responses().get(0).errorCode());
            if (error != ErrorCode.NONE) {
                log(error + " " + response.responses().get(0).errorMessage());
            }
            responded(error == ErrorCode.NONE);
        });
    }

    private static IncrementalAlterConfigsRequest.AlterableConfig config(String name, long value) {
        return new IncrementalAlterConfigsRequest.AlterableConfig()
                .name(name)
                .configOperation((byte) 0)
                .value(Long.toString(value));
    }
}
