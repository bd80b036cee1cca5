package io.barnabas.broker.partition;

import java.util.Set;
import java.util.stream.Collectors;

import io.barnabas.storage.dir.DiskState;
import io.barnabas.storage.dir.LogDirectory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Does for the replicas and the clients what the {@link DiskWatch} of a log directory calls for. Any thread. */
public final class HungDisks {
    private static final Logger LOG = LoggerFactory.getLogger(HungDisks.class);

    private final Partitions partitions;
    private final Runnable closeConnections;
    private volatile Runnable whenChanged = () -> {};
    /** The replicas that cannot tell their clients of the new leader. Guarded by this object. */
    private Set<Partition> deposed = Set.of();

    /** @param closeConnections closes all that clients and other brokers have opened to this one */
    public HungDisks(Partitions partitions, Runnable closeConnections) {
        this.partitions = partitions;
        this.closeConnections = closeConnections;
    }

    public void follow(LogDirectory directory, DiskWatch watch) {
        watch.start(state -> looked(directory, state));
    }

    /** The listener hears of each new {@link LogDirectory#diskState}, and must not block. */
    public void whenChanged(Runnable listener) {
        whenChanged = listener;
    }

    private void looked(LogDirectory directory, DiskState state) {
        if (directory.diskState() != state) {
            directory.diskState(state);
            partitions.reviewFollowers();
            whenChanged.run();
        }
        if (state.hasHung()) {
            releaseClients();
        }
    }

    /**
     * Requests that wait for a stuck worker cannot be answered, because a write may still use their buffers. A client that
     * loses its connection asks for the new leader or coordinator at once, and not only after its timeout.
     */
    private synchronized void releaseClients() {
        var before = deposed;
        deposed = partitions.all().stream()
                .filter(partition -> partition.leadership().local() && partition.isStuckInOldEpoch())
                .collect(Collectors.toSet());
        if (!before.containsAll(deposed)) {
            LOG.warn(
                    "This broker closes its connections, so that clients find the new leaders of {} partitions",
                    deposed.size());
            closeConnections.run();
        }
    }
}
