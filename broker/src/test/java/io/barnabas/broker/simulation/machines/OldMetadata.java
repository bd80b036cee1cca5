package io.barnabas.broker.simulation.machines;

import java.util.List;

import io.barnabas.metadata.image.MetadataImage;

/**
 * Restarts all nodes with the metadata of an earlier time, or with none, and some time later with the right metadata
 * again. No broker may serve meanwhile; the audit at the end of the run shows that none has lost a record.
 */
final class OldMetadata {
    private static final long MAX_MS = 10_000;

    private final EventQueue events;
    private final SimulatedQuorum quorum;
    private final List<SimulatedMachine> machines;
    private final Runnable restartAll;
    /** The newest metadata of the right history; null while the controllers have it. */
    private MetadataImage right;

    /** @param restartAll kills the nodes that run, and starts them again soon */
    OldMetadata(EventQueue events, SimulatedQuorum quorum, List<SimulatedMachine> machines, Runnable restartAll) {
        this.events = events;
        this.quorum = quorum;
        this.machines = machines;
        this.restartAll = restartAll;
    }

    MetadataImage right() {
        return right;
    }

    /** Precondition: all nodes serve clients. */
    void restore(MetadataImage newest) {
        // A broker that has not got further than the backup may follow it by right.
        long followed = machines.stream()
                .mapToLong(machine -> machine.node().storedIndex())
                .min()
                .orElseThrow();
        if (followed == 0) {
            return;
        }
        restartAll.run();
        right = newest;
        int length = events.chance(0.3) ? 0 : (int) events.between(0, followed - 1);
        events.log("quorum: the controllers have a backup with " + length + " batches");
        var newestVolumes = quorum.restore(length);
        events.afterMs(events.between(0, MAX_MS), () -> {
            events.log("quorum: the controllers have their newest volumes again");
            restartAll.run();
            machines.forEach(machine -> machine.node().forgetMetadata(right));
            newestVolumes.run();
            right = null;
        });
    }

    void check() {
        if (right != null
                && machines.stream().anyMatch(machine -> machine.node().isServing())) {
            throw new AssertionError("A broker serves clients with metadata that has another history than its logs");
        }
    }
}
