package io.barnabas.broker.controlplane.lifecycle;

import java.util.OptionalLong;

import io.barnabas.metadata.image.BrokerImage;
import io.barnabas.storage.store.LogStore;

/**
 * Knows how far an election can trust this broker's logs, although it was not shut down cleanly (decision 19 of
 * raft-metadata). It compares the last run of each log directory with the metadata.
 */
public final class IntactLogs {
    private final LogStore logs;
    private final boolean areCurrent;
    private final boolean areIntact;
    private final long previousBrokerEpoch;

    /**
     * Judges what the start has found.
     *
     * @param previous the registration of the broker's last process; null if there is none
     * @param isMetadataRestored whether the metadata is from a backup, and so does not know who led last
     */
    public IntactLogs(LogStore logs, BrokerImage previous, boolean isMetadataRestored) {
        this.logs = logs;
        var used = logs.directories().stream()
                .filter(directory -> previous != null
                        && directory.isOnline()
                        && directory
                                .id()
                                .filter(previous.directories()::contains)
                                .isPresent())
                .toList();
        this.areCurrent = !isMetadataRestored
                && !used.isEmpty()
                && used.stream().allMatch(directory -> directory
                        .markers()
                        .lastRun()
                        .registeredEpoch()
                        .equals(OptionalLong.of(previous.epoch())));
        this.areIntact = areCurrent
                && !logs.hasLostRecords()
                && used.equals(logs.directories())
                && used.stream()
                        .allMatch(directory -> directory.markers().lastRun().keptPageCache());
        this.previousBrokerEpoch = areIntact ? previous.epoch() : logs.lastBrokerEpoch();
        if (!areIntact) {
            // The next process may find no sign of the loss any more.
            logs.directories().forEach(directory -> directory.markers().unmarkIntact());
        }
    }

    /**
     * The epoch of the last process if the logs have all that it wrote; otherwise −1. A broker that registers with it
     * stays an eligible leader, so intact logs count like a clean shutdown.
     */
    public long previousBrokerEpoch() {
        return previousBrokerEpoch;
    }

    /** Whether the directories are known not to be old copies, although the power may have failed. */
    boolean areCurrent() {
        return areCurrent;
    }

    /** Whether only the process has ended, so that the operating system has kept what was not flushed. */
    boolean areIntact() {
        return areIntact;
    }

    /** Lets the next start know that the directories are current. */
    void markCurrent(long brokerEpoch) {
        logs.directories().forEach(directory -> directory.markers().markCurrent(brokerEpoch));
    }

    /** Lets the next start know that they are intact, unless their page cache is lost. */
    void markIntact() {
        logs.directories().forEach(directory -> directory.markers().markIntact());
    }
}
