package io.barnabas.broker.admin;

import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;
import java.util.function.Supplier;

import io.barnabas.broker.controlplane.Cluster;
import io.barnabas.broker.controlplane.lifecycle.BrokerLifecycle;
import io.barnabas.broker.partition.Partitions;
import io.barnabas.broker.telemetry.CheckResult;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.storage.dir.DiskState;
import io.barnabas.storage.dir.LogDirectory;
import io.barnabas.storage.store.LogStore;

/**
 * Answers /healthz and /readyz. Checks the broker itself on every call. Runs on the threads of the admin endpoint, which
 * may block.
 *
 * <p>Kubernetes restarts a broker if /healthz fails, and sends no clients to it if /readyz fails. Neither helps if a
 * disk is full: a restart frees no space, and clients must still be able to read and delete records. Both checks
 * therefore pass, but their text says that the disk is full. The same holds for an object store that fails, because
 * producers and local reads go on.
 *
 * @param silentThreads takes a timeout in ms, and names the network threads that did not respond within it, or the
 *     request threads that hang; empty if all work
 * @param lostAtStart the log directories that were already offline when the broker began to serve clients
 * @param serving whether the broker serves clients
 * @param storeTrouble what fails in tiered storage
 * @param hungMetadataDisk says so if the metadata has a disk of its own, and that hangs
 * @param namesTopics false on a secured node, because anybody may read the checks
 */
public record Health(
        LongFunction<Optional<String>> silentThreads,
        LogStore logs,
        List<LogDirectory> lostAtStart,
        Partitions partitions,
        Cluster cluster,
        BrokerLifecycle lifecycle,
        BooleanSupplier serving,
        BooleanSupplier loadingSchemas,
        Supplier<Optional<String>> storeTrouble,
        Supplier<Optional<String>> hungMetadataDisk,
        boolean namesTopics) {
    public static final long PROBE_MS = 2_000;

    /**
     * Fails if a restart might fix the problem: requests are not served, or a log directory has failed since the start.
     * A directory that was already offline at the start does not count, because another restart would not help. A node
     * that cannot follow its metadata exits by itself.
     */
    public CheckResult healthz() {
        return logs.offline().stream()
                .filter(directory -> !lostAtStart.contains(directory))
                .findFirst()
                .map(directory -> "The log directory " + directory + " has failed and is offline; see the log.")
                .or(() -> silentThreads.apply(PROBE_MS))
                .map(CheckResult::fail)
                .orElseGet(() -> CheckResult.pass("ok" + notes()));
    }

    /**
     * Fails while clients should not connect to this broker. A log directory that has failed or hangs is not a
     * reason while the partitions in the other directories are still available.
     */
    public CheckResult readyz() {
        return notReady().map(CheckResult::fail).orElseGet(() -> CheckResult.pass("ready" + notes()));
    }

    private Optional<String> notReady() {
        if (!serving.getAsBoolean()) {
            return Optional.of("The broker is shutting down.");
        }
        var online = logs.directories().stream().filter(LogDirectory::isOnline).toList();
        if (!online.isEmpty() && online.stream().allMatch(Health::hangs)) {
            return Optional.of(notes().strip());
        }
        if (lifecycle.epoch() < 0) {
            return Optional.of("The broker is not registered with the controller.");
        }
        if (!lifecycle.isUnfenced()) {
            return Optional.of("The controller has fenced this broker, or does not answer its heartbeats.");
        }
        if (loadingSchemas.getAsBoolean()) {
            return Optional.of("The schema registry is loading _schemas.");
        }
        return logs.offline().isEmpty() ? notLoaded() : Optional.empty();
    }

    private static boolean hangs(LogDirectory directory) {
        return directory.diskState() == DiskState.HUNG;
    }

    /** Describes problems with disks and the store that do not make a check fail, each on its own line. */
    private String notes() {
        var notes = new StringBuilder();
        for (var directory : logs.directories()) {
            if (!directory.isOnline()) {
                notes.append("\nThe log directory ").append(directory).append(" is offline; see the log.");
            } else if (hangs(directory)) {
                notes.append("\nThe disk of log directory ").append(directory).append(" hangs.");
            } else if (directory.reserve().refusesAll()) {
                notes.append("\nThe disk of log directory ")
                        .append(directory)
                        .append(" is full. All records are refused, including the offset commits of consumer groups.");
            } else if (directory.reserve().refusesClients()) {
                notes.append("\nThe disk of log directory ")
                        .append(directory)
                        .append(" is almost full. Records of clients are refused.");
            }
        }
        hungMetadataDisk.get().ifPresent(sentence -> notes.append('\n').append(sentence));
        storeTrouble.get().ifPresent(trouble -> notes.append('\n').append(trouble));
        return notes.toString();
    }

    private Optional<String> notLoaded() {
        int missing = 0;
        TopicPartition first = null;
        for (var topic : cluster.image().topics().all()) {
            for (var partition : topic.partitions()) {
                if (partition.replicas().contains(cluster.brokerId())) {
                    var name = new TopicPartition(topic.name(), partition.partition());
                    if (partitions.find(name) == null) {
                        missing++;
                        first = first == null ? name : first;
                    }
                }
            }
        }
        return missing == 0
                ? Optional.empty()
                : Optional.of(missing + " partitions are not loaded" + (namesTopics ? ", such as " + first : "")
                        + "; see the log.");
    }
}
