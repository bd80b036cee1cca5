package io.barnabas.broker.controlplane.quorum;

import java.util.Map;
import java.util.function.IntConsumer;
import java.util.function.Supplier;

import io.barnabas.broker.client.connection.HostPort;
import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.peer.Lifelines;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.broker.time.Timer;
import io.barnabas.metadata.MetadataNode;
import io.barnabas.storage.runtime.Clock;

/**
 * The fast failover of a controller: joins what it sees of the other nodes' processes with the parts that act on it.
 * Create it before the node starts. Any thread.
 */
public final class NodeWatches implements AutoCloseable {
    private final MetadataNode node;
    private final Lifelines lifelines;
    private final ConnectedNodes connected = new ConnectedNodes();
    private final OwnAddressWatch own;
    private final BrokerWatch brokers;
    private final ControllerWatch controllers;

    /** @param lifelines closed by this object */
    public NodeWatches(BrokerConfig config, MetadataNode node, QuorumMember self, Lifelines lifelines, Timer timer) {
        this.node = node;
        this.lifelines = lifelines;
        int id = config.nodeId();
        var listener = QuorumMember.named(
                        config.controllerListenerNames().get(0),
                        self.configured().get(id))
                .orElseThrow();
        own = new OwnAddressWatch(id, new HostPort(listener.host(), listener.port()), lifelines, timer, Clock.SYSTEM);
        brokers = new BrokerWatch(
                id,
                config.interBrokerListenerName(),
                lifelines,
                this::mayBeAlive,
                timer,
                Clock.SYSTEM,
                node.controller()::processEnded);
        boolean isEnabled = config.booleanValue("fast.failover.enable");
        // The connections to the other controllers are needed in any case, as this node's sign of life.
        IntConsumer successor = isEnabled ? node.quorum()::startElection : ended -> {};
        controllers = new ControllerWatch(id, lifelines, this::mayBeAlive, timer, Clock.SYSTEM, successor);
        if (isEnabled) {
            node.metadata().listen(brokers::apply);
            node.controller().watch(brokers);
            node.quorum().watch(controllers::isSilent);
        }
    }

    private boolean mayBeAlive(int nodeId) {
        return connected.contains(nodeId) || own.isInterrupted();
    }

    /** Notes the first request of a connection from another node. */
    public void connected(RequestContext context) {
        connected.add(context);
        own.start();
    }

    /** Watches the other voters from now on, at the addresses that they have at each moment. */
    @SuppressWarnings("ReferenceEquality") // An image keeps the same object until it changes.
    public void follow(Supplier<? extends Map<Integer, HostPort>> voters) {
        Runnable update = () -> controllers.follow(voters.get());
        node.onLead(update);
        node.metadata().listen(change -> {
            if (change.before().controllers() != change.after().controllers()) {
                update.run();
            }
        });
        update.run();
    }

    /** See {@link ControllerWatch#isMajorityGone}. */
    public boolean isMajorityGone() {
        return controllers.isMajorityGone();
    }

    @Override
    public void close() {
        controllers.close();
        brokers.close();
        own.close();
        lifelines.close();
    }
}
