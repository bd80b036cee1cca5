package io.barnabas.broker.controlplane.lifecycle;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

import io.barnabas.broker.controlplane.channel.ControllerChannel;
import io.barnabas.broker.controlplane.channel.ControllerChannel.Answer;
import io.barnabas.broker.time.Timer;
import io.barnabas.metadata.image.MetadataChange;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.BrokerHeartbeatRequest;
import io.barnabas.protocol.message.BrokerHeartbeatResponse;
import io.barnabas.protocol.message.BrokerRegistrationRequest;
import io.barnabas.protocol.message.BrokerRegistrationResponse;
import io.barnabas.storage.runtime.Clock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps this broker a member of the cluster: registers it, and then sends heartbeats for as long as it runs. A
 * registration or heartbeat that fails is repeated. Callbacks and timer tasks may run on any thread; state is guarded
 * by the object.
 */
public final class BrokerLifecycle {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerLifecycle.class);
    private static final long RETRY_MS = 100;
    /** Somebody has to downgrade the cluster or install another version meanwhile. */
    private static final long TOO_OLD_RETRY_MS = 10_000;

    /** The controller logs each refusal, and the reason, such as another broker with the same id, rarely ends soon. */
    private static final long REFUSED_RETRY_MS = 1_000;

    private static final long HEARTBEATS_MISSED = 5;

    private final ControllerChannel controller;
    private final LongSupplier metadataIndex;
    private final Timer timer;
    private final Clock clock;
    private final BrokerRegistrationRequest registration;
    private final long heartbeatMs;
    private final long registrationMs;
    private final Supplier<List<Uuid>> offlineLogDirs;
    private final Supplier<List<Uuid>> cordonedLogDirs;
    private final CompletableFuture<Long> unfenced = new CompletableFuture<>();
    private final CompletableFuture<Void> mayShutDown = new CompletableFuture<>();
    private volatile long epoch = -1;
    private volatile boolean alive;
    private volatile long answeredNanos;
    private boolean stopping;
    /** The number of heartbeats so far. Only the response to the latest heartbeat schedules the next one. */
    private long beats;

    private Timer.Deadline nextBeat;
    /** The last failure to register that was logged; null if the broker has registered since. */
    private String problem;
    /** When the controller began to refuse this broker; 0 if the broker has registered since. */
    private long refusedSinceNanos;

    /**
     * @param metadataIndex the index of the newest metadata that this broker has applied
     * @param registration the registration request. It has the previous broker epoch if the last shutdown was clean
     * @param heartbeatMs {@code broker.heartbeat.interval.ms}
     * @param registrationMs {@code initial.broker.registration.timeout.ms}
     * @param offlineLogDirs ids of the log directories that have failed, sent with each heartbeat (KIP-858)
     * @param cordonedLogDirs ids of the log directories that take no new replicas, sent with each heartbeat (KIP-1066)
     */
    public BrokerLifecycle(
            ControllerChannel controller,
            LongSupplier metadataIndex,
            Timer timer,
            Clock clock,
            BrokerRegistrationRequest registration,
            long heartbeatMs,
            long registrationMs,
            Supplier<List<Uuid>> offlineLogDirs,
            Supplier<List<Uuid>> cordonedLogDirs) {
        this.controller = controller;
        this.metadataIndex = metadataIndex;
        this.timer = timer;
        this.clock = clock;
        this.registration = registration;
        this.heartbeatMs = heartbeatMs;
        this.registrationMs = registrationMs;
        this.offlineLogDirs = offlineLogDirs;
        this.cordonedLogDirs = cordonedLogDirs;
    }

    /**
     * Registers the broker. The stage completes once the controller has unfenced it, with the index in the metadata log
     * at which it is unfenced. It fails with {@link RefusedBrokerException} if the controller refuses the registration for
     * too long, for example because another broker uses the id.
     */
    public CompletionStage<Long> start() {
        register();
        return unfenced;
    }

    /** The epoch of the current registration; -1 before the first. */
    public long epoch() {
        return epoch;
    }

    /** Whether this broker is unfenced, judging by the controller's answers to the last few heartbeats. */
    public boolean isUnfenced() {
        return alive
                && clock.nanoTime() - answeredNanos
                        < TimeUnit.MILLISECONDS.toNanos(HEARTBEATS_MISSED * Math.max(heartbeatMs, RETRY_MS));
    }

    /**
     * Asks the controller for a controlled shutdown. The stage completes once the controller has moved the leadership
     * of partitions away, as far as it can.
     */
    public synchronized CompletionStage<Void> stop() {
        stopping = true;
        if (epoch < 0) {
            mayShutDown.complete(null);
        } else {
            beat();
        }
        return mayShutDown;
    }

    /** Makes the stage of {@link #start} fail, unless it is complete. */
    public void abortStart() {
        unfenced.completeExceptionally(new RefusedBrokerException("It was stopped before it had joined the cluster."));
    }

    /** Sends a heartbeat now, so that the controller learns of a change before any later request. */
    public synchronized void sendHeartbeat() {
        if (epoch >= 0 && !stopping) {
            beat();
        }
    }

    /**
     * Sends a heartbeat at once if the metadata says that this broker is fenced, so that the controller soon unfences
     * it.
     */
    public void apply(MetadataChange change) {
        int id = registration.brokerId();
        var broker = change.brokerIds().contains(id) ? change.after().cluster().broker(id) : null;
        if (broker != null && broker.fenced() && broker.epoch() == epoch) {
            sendHeartbeat();
        }
    }

    private void register() {
        if (epoch >= 0) {
            // By the previous epoch, the controller knows that this broker has not lost any records.
            registration.previousBrokerEpoch(epoch);
        }
        controller
                .ask(registration)
                .<BrokerRegistrationResponse>thenApply(Answer::response)
                .whenComplete(this::registered);
    }

    private synchronized void registered(BrokerRegistrationResponse response, Throwable failure) {
        ErrorCode error = failure != null ? ErrorCode.UNKNOWN_SERVER_ERROR : ErrorCode.of(response.errorCode());
        if (error == ErrorCode.NONE) {
            epoch = response.brokerEpoch();
            problem = null;
            refusedSinceNanos = 0;
            LOG.debug("Registered broker {} with epoch {}", registration.brokerId(), epoch);
            beat();
        } else if (stopping) {
            LOG.debug("The broker stops before it is registered");
        } else if (error == ErrorCode.UNSUPPORTED_VERSION) {
            LOG.error(
                    "This broker cannot join the cluster, because the cluster uses a newer metadata.version, or newer levels of"
                            + " other features, than this version of Barnabas supports. Install the version of the other"
                            + " nodes. The next attempt is in {} ms",
                    TOO_OLD_RETRY_MS);
            timer.schedule(TOO_OLD_RETRY_MS, this::register);
        } else if (failure != null) {
            if (isNew(failure.toString())) {
                LOG.info("This broker is not registered yet, and keeps trying: {}", problem);
            }
            timer.schedule(RETRY_MS, this::register);
        } else {
            refused(error);
        }
    }

    private boolean isNew(String nextProblem) {
        boolean isNew = !nextProblem.equals(problem);
        problem = nextProblem;
        return isNew;
    }

    /**
     * An earlier process of this broker may also be registered, but only until its session has expired. So a new broker
     * gives up after some time. One that was registered before never does.
     */
    private void refused(ErrorCode error) {
        if (refusedSinceNanos == 0) {
            refusedSinceNanos = clock.nanoTime();
        }
        boolean isDuplicate = error == ErrorCode.DUPLICATE_BROKER_REGISTRATION;
        var reason = isDuplicate
                ? "Another broker with node.id=" + registration.brokerId() + " is registered"
                : "The controller refuses to register this broker (" + error + "), and the controller's log says why";
        if (isNew(reason)) {
            LOG.warn(
                    "{}. This broker keeps trying{}{}",
                    reason,
                    epoch < 0 ? " for " + TimeUnit.MILLISECONDS.toSeconds(registrationMs) + " s" : "",
                    isDuplicate ? ", because the registration of an earlier process expires soon" : "");
        }
        long sinceMs = TimeUnit.NANOSECONDS.toMillis(clock.nanoTime() - refusedSinceNanos);
        if (epoch < 0 && sinceMs >= registrationMs) {
            unfenced.completeExceptionally(new RefusedBrokerException(
                    isDuplicate
                            ? "Another broker with node.id=" + registration.brokerId()
                                    + " is running and sends heartbeats"
                                    + " to the controller. Give each broker its own node.id, or stop the other one."
                            : reason + "."));
        } else {
            timer.schedule(sinceMs < REFUSED_RETRY_MS ? RETRY_MS : REFUSED_RETRY_MS, this::register);
        }
    }

    private synchronized void beat() {
        if (nextBeat != null) {
            nextBeat.cancel();
            nextBeat = null;
        }
        long beat = ++beats;
        var request = new BrokerHeartbeatRequest()
                .brokerId(registration.brokerId())
                .brokerEpoch(epoch)
                .currentMetadataOffset(metadataIndex.getAsLong())
                .wantFence(false)
                .offlineLogDirs(offlineLogDirs.get())
                .cordonedLogDirs(cordonedLogDirs.get())
                .wantShutDown(stopping);
        controller.ask(request).whenComplete((answer, failure) -> answered(beat, answer, failure));
    }

    private synchronized void answered(long beat, Answer answer, Throwable failure) {
        BrokerHeartbeatResponse response = failure != null ? null : answer.response();
        ErrorCode error = failure != null ? ErrorCode.UNKNOWN_SERVER_ERROR : ErrorCode.of(response.errorCode());
        answeredNanos = clock.nanoTime();
        alive = error == ErrorCode.NONE && !response.isFenced();
        boolean isLatest = beat == beats;
        if (error == ErrorCode.STALE_BROKER_EPOCH && !stopping) {
            if (isLatest) {
                register();
            }
            return;
        }
        if (alive) {
            unfenced.complete(answer.committedIndex());
        }
        if (stopping && (error != ErrorCode.NONE || response.shouldShutDown())) {
            mayShutDown.complete(null);
            return;
        }
        if (isLatest) {
            nextBeat = timer.schedule(alive && !stopping ? heartbeatMs : Math.min(heartbeatMs, RETRY_MS), this::beat);
        }
    }
}
