package io.barnabas.broker;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.barnabas.broker.controlplane.channel.ControllerChannel;
import io.barnabas.broker.controlplane.quorum.NodeIdentity;
import io.barnabas.metadata.controller.CommittedMetadata;
import io.barnabas.metadata.quorum.MetadataDamage;

/**
 * How a node takes part in the metadata of the cluster: as a controller ({@link ControllerServer}), or as a client of
 * the controllers ({@link ControllerClient}). Used by the thread that starts and closes the node.
 */
interface ControlPlane extends AutoCloseable {
    /** Binds the ports. Requests are not served yet. */
    void bind() throws IOException;

    /** The port that each controller listener is bound to, by the listener's name. */
    Map<String, Integer> ports();

    /** Like {@link BrokerEnvironment#silentThreads}, for the controller listeners. */
    default Optional<String> silentThreads(long deadlineMs) {
        return Optional.empty();
    }

    /**
     * Returns once a controller is active, and this node has all metadata that was committed until then.
     *
     * @param onFatal called once when the node can no longer follow the metadata; it should end the process
     */
    void start(NodeIdentity identity, Runnable onFatal) throws IOException;

    /** The committed metadata, as far as this node knows it. */
    CommittedMetadata metadata();

    /** The damage in this node's files of the quorum, and its recent repairs. Any thread, after {@link #start}. */
    default List<MetadataDamage> damage() {
        return List.of();
    }

    /** A sentence if the metadata is in no log directory, and its disk hangs. Any thread, after {@link #start}. */
    default Optional<String> hungDisk() {
        return Optional.empty();
    }

    /** Sends requests to the active controller. */
    ControllerChannel channel();

    @Override
    void close();
}
