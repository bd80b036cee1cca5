package io.barnabas.broker.controlplane.quorum;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntConsumer;
import java.util.function.IntPredicate;

import io.barnabas.broker.client.connection.HostPort;
import io.barnabas.broker.peer.Lifelines;
import io.barnabas.broker.time.Timer;
import io.barnabas.storage.runtime.Clock;

/**
 * Watches the processes of the other controllers. When the active controller has ended, the running node with the
 * lowest id starts an election at once. The others vote for it, and start an election of their own only after their
 * election timeout. The connections also show the controllers that this node is running, so a node that is only a broker
 * has them too. Any thread.
 */
public final class ControllerWatch implements AutoCloseable {
    private final int nodeId;
    private final Timer timer;
    private final IntConsumer successor;
    private final Lifelines lifelines;
    private final IntPredicate mayBeAlive;
    private final Clock clock;
    private final Map<Integer, Other> others = new ConcurrentHashMap<>();

    private boolean isClosed;

    private record Other(HostPort address, ProcessWatch process) {}

    /**
     * @param mayBeAlive whether a node has a connection to this one, or could not open one now
     * @param successor called with the id of a controller that has ended, if this node should start an election
     */
    public ControllerWatch(
            int nodeId, Lifelines lifelines, IntPredicate mayBeAlive, Timer timer, Clock clock, IntConsumer successor) {
        this.nodeId = nodeId;
        this.lifelines = lifelines;
        this.mayBeAlive = mayBeAlive;
        this.timer = timer;
        this.clock = clock;
        this.successor = successor;
    }

    /**
     * Watches these controllers from now on, and no others.
     *
     * @param voters the addresses of all controllers by node id
     */
    public synchronized void follow(Map<Integer, HostPort> voters) {
        others.forEach((id, other) -> {
            if (!other.address.equals(voters.get(id))) {
                others.remove(id);
                other.process.close();
            }
        });
        voters.forEach((id, address) -> {
            if (id != nodeId && !isClosed) {
                others.computeIfAbsent(
                        id,
                        added -> new Other(
                                address,
                                new ProcessWatch(
                                        id,
                                        address,
                                        lifelines::connect,
                                        () -> mayBeAlive.test(id),
                                        timer,
                                        clock,
                                        this::ended)));
            }
        });
    }

    /** If several controllers end at about the same time, any of them may have been the active one. */
    private void ended() {
        boolean isFirst = others.entrySet().stream()
                .allMatch(other ->
                        other.getKey() > nodeId || other.getValue().process.hasEnded());
        if (isFirst) {
            others.forEach((id, other) -> {
                if (other.process.hasEnded()) {
                    successor.accept(id);
                }
            });
        }
    }

    /** Whether this node has no connection to or from another controller, although it could have one. */
    public boolean isSilent(int id) {
        var other = others.get(id);
        return other != null && !other.process.isConnected() && !mayBeAlive.test(id);
    }

    /** Whether too many controllers have ended for another one to become active. */
    public boolean isMajorityGone() {
        long ended = others.values().stream()
                .filter(other -> other.process.hasEnded())
                .count();
        return 2 * ended > others.size();
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        others.values().forEach(other -> other.process.close());
    }
}
