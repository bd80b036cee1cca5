package io.barnabas.broker.simulation.machines;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.protocol.Uuid;
import io.barnabas.storage.checkpoint.MetaProperties;
import io.barnabas.storage.file.SimulatedDisk;

/** A machine with a disk. It runs one node, which may be restarted many times. */
public final class SimulatedMachine {
    private static final long MAX_DOWN_MS = 3_000;
    private static final long HUNG_LOOK_MS = 500;
    private static final long MAX_LEAVE_MS = 5_000;
    /** A node must serve clients within this time after its start, if there are no other faults. */
    private static final long MAX_START_MS = 30_000;

    private final SimulatedNetwork network;
    private final EventQueue events;
    private final SimulatedQuorum quorum;
    private BrokerConfig config;
    /** Needed after every event; the config would parse it each time. */
    private final int nodeId;

    private final Map<Path, Uuid> directoryIds = new LinkedHashMap<>();
    private boolean isScrapped;
    private int boot;
    private SimulatedDisk disk = new SimulatedDisk();
    private SimulatedNode node;
    private SimulatedNode lastStopped;
    private Runnable afterHalt;
    private boolean hasStoppedCleanly;
    /** Null until {@link #keepBackups} is called. */
    private Backup backup;

    private record Backup(SimulatedDisk disk, Map<Path, Uuid> directoryIds) {}

    public SimulatedMachine(SimulatedNetwork network, SimulatedQuorum quorum, BrokerConfig config) {
        this.network = network;
        this.events = network.events();
        this.quorum = quorum;
        this.config = config;
        this.nodeId = config.nodeId();
        config.logDirs().forEach(logDir -> format(logDir, new Uuid(7L + directoryIds.size(), nodeId)));
    }

    private void format(Path logDir, Uuid id) {
        directoryIds.put(logDir, id);
        try {
            disk.mountEmpty(logDir);
            MetaProperties.of(network.clusterId(), nodeId, id).write(disk, logDir);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Gives the empty log directories new ids. */
    public void formatAgain() {
        logDirs()
                .forEach(logDir -> format(
                        logDir,
                        new Uuid(events.random().nextLong(), events.random().nextLong())));
    }

    /** Gives the empty log directories the ids that a copy of another machine's disk would have. */
    public void formatLike(SimulatedMachine other) {
        other.directoryIds.forEach(this::format);
    }

    public List<Path> logDirs() {
        return config.logDirs();
    }

    Path anyLogDir() {
        var all = logDirs();
        return all.get(all.size() == 1 ? 0 : events.random().nextInt(all.size()));
    }

    /** For damage. It is another object after each crash. */
    public SimulatedDisk disk() {
        return disk;
    }

    /** A copy of the disk as it is now. */
    public SimulatedDisk copyOfDisk() {
        return disk.snapshot();
    }

    /** Puts copied files back while the node is down, without a reboot or a new mount. */
    public void restoreFiles(SimulatedDisk copy) {
        disk = copy;
    }

    /** What its next process would find. */
    public Optional<String> pageCacheId() {
        return SimulatedProcess.pageCacheIdOf(boot);
    }

    /** Whether the machine will never run again. */
    public boolean isScrapped() {
        return isScrapped;
    }

    public int nodeId() {
        return nodeId;
    }

    /** The node that runs here now, or ran here last. */
    public SimulatedNode node() {
        return node;
    }

    public boolean isUp() {
        return node.process().isAlive();
    }

    /** Sets what the disk reports about its space. The next process does not inherit this. */
    public void diskSpace(long usableBytes, long totalBytes) {
        disk.usableBytes(usableBytes);
        disk.totalBytes(totalBytes);
    }

    /** From now on, some starts of the node first copy its disk. Precondition: the node is not running. */
    public void keepBackups() {
        backup = new Backup(disk.crash(events.random()), Map.copyOf(directoryIds));
        disk = disk.killProcess();
    }

    public void start() {
        if (backup != null && events.chance(0.5)) {
            keepBackups();
        }
        events.log(this + ": starts");
        disk.beforeEachOperation((operation, path) -> network.watcher().diskOperation(this, operation, path));
        disk.dateFilesBy(events::nowMs);
        node = new SimulatedNode(network, quorum, disk, List.copyOf(directoryIds.values()), boot, config);
        var started = node;
        if (quorum.isAlone()) {
            events.afterMs(MAX_START_MS, () -> {
                if (started.process().isAlive() && !started.isServing()) {
                    throw new AssertionError(this + " does not come back");
                }
            });
        }
    }

    /** For the next start of the node. */
    void configure(BrokerConfig next) {
        config = next;
    }

    /** Starts the node again after a random time. */
    void startSoon() {
        events.afterMs(events.between(0, MAX_DOWN_MS), this::start);
    }

    /**
     * Stops the node in the middle of a task, before its next operation on the disk or within a write.
     *
     * @param crash must crash this machine. It runs as soon as the task has unwound
     */
    public void halt(Runnable crash) {
        node.process().halt();
        disk = disk.killProcess(events.random());
        afterHalt = crash;
    }

    /** Called after each event. */
    void finishHalt() {
        var crash = afterHalt;
        afterHalt = null;
        if (crash != null) {
            crash.run();
        }
    }

    /** Ends the node at once. If it is not running, only the disk suffers. */
    public void crash(Crash crash) {
        events.log(this + ": " + crash);
        boolean wasUp = isUp();
        hasStoppedCleanly = false;
        node.process().die();
        disk = crash.losesRecords() ? disk.crash(events.random()) : disk.killProcess();
        if (wasUp) {
            network.died(node.process(), crash.losesRecords());
        }
        boot += crash.losesRecords() ? 1 : 0;
        isScrapped |= crash == Crash.FOR_GOOD;
        if (crash == Crash.NEW_DISK || crash == Crash.FOR_GOOD) {
            formatAgain();
        } else if (crash == Crash.NEW_DIRECTORY) {
            format(anyLogDir(), node.process().newId());
        } else if (crash == Crash.OLD_DISK) {
            disk = backup.disk.crash(events.random());
            directoryIds.putAll(backup.directoryIds);
        }
    }

    /** Stops the process cleanly, like an operator with {@code kill}, and starts it again. */
    public void restart() {
        stop(this::startSoon);
    }

    /** The process ends as an operator's {@code kill} has it end. */
    public void stop(Runnable whenStopped) {
        events.log(this + ": stops");
        var stopping = node;
        lastStopped = node;
        Runnable end = () -> close(stopping, whenStopped);
        node.process().run(() -> {
            stopping.leave().thenRun(() -> stopping.process().soon(end));
            stopping.process().timer().schedule(MAX_LEAVE_MS, end);
        });
    }

    private void close(SimulatedNode stopping, Runnable whenStopped) {
        var process = stopping.process();
        if (process.isAlive() && process.hasHungDisk()) {
            // A shutdown flushes the logs, so it waits for the disk.
            process.timer().schedule(HUNG_LOOK_MS, () -> close(stopping, whenStopped));
        } else if (process.isAlive()) {
            try {
                stopping.close();
                hasStoppedCleanly = !stopping.hasFailingDisk();
            } finally {
                // The machine may halt on the way.
                process.die();
                disk = disk.killProcess();
                network.died(process, false);
                events.log(this + ": has stopped");
                whenStopped.run();
            }
        }
    }

    /** Whether the last node that has ended here was stopped, and nothing has befallen its disks. */
    public boolean hasStoppedCleanly() {
        return hasStoppedCleanly;
    }

    /** Whether the node has been told to stop. It may still serve for a while. */
    public boolean isStopping() {
        return lastStopped == node;
    }

    /** Pauses the process for some time. */
    public void pause(long maxMs) {
        var process = node.process();
        long pauseMs = events.between(0, maxMs);
        events.log(this + ": pauses for " + pauseMs + " ms");
        process.pause();
        events.afterMs(pauseMs, () -> {
            events.log(this + ": goes on");
            process.resume();
        });
    }

    @Override
    public String toString() {
        return network.nameOf(nodeId);
    }
}
