package io.barnabas.broker.controlplane.lifecycle;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

import io.barnabas.broker.controlplane.channel.ControllerChannel;
import io.barnabas.broker.time.Timer;
import io.barnabas.protocol.TopicIdPartition;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.FullLogDirsRequest;
import io.barnabas.protocol.message.FullLogDirsRequest.DamagedReplica;
import io.barnabas.storage.dir.DiskState;
import io.barnabas.storage.dir.LogDirectory;
import io.barnabas.storage.store.LogStore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells the controller which log directories of this broker have full or hung disks, and which replicas stay damaged, so
 * that other brokers lead their partitions. It does so when that changes, and again and again while it lasts, because a new controller does not
 * know it. There is one request at a time, so that the newest report arrives last. Any thread; the object guards its
 * state.
 */
public final class FullDisks {
    private static final Logger LOG = LoggerFactory.getLogger(FullDisks.class);

    private final int brokerId;
    private final LongSupplier brokerEpoch;
    private final LogStore logs;
    private final Supplier<List<TopicIdPartition>> damaged;
    private final ControllerChannel controller;
    private final Timer timer;
    private final long periodMs;
    private final Executor background;
    private boolean asking;
    /** Whether something has changed since the request under way was sent. */
    private boolean changed;

    private Timer.Deadline next;

    /**
     * @param periodMs how often a full disk is reported again
     * @param background sends the reports, because whoever notices a full disk must not wait. It must not wait for
     *     a disk either
     */
    public FullDisks(
            int brokerId,
            LongSupplier brokerEpoch,
            LogStore logs,
            Supplier<List<TopicIdPartition>> damaged,
            ControllerChannel controller,
            Timer timer,
            long periodMs,
            Executor background) {
        this.brokerId = brokerId;
        this.brokerEpoch = brokerEpoch;
        this.logs = logs;
        this.damaged = damaged;
        this.controller = controller;
        this.timer = timer;
        this.periodMs = periodMs;
        this.background = background;
    }

    /** Reports from now on. Precondition: the broker is registered. */
    public void watch() {
        logs.directories().forEach(directory -> directory.reserve().whenChanged(this::reportSoon));
        if (isAnyInTrouble()) {
            reportSoon();
        }
    }

    private boolean isAnyInTrouble() {
        return logs.directories().stream()
                .anyMatch(directory ->
                        directory.reserve().refusesClients() || directory.diskState() != DiskState.WORKING);
    }

    public void reportSoon() {
        try {
            background.execute(this::report);
        } catch (RejectedExecutionException e) {
            LOG.debug("The broker stops; full disks do not matter any more", e);
        }
    }

    private void report() {
        // Without this object's lock, because the repairs call it with theirs.
        report(damaged.get());
    }

    private synchronized void report(List<TopicIdPartition> damagedReplicas) {
        if (next != null) {
            next.cancel();
            next = null;
        }
        changed = asking;
        if (asking) {
            return;
        }
        asking = true;
        boolean again = isAnyInTrouble() || !damagedReplicas.isEmpty();
        var request = new FullLogDirsRequest()
                .brokerId(brokerId)
                .brokerEpoch(brokerEpoch.getAsLong())
                .almostFullLogDirs(ids(directory -> directory.reserve().refusesClients()
                        && !directory.reserve().refusesAll()))
                .fullLogDirs(ids(directory -> directory.reserve().refusesAll()))
                .hungLogDirs(ids(directory -> directory.diskState() == DiskState.HUNG))
                .slowLogDirs(ids(directory ->
                        directory.diskState() == DiskState.SLOW || directory.diskState() == DiskState.RECOVERING))
                .damagedReplicas(damagedReplicas.stream()
                        .map(id -> new DamagedReplica().topicId(id.topicId()).partitionIndex(id.partition()))
                        .toList());
        controller.ask(request).whenComplete((answer, failure) -> reported(again, failure));
    }

    private synchronized void reported(boolean again, Throwable failure) {
        asking = false;
        if (failure != null) {
            LOG.debug("The controller does not know yet which disks are full", failure);
        }
        if (changed) {
            reportSoon();
        } else if (again || failure != null) {
            next = timer.schedule(periodMs, this::reportSoon);
        }
    }

    private List<Uuid> ids(Predicate<LogDirectory> condition) {
        return logs.directories().stream()
                .filter(condition)
                .map(LogDirectory::id)
                .flatMap(Optional::stream)
                .toList();
    }
}
