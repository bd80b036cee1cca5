package io.barnabas.broker.replication;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalDouble;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

import io.barnabas.broker.partition.Partition;
import io.barnabas.broker.peer.Lane;
import io.barnabas.broker.peer.Peers;
import io.barnabas.broker.telemetry.Rate;
import io.barnabas.broker.time.Timer;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.PartitionId;
import io.barnabas.protocol.TopicIdPartition;
import io.barnabas.protocol.message.FetchRequest;
import io.barnabas.protocol.message.FetchRequest.ReplicaState;
import io.barnabas.protocol.message.FetchResponse;
import io.barnabas.protocol.pacing.ExponentialBackoff;
import io.barnabas.storage.runtime.Clock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Copies partitions that one other broker leads, over one connection. There is one Fetch request at a time. The next
 * one is sent when the records of the last response are written here, so that its offsets tell the leader what this
 * broker has. Its response contains all records that the leader received meanwhile. A request names only partitions
 * that have changed here ({@link CopiedPartitions}). If a write stalls, the other partitions continue without it. See
 * decisions/0022. {@link FetchOffsets} decides where to continue when the leader does not have the fetch offset.
 *
 * <p>It has no thread of its own: the connection's thread passes the response to the workers of the partitions, and the
 * last worker to finish sends the next request. Any thread may call it; the object guards its state.
 */
final class ReplicaFetcher {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaFetcher.class);
    private static final int NO_SESSION = -1;
    /** The first pause after an error. Each further one is twice as long, up to replica.fetch.backoff.ms. */
    private static final int FIRST_PAUSE_MS = 20;

    private final int leaderId;
    /** See {@link ParallelFetchers}. */
    private final int number;

    private final Peers peers;
    private final ReplicaFetchSettings settings;
    private final ReplicationThrottle throttle;
    private final Timer timer;
    private final HeldResponses held;
    private final WriteStallTimeout patience;
    private final FetchOffsets offsets;
    private final CopyWriter writer;
    private final CopiedPartitions partitions;

    private final FollowerSession session = new FollowerSession();
    /** The epoch of this broker in the current session. */
    private long brokerEpoch;

    /** The request for whose response or writes the next one waits; null if there is none. */
    private FetchRound underWay;
    /** Whether the current request lacks partitions that should be copied now. */
    private boolean incomplete;

    private boolean endingWait;
    private int failures;
    private long responses;
    private long fetchedBytes;
    private final Rate responseRate;
    /** The timer that sends the next request after a failure; null if there was no failure. */
    private Timer.Deadline retry;
    /**
     * Whether a timer will send the next request, because all partitions are throttled or this broker is not registered
     * yet.
     */
    private boolean sleeping;

    private boolean closed;

    ReplicaFetcher(
            int leaderId,
            int number,
            Peers peers,
            ReplicaFetchSettings settings,
            ReplicationThrottle throttle,
            HeldResponses held,
            Timer timer,
            Clock clock) {
        this.leaderId = leaderId;
        this.responseRate = new Rate(clock.nanoTime());
        this.number = number;
        this.peers = peers;
        this.settings = settings;
        this.throttle = throttle;
        this.timer = timer;
        this.held = held;
        this.patience = new WriteStallTimeout(clock);
        this.offsets = new FetchOffsets(leaderId, peers, settings, timer, this::leaveOut, this::pause, this::resume);
        this.writer = new CopyWriter(
                leaderId,
                throttle,
                clock,
                this::pause,
                offsets::resetFetchOffset,
                offsets::checkBeginning,
                offsets::startAtTieredEnd,
                offsets::complain);
        this.partitions = new CopiedPartitions(settings, throttle, this::awaitReady);
    }

    /**
     * Starts to copy a partition, unless that has already begun. Then its in-sync replicas may have changed, which matters
     * for throttles, or the start of its log. Precondition: all its records are written.
     */
    void add(Partition partition, int leaderEpoch) {
        boolean isNew;
        synchronized (this) {
            isNew = !isCopying(partition, leaderEpoch);
            if (!isNew) {
                partitions.markChanged(partition.id());
            }
        }
        if (isNew) {
            start(new FollowedPartition(partition, leaderEpoch));
        }
        sendSoon();
    }

    synchronized boolean isCopying(Partition partition, int leaderEpoch) {
        return partitions.isCopying(partition, leaderEpoch);
    }

    private void start(FollowedPartition copy) {
        // Once the copy is shared, another thread may pause it for a reason that needs no new fetch offset.
        boolean needsOffset = offsets.mayLackBeginning(copy.partition);
        copy.paused = needsOffset;
        synchronized (this) {
            partitions.add(copy);
            if (retry != null) {
                // The controller has just elected this leader, so it is probably alive again.
                retry.cancel();
                retry = null;
            }
        }
        if (needsOffset) {
            offsets.resetFetchOffset(copy);
        }
    }

    synchronized void remove(TopicIdPartition partition) {
        partitions.remove(partition);
    }

    /** See {@link ReplicaFetchers#maxLag}. */
    synchronized long maxLag() {
        return partitions.maxLag();
    }

    synchronized List<FollowedPartition> copies() {
        return partitions.all();
    }

    synchronized long failingPartitions() {
        return partitions.failing();
    }

    synchronized long responses() {
        return responses;
    }

    synchronized long fetchedBytes() {
        return fetchedBytes;
    }

    /** Successful fetches per second; empty if it has nothing to copy. */
    synchronized OptionalDouble fetchRate(long nowNanos) {
        double rate = responseRate.of(responses, nowNanos);
        return partitions.size() == 0 ? OptionalDouble.empty() : OptionalDouble.of(rate);
    }

    /** Sends no more requests. */
    synchronized void close() {
        closed = true;
        partitions.close();
    }

    /** Sends a request soon, because the current one lacks a partition. */
    private void sendSoon() {
        synchronized (this) {
            incomplete = true;
        }
        sendNext();
        endLeaderWait();
    }

    /**
     * Makes the leader respond to the current request at once, instead of waiting for new records. The leader does so
     * when this broker sends another request, so this method sends one without partitions. It may overtake the current
     * request, and is then repeated.
     */
    private void endLeaderWait() {
        synchronized (this) {
            if (endingWait || underWay == null || !incomplete || closed) {
                return;
            }
            endingWait = true;
        }
        var request = request().sessionEpoch(NO_SESSION);
        peers.<FetchResponse>send(leaderId, Lane.CONTROL, request, settings.answerMs())
                .whenComplete((response, failure) -> timer.schedule(FIRST_PAUSE_MS, () -> {
                    synchronized (this) {
                        endingWait = false;
                    }
                    endLeaderWait();
                }));
    }

    private void sendNext() {
        FetchRequest request;
        FetchRound round;
        synchronized (this) {
            if (underWay != null || retry != null || closed) {
                return;
            }
            if (settings.brokerEpoch().getAsLong() < 0) {
                awaitRegistration();
                return;
            }
            incomplete = false;
            if (brokerEpoch != settings.brokerEpoch().getAsLong()) {
                // The leader must learn the new epoch for all partitions, also for those that have not changed.
                brokerEpoch = settings.brokerEpoch().getAsLong();
                session.end();
            }
            request = request();
            partitions.fill(request, session);
            if (partitions.isNoneAsked()) {
                session.end();
                sleepIfThrottled();
                return;
            }
            if (partitions.isAnyThrottled()) {
                // The throttled partitions must not wait for new records of the others.
                request.maxWaitMs(throttlePauseMs(settings.maxWaitMs()));
            } else if (!session.isNew() && partitions.areAllSettled()) {
                // Without a session, the leader would not end the wait when it deletes records.
                request.maxWaitMs(settings.quietWaitMs());
            }
            round = new FetchRound();
            underWay = round;
        }
        long timeoutMs = (long) request.maxWaitMs() + settings.answerMs();
        peers.fetch(leaderId, number, request, timeoutMs, response -> received(response, round))
                .whenComplete((written, failure) -> {
                    if (failure != null) {
                        refused(failure.getMessage(), false);
                    }
                    finished(round);
                });
    }

    /**
     * Before this broker is registered, another one may be running with the same node.id. The leader would think that
     * the other one has the records that this one copies.
     */
    private void awaitRegistration() {
        if (!sleeping) {
            sleeping = true;
            timer.schedule(FIRST_PAUSE_MS, this::wakeUp);
        }
    }

    private void sleepIfThrottled() {
        if (partitions.isAnyThrottled() && !sleeping) {
            sleeping = true;
            timer.schedule(throttlePauseMs(settings.backoffMs()), this::wakeUp);
        }
    }

    /** The pause of the throttled partitions. It may have ended since they were looked at. */
    private int throttlePauseMs(int atMostMs) {
        return (int) Math.max(1, Math.min(atMostMs, throttle.pauseMs()));
    }

    private void wakeUp() {
        synchronized (this) {
            sleeping = false;
        }
        sendNext();
    }

    private FetchRequest request() {
        return new FetchRequest()
                .replicaState(new ReplicaState()
                        .replicaId(settings.brokerId())
                        .replicaEpoch(settings.brokerEpoch().getAsLong()))
                .topics(new ArrayList<>(1))
                .rackId(ParallelFetchers.nameOf(number))
                .maxWaitMs(settings.maxWaitMs())
                .minBytes(settings.minBytes())
                .maxBytes(settings.maxBytes());
    }

    /** The stage completes when nothing refers to the records of the response any more. */
    private CompletionStage<Void> received(FetchResponse response, FetchRound round) {
        var error = ErrorCode.of(response.errorCode());
        if (error != ErrorCode.NONE) {
            refused(error.toString(), isSessionError(error));
            return CompletableFuture.completedFuture(null);
        }
        synchronized (this) {
            session.answered(response);
            responses++;
            if (failures > 0) {
                LOG.info("Replication from broker {} continues", leaderId);
            }
            failures = 0;
            for (var topic : response.responses()) {
                for (var data : topic.partitions()) {
                    // What was asked for: another copy may have taken its place meanwhile, in a new leader epoch.
                    var copy = partitions.askedAt(new PartitionId(topic.topicId(), data.partitionIndex()));
                    if (copy != null && copy.lastResponse != responses) {
                        copy.lastResponse = responses;
                        int sizeBytes =
                                data.records() == null ? 0 : data.records().sizeBytes();
                        round.add(copy, data, sizeBytes);
                        count(copy.partition, sizeBytes);
                    }
                }
            }
            if (round.parts.isEmpty()) {
                return CompletableFuture.completedFuture(null);
            }
            checkWritesAfter(patience.waitMs(), round);
        }
        for (var part : round.parts) {
            part.copy.partition.worker().execute(() -> writer.take(part.copy, part.data, () -> taken(part, round)));
        }
        return round.written;
    }

    private void count(Partition partition, int sizeBytes) {
        fetchedBytes += sizeBytes;
        if (partition.leadership().pending().adds(settings.brokerId())) {
            partition.telemetry().reassignedIn(sizeBytes);
        }
    }

    private void checkWritesAfter(int delayMs, FetchRound round) {
        round.checkAtMs += delayMs;
        round.check = timer.schedule(delayMs, () -> leaveBehind(round));
    }

    /** Called on the worker of a partition, when that no longer needs its part of the response. */
    private void taken(FetchRound.ResponsePart part, FetchRound round) {
        var copy = part.copy;
        boolean wasStalled;
        boolean isLast;
        synchronized (this) {
            if (!round.finish(part)) {
                return;
            }
            partitions.markChanged(copy.partition.id());
            wasStalled = copy.stalled;
            copy.stalled = false;
            isLast = round.unwritten == 0;
            if (isLast) {
                round.check.cancel();
            }
        }
        if (isLast) {
            if (wasStalled) {
                held.release(round.sizeBytes);
            }
            round.written.complete(null);
        }
        if (wasStalled) {
            sendSoon();
        }
    }

    /**
     * Sends the next request without the partitions whose writes have stalled. Each of them is asked for again when its
     * write has ended, so its records stay in order, and it never waits with more than one response.
     */
    private void leaveBehind(FetchRound round) {
        synchronized (this) {
            if (round.unwritten == 0 || closed) {
                return;
            }
            patience.unwrittenAfter(round.checkAtMs);
            // Also once it is left behind, to learn how long the stall lasts.
            checkWritesAfter(WriteStallTimeout.STALL_MS, round);
            var unwritten = round.unwrittenCopies();
            boolean othersWait = underWay == round && !partitions.areAllAmong(unwritten);
            if (!othersWait || !held.tryHold(round.sizeBytes)) {
                return;
            }
            for (var copy : unwritten) {
                copy.stalled = true;
                partitions.markChanged(copy.partition.id());
            }
            underWay = null;
        }
        sendNext();
    }

    /** @param sessionEnded whether only a new fetch session is needed */
    private void refused(String why, boolean sessionEnded) {
        synchronized (this) {
            session.end();
            if (!sessionEnded && !closed) {
                if (failures == 0) {
                    LOG.warn("Replication from broker {} has stopped: {}. This broker keeps trying", leaderId, why);
                }
                retry = timer.schedule(pauseMs(failures++), this::retry);
            }
        }
    }

    private int pauseMs(int earlierErrors) {
        return (int) new ExponentialBackoff(FIRST_PAUSE_MS, settings.backoffMs()).pauseMs(earlierErrors);
    }

    private void retry() {
        synchronized (this) {
            retry = null;
        }
        sendNext();
    }

    private static boolean isSessionError(ErrorCode error) {
        return error == ErrorCode.FETCH_SESSION_ID_NOT_FOUND
                || error == ErrorCode.INVALID_FETCH_SESSION_EPOCH
                || error == ErrorCode.FETCH_SESSION_TOPIC_ID_ERROR;
    }

    private void finished(FetchRound round) {
        synchronized (this) {
            if (underWay != round) {
                return;
            }
            underWay = null;
        }
        sendNext();
    }

    /**
     * Leaves a partition out of requests for some time. The first pause is short, because a new leader may learn of its
     * election later than this broker.
     */
    private void pause(FollowedPartition copy, String reason) {
        int pauseMs;
        synchronized (this) {
            copy.paused = true;
            pauseMs = pauseMs(copy.errors++);
        }
        LOG.atLevel(pauseMs < settings.backoffMs() ? Level.DEBUG : Level.INFO)
                .log(
                        "{} cannot be copied from broker {} now: {}. Trying again in {} ms",
                        copy.partition,
                        leaderId,
                        reason,
                        pauseMs);
        timer.schedule(pauseMs, () -> resume(copy));
    }

    /** Leaves a partition out of requests until it is resumed. */
    private synchronized void leaveOut(FollowedPartition copy) {
        copy.paused = true;
    }

    private void awaitReady(FollowedPartition copy) {
        timer.schedule(settings.backoffMs(), () -> resume(copy));
    }

    private void resume(FollowedPartition copy) {
        if (!partitions.isReady(copy.partition) && copy.isCurrent()) {
            if (copy.partition.awaitsFlush()) {
                copy.partition.flushAgain();
            }
            awaitReady(copy);
            return;
        }
        synchronized (this) {
            copy.paused = false;
            partitions.markChanged(copy.partition.id());
        }
        sendSoon();
    }
}
