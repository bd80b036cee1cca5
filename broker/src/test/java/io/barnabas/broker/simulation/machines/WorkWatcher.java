package io.barnabas.broker.simulation.machines;

import java.nio.file.Path;

import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.ForwardToControllerRequest;
import io.barnabas.protocol.wire.ApiMessage;

/** Sees the work of a cluster while it is under way, so that a fault can hit it. */
public interface WorkWatcher {
    WorkWatcher NONE = new WorkWatcher() {};

    /** The API of a request, or of the request that it carries to a controller. */
    static ApiKey apiOf(ApiMessage request) {
        short key =
                request instanceof ForwardToControllerRequest envelope ? envelope.requestApiKey() : request.apiKey();
        return ApiKey.of(key).orElseThrow();
    }

    /** A request is about to be sent. */
    default void request(ClientConnection connection, ApiMessage request, int version) {}

    /** A node is about to use its disk. It may {@link SimulatedMachine#halt} now. */
    default void diskOperation(SimulatedMachine machine, String operation, Path path) {}

    default WorkWatcher and(WorkWatcher other) {
        return new WorkWatcher() {
            @Override
            public void request(ClientConnection connection, ApiMessage request, int version) {
                WorkWatcher.this.request(connection, request, version);
                other.request(connection, request, version);
            }

            @Override
            public void diskOperation(SimulatedMachine machine, String operation, Path path) {
                WorkWatcher.this.diskOperation(machine, operation, path);
                other.diskOperation(machine, operation, path);
            }
        };
    }
}
