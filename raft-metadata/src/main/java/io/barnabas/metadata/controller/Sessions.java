package io.barnabas.metadata.controller;

import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.barnabas.metadata.controller.BrokerProcesses.Observations;
import io.barnabas.metadata.image.BrokerImage;
import io.barnabas.metadata.image.DirectoryIds;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.metadata.image.PartitionImage;
import io.barnabas.metadata.image.TopicImage;
import io.barnabas.protocol.PartitionId;
import io.barnabas.protocol.Uuid;

/**
 * The active controller's sessions with the brokers. They are not in the metadata log: a new controller starts a new
 * session for every live broker. Only the controller's thread uses this class.
 */
final class Sessions {
    private static final class Session {
        final long brokerEpoch;
        /** Start of the session timeout, normally the last heartbeat; NEVER if there is no session. */
        long lastHeardMs = Observations.NEVER;
        /** How many of its heartbeats wait for a commit. */
        int unanswered;
        /** When the last of these was answered, or later if the controller has paused since. */
        long answeredMs = Observations.NEVER;
        /** The metadata index that the broker reported in its last heartbeat. */
        long metadataIndex = -1;
        /**
         * The metadata index that all other brokers must reach before this broker may shut down; -1 if it is not
         * shutting down.
         */
        long shutdownIndex = -1;
        /** The log directories whose disks are full or almost full. */
        Set<Uuid> fullDirectories = Set.of();
        /** The log directories whose disks hang. */
        Set<Uuid> hungDirectories = Set.of();
        /** Those, and the ones whose disks may hang soon, or again. */
        Set<Uuid> slowDirectories = Set.of();
        /** The replicas that lack records, and could not repair themselves. */
        Set<PartitionId> damaged = Set.of();

        final Map<PartitionId, ReplicaLogEnd> logEnds = new HashMap<>();

        Session(long brokerEpoch) {
            this.brokerEpoch = brokerEpoch;
        }
    }

    private final int nodeId;
    private final long timeoutMs;
    private final Map<Integer, Session> sessions = new HashMap<>();
    private BrokerProcesses processes = BrokerProcesses.UNOBSERVED;

    /**
     * @param nodeId the id of the controller's own node
     * @param timeoutMs {@code broker.session.timeout.ms}
     */
    Sessions(int nodeId, long timeoutMs) {
        this.nodeId = nodeId;
        this.timeoutMs = timeoutMs;
    }

    void watch(BrokerProcesses newProcesses) {
        processes = newProcesses;
    }

    long timeoutMs() {
        return timeoutMs;
    }

    /** Starts new sessions when the controller becomes active. */
    void begin(MetadataImage image, long nowMs) {
        sessions.clear();
        for (var broker : image.cluster().brokers()) {
            if (!broker.fenced()) {
                of(broker).lastHeardMs = nowMs;
            }
        }
    }

    void heard(BrokerImage broker, long metadataIndex, long nowMs) {
        var session = of(broker);
        session.lastHeardMs = nowMs;
        session.metadataIndex = metadataIndex;
    }

    /**
     * Suspends the timeout until the result is notified. A broker sends no heartbeat while it waits for the response to
     * its last one, and the changes of very many partitions can take longer to commit than a session lasts.
     */
    UncommittedDecisions.Waiter awaitsResponse(BrokerImage broker, LongSupplier clockMs) {
        var session = of(broker);
        session.unanswered++;
        return new UncommittedDecisions.Waiter() {
            @Override
            public void committed() {
                session.unanswered--;
                session.answeredMs = clockMs.getAsLong();
            }

            @Override
            public void lost(String reason) {
                session.unanswered--;
            }
        };
    }

    /** Extends all broker sessions by the time for which the controller was paused and could not receive heartbeats. */
    void excuse(long pausedMs, long nowMs) {
        for (var session : sessions.values()) {
            session.answeredMs = Math.min(nowMs, Math.max(session.lastHeardMs, session.answeredMs) + pausedMs);
        }
    }

    /** Ends the session of a broker whose process has ended or is about to end. */
    void end(BrokerImage broker) {
        of(broker).lastHeardMs = Observations.NEVER;
    }

    boolean isAlive(BrokerImage broker, long nowMs) {
        var session = sessions.get(broker.id());
        return session != null
                && session.brokerEpoch == broker.epoch()
                && session.lastHeardMs != Observations.NEVER
                && (session.unanswered > 0 || nowMs - Math.max(session.lastHeardMs, session.answeredMs) < timeoutMs)
                && !hasEnded(broker);
    }

    /** Whether the broker's process was observed to end and has sent no heartbeat since. */
    boolean hasEnded(BrokerImage broker) {
        return heartbeatMs(broker) < processes.of(broker).endedMs();
    }

    /** Time of the last heartbeat since the controller became active; NEVER if there was none. */
    private long heartbeatMs(BrokerImage broker) {
        var session = of(broker);
        return session.metadataIndex < 0 ? Observations.NEVER : session.lastHeardMs;
    }

    /**
     * Whether a new process of this broker must wait until the old session expires. It need not wait if the old process
     * has surely ended. This is the case if the controller has neither a connection to it nor a heartbeat since, and
     * the new process uses the same log directories, which only one process can lock. On the controller's own node the
     * directories do not matter.
     *
     * @param directories the log directories of the new process
     */
    boolean bars(BrokerImage broker, List<Uuid> directories, long nowMs) {
        boolean replaces = broker.id() == nodeId || !Collections.disjoint(broker.directories(), directories);
        boolean isSilent = heartbeatMs(broker) <= processes.of(broker).lostMs();
        return isAlive(broker, nowMs) && !(replaces && isSilent);
    }

    void shuttingDown(BrokerImage broker, long index) {
        var session = of(broker);
        if (session.shutdownIndex < 0) {
            session.shutdownIndex = index;
        }
    }

    /** Whether a heartbeat of this broker has shown that it has the metadata up to this index. */
    boolean hasReported(BrokerImage broker, long index) {
        return of(broker).metadataIndex >= index;
    }

    /** Whether every other live broker has applied the changes that moved leaderships away from this one. */
    boolean mayShutDown(BrokerImage leaving, MetadataImage image) {
        long needed = of(leaving).shutdownIndex;
        for (var broker : image.cluster().brokers()) {
            if (broker.isActive() && broker.id() != leaving.id() && of(broker).metadataIndex < needed) {
                return false;
            }
        }
        return true;
    }

    /** Remembers the log directories of a broker whose disks are full, instead of those that it reported before. */
    void full(BrokerImage broker, List<Uuid> almostFull, List<Uuid> full) {
        of(broker).fullDirectories =
                Stream.concat(almostFull.stream(), full.stream()).collect(Collectors.toUnmodifiableSet());
    }

    /** Like {@link #full}, for disks that make writes wait. */
    void waiting(BrokerImage broker, List<Uuid> slow, List<Uuid> hung) {
        of(broker).slowDirectories = withUnassigned(
                broker, Stream.concat(slow.stream(), hung.stream()).toList());
        of(broker).hungDirectories = withUnassigned(broker, hung);
    }

    /** A new replica has no directory yet, but will be in one of its broker. */
    private static Set<Uuid> withUnassigned(BrokerImage broker, List<Uuid> directories) {
        boolean areAll = !directories.isEmpty() && directories.containsAll(broker.directories());
        return Stream.concat(
                        directories.stream(), Stream.of(DirectoryIds.UNASSIGNED).filter(id -> areAll))
                .collect(Collectors.toUnmodifiableSet());
    }

    boolean hangs(BrokerImage broker, Uuid directory) {
        return of(broker).hungDirectories.contains(directory);
    }

    /** Whether a replica in this log directory can take the records of clients, as far as its disk matters. */
    boolean takesRecords(BrokerImage broker, Uuid directory) {
        return !of(broker).fullDirectories.contains(directory) && !hangs(broker, directory);
    }

    boolean isSlow(BrokerImage broker, Uuid directory) {
        return of(broker).slowDirectories.contains(directory);
    }

    /** Remembers the damaged replicas of a broker, instead of those that it reported before. */
    void damaged(BrokerImage broker, Set<PartitionId> partitions) {
        of(broker).damaged = partitions;
    }

    Set<PartitionId> damaged(BrokerImage broker) {
        return of(broker).damaged;
    }

    /** Whether the preferred replica has a working disk with space, and all its records. Otherwise it would lose the leadership again at once. */
    boolean preferredCanStay(MetadataImage image, TopicImage topic, PartitionImage partition) {
        int preferred = partition.replicas().get(0);
        var broker = image.cluster().broker(preferred);
        return broker == null
                || (takesRecords(broker, partition.directoryOf(preferred))
                        && !damaged(broker).contains(new PartitionId(topic.id(), partition.partition())));
    }

    /** What this process of a broker has reported about its replicas without a leader. The caller adds to it. */
    Map<PartitionId, ReplicaLogEnd> logEnds(BrokerImage broker) {
        return of(broker).logEnds;
    }

    void forgetOutdatedLogEnds(MetadataImage image) {
        for (var session : sessions.values()) {
            session.logEnds.entrySet().removeIf(end -> !end.getValue().isCurrent(image, end.getKey()));
        }
    }

    private Session of(BrokerImage broker) {
        var session = sessions.get(broker.id());
        if (session == null || session.brokerEpoch != broker.epoch()) {
            session = new Session(broker.epoch());
            sessions.put(broker.id(), session);
        }
        return session;
    }
}
