package io.barnabas.broker.controlplane.quorum;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntPredicate;

import io.barnabas.broker.client.connection.HostPort;
import io.barnabas.broker.peer.Lifelines;
import io.barnabas.broker.time.Timer;
import io.barnabas.metadata.controller.BrokerProcesses;
import io.barnabas.metadata.image.BrokerImage;
import io.barnabas.metadata.image.MetadataChange;
import io.barnabas.storage.runtime.Clock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects when the process of an unfenced broker has ended. Every controller does this: if a broker ends together with
 * the active controller, the next active controller knows it at once. One thread at a time applies metadata changes;
 * any thread may call the other methods.
 */
public final class BrokerWatch implements BrokerProcesses, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerWatch.class);

    private final int nodeId;
    private final String listener;
    private final Lifelines lifelines;
    private final IntPredicate mayBeAlive;
    private final Timer timer;
    private final Clock clock;
    private final Runnable onEnd;
    private final Map<Integer, Watched> watched = new ConcurrentHashMap<>();
    private boolean hasWarned;

    /** The process that registered with this broker epoch. */
    private record Watched(long brokerEpoch, ProcessWatch process) {}

    /**
     * @param nodeId this node, whose own broker needs no watch
     * @param listener the listener through which brokers reach each other
     * @param mayBeAlive whether a node has a connection to this one, or could not open one now
     * @param onEnd called when a process has ended
     */
    public BrokerWatch(
            int nodeId,
            String listener,
            Lifelines lifelines,
            IntPredicate mayBeAlive,
            Timer timer,
            Clock clock,
            Runnable onEnd) {
        this.nodeId = nodeId;
        this.listener = listener;
        this.lifelines = lifelines;
        this.mayBeAlive = mayBeAlive;
        this.timer = timer;
        this.clock = clock;
        this.onEnd = onEnd;
    }

    /** Starts to watch brokers that are unfenced now, and stops watching the others. */
    public void apply(MetadataChange change) {
        for (int id : change.brokerIds()) {
            var broker = change.after().cluster().broker(id);
            var known = watched.get(id);
            boolean isWanted = id != nodeId && broker != null && !broker.fenced();
            if (known != null && (!isWanted || known.brokerEpoch != broker.epoch())) {
                watched.remove(id);
                known.process.close();
                known = null;
            }
            if (known == null && isWanted) {
                watch(broker);
            }
        }
    }

    /**
     * A node that is only a controller may have no inter-broker listener in its configuration. Any listener shows
     * whether the process is running, and one without security is the surest to let this node in.
     */
    private void watch(BrokerImage broker) {
        int id = broker.id();
        var endpoints = new ArrayList<>(broker.listeners().entrySet());
        endpoints.sort(Comparator.comparingInt(endpoint ->
                endpoint.getKey().equals(listener) ? -1 : endpoint.getValue().securityProtocol()));
        for (var named : endpoints) {
            var endpoint = named.getValue();
            var way = lifelines.toBrokers(named.getKey(), endpoint.securityProtocol());
            if (way.isPresent()) {
                var address = new HostPort(endpoint.host(), endpoint.port());
                var process = new ProcessWatch(
                        id, address, way.orElseThrow(), () -> mayBeAlive.test(id) || isCutOff(), timer, clock, onEnd);
                watched.put(id, new Watched(broker.epoch(), process));
                return;
            }
        }
        if (!hasWarned && !endpoints.isEmpty()) {
            hasWarned = true;
            LOG.warn(
                    "This controller notices the end of broker {} only by its missing heartbeats, because all listeners"
                            + " of the broker use TLS, and the controller listener does not",
                    id);
        }
    }

    /** If several brokers are watched and all are gone, the fault is more likely on this side, such as in a firewall. */
    private boolean isCutOff() {
        return watched.size() > 1
                && watched.entrySet().stream()
                        .noneMatch(other -> other.getValue().process.isConnected() || mayBeAlive.test(other.getKey()));
    }

    @Override
    public Observations of(BrokerImage broker) {
        var known = watched.get(broker.id());
        return known == null || known.brokerEpoch != broker.epoch()
                ? Observations.NOTHING
                : known.process.observations();
    }

    @Override
    public void close() {
        watched.values().forEach(known -> known.process.close());
    }
}
