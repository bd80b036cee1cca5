package io.barnabas.metadata.controller;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

import io.barnabas.metadata.controller.decision.Decision;
import io.barnabas.metadata.controller.limits.RequesterScope;
import io.barnabas.metadata.controller.mirror.MirrorAudit;
import io.barnabas.metadata.controller.mirror.MirrorSupport;
import io.barnabas.metadata.controller.security.TokensDecider;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.metadata.image.MoveJob;
import io.barnabas.metadata.image.MovesImage;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.PartitionId;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.AbandonHistoryRequest;
import io.barnabas.protocol.message.AbandonHistoryResponse;
import io.barnabas.protocol.message.AllocateProducerIdsRequest;
import io.barnabas.protocol.message.AllocateProducerIdsResponse;
import io.barnabas.protocol.message.AlterBackupRequest;
import io.barnabas.protocol.message.AlterBackupResponse;
import io.barnabas.protocol.message.AlterConfigsRequest;
import io.barnabas.protocol.message.AlterConfigsResponse;
import io.barnabas.protocol.message.AlterMirrorRequest;
import io.barnabas.protocol.message.AlterMirrorResponse;
import io.barnabas.protocol.message.AlterMoveJobRequest;
import io.barnabas.protocol.message.AlterMoveJobResponse;
import io.barnabas.protocol.message.AlterPartitionReassignmentsRequest;
import io.barnabas.protocol.message.AlterPartitionReassignmentsResponse;
import io.barnabas.protocol.message.AlterPartitionRequest;
import io.barnabas.protocol.message.AlterPartitionResponse;
import io.barnabas.protocol.message.AlterTierRequest;
import io.barnabas.protocol.message.AlterTierResponse;
import io.barnabas.protocol.message.AssignReplicasToDirsRequest;
import io.barnabas.protocol.message.AssignReplicasToDirsResponse;
import io.barnabas.protocol.message.BrokerHeartbeatRequest;
import io.barnabas.protocol.message.BrokerHeartbeatResponse;
import io.barnabas.protocol.message.BrokerRegistrationRequest;
import io.barnabas.protocol.message.BrokerRegistrationResponse;
import io.barnabas.protocol.message.ControllerRegistrationRequest;
import io.barnabas.protocol.message.ControllerRegistrationResponse;
import io.barnabas.protocol.message.CreatePartitionsRequest;
import io.barnabas.protocol.message.CreatePartitionsResponse;
import io.barnabas.protocol.message.CreateTopicsRequest;
import io.barnabas.protocol.message.CreateTopicsResponse;
import io.barnabas.protocol.message.DeleteTopicsRequest;
import io.barnabas.protocol.message.DeleteTopicsResponse;
import io.barnabas.protocol.message.ElectLeadersRequest;
import io.barnabas.protocol.message.ElectLeadersResponse;
import io.barnabas.protocol.message.FullLogDirsRequest;
import io.barnabas.protocol.message.FullLogDirsResponse;
import io.barnabas.protocol.message.IncrementalAlterConfigsRequest;
import io.barnabas.protocol.message.IncrementalAlterConfigsResponse;
import io.barnabas.protocol.message.ReplicaLogEndsRequest;
import io.barnabas.protocol.message.ReplicaLogEndsResponse;
import io.barnabas.protocol.message.RestoreTopicRequest;
import io.barnabas.protocol.message.RestoreTopicResponse;
import io.barnabas.protocol.message.SchemaTopicRequest;
import io.barnabas.protocol.message.SchemaTopicResponse;
import io.barnabas.protocol.message.StopMirrorRequest;
import io.barnabas.protocol.message.StopMirrorResponse;
import io.barnabas.protocol.message.UnregisterBrokerRequest;
import io.barnabas.protocol.message.UnregisterBrokerResponse;
import io.barnabas.protocol.message.UnregisterControllerRequest;
import io.barnabas.protocol.message.UnregisterControllerResponse;
import io.barnabas.protocol.message.UpdateFeaturesRequest;
import io.barnabas.protocol.message.UpdateFeaturesResponse;
import io.barnabas.protocol.metadata.FeatureLevelRecord;
import io.barnabas.protocol.metadata.UserScramCredentialRecord;
import io.barnabas.protocol.wire.ApiMessage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The controller of a cluster. It is active while its node leads the quorum. Thread-safe. The thread "controller"
 * handles the calls one after the other. Its image already contains decisions that are not committed yet. Decisions
 * made while a batch is being committed form the next batch. A response is sent once everything it depends on is
 * committed.
 *
 * <p>When a proposal fails or the node loses the leadership, the controller drops its uncommitted decisions, and every
 * waiting call fails with {@link ControllerException}. Calls on a node that does not lead fail the same way.
 */
public final class Controller implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Controller.class);
    private static final long NO_TERM = -1;
    private static final long RETRY_MS = 100;
    private static final long PAUSE_AFTER_FAILURE_MS = 1_000;
    private static final long NEVER = Long.MAX_VALUE;

    private final ControllerConfig config;
    private final CommittedMetadata committed;
    private final Proposals proposals;
    private final LongSupplier clockMs;
    private final Dice dice;
    private final Supplier<Uuid> ids;
    private final EffectiveConfigs effective;

    private final TopicsDecider topics;
    private final PartitionsDecider partitions;
    private final ReplicasDecider replicas;
    private final DirectoriesDecider directories;
    private final ReassignmentsDecider reassignments;
    private final PlannedMovesDecider plannedMoves;
    private final ConfigsDecider configs;
    private final BackupCoverageDecider coverage;
    private final BrokersDecider brokers;
    private final RegistrationDecider registrations;
    private final FullDisksDecider fullDisks;
    private final ControllersDecider controllers;
    private final FeaturesDecider features;
    private final Sessions sessions;
    private final GradualElections preferred;
    private final LeaderHandovers handovers;
    private final RemovalRollCalls rollCalls;
    private final LogStartHold startHold;

    private final ControllerQueue queue = new ControllerQueue();
    private final Thread thread = new Thread(this::run, "controller");
    private volatile ControllerObserver observer = ControllerObserver.NONE;

    // Only the thread "controller" uses the fields below.
    private boolean running = true;
    /** The term in which this node leads; NO_TERM while it does not lead. */
    private long term = NO_TERM;
    /** Names the changes of this term in the history of the metadata. */
    private Uuid era;

    private final UncommittedDecisions uncommitted;
    private long nextFencingMs;
    private long nextPreferredMs;
    private long nextUncleanMs;
    /** Whether the existing topics are tiered for the backups. Later ones get that with their configs. */
    private boolean coversAllTopics;
    /** When to propose the next probe ({@link #probe}); {@link #NEVER} if none is needed. */
    private long probeMs = NEVER;

    private List<UserScramCredentialRecord> initialUsers = List.of();
    /** Null if delegation tokens are turned off. */
    private TokenSweep sweep;

    private long nextSweepMs = NEVER;
    /** The time of day minus the steady time, when a sweep was last due. */
    private long sweptOffsetMs;

    private record TokenSweep(long intervalMs, LongSupplier wallClockMs) {}

    /** A call that was handled. Its response is sent once the decision is committed. */
    private record Call<R>(CompletableFuture<R> stage, R response) implements UncommittedDecisions.Waiter {
        @Override
        public void committed() {
            stage.complete(response);
        }

        @Override
        public void lost(String reason) {
            stage.completeExceptionally(new ControllerException(
                    ErrorCode.NOT_CONTROLLER, "It is not known whether the change was made: " + reason + ".", true));
        }
    }

    /**
     * @param clockMs monotonic time in ms
     * @param ids creates the ids of new topics, ACLs, delegation tokens and eras
     */
    public Controller(
            ControllerConfig config,
            CommittedMetadata committed,
            Proposals proposals,
            LongSupplier clockMs,
            Dice dice,
            Supplier<Uuid> ids) {
        this.config = config;
        this.committed = committed;
        this.proposals = proposals;
        this.clockMs = clockMs;
        this.dice = dice;
        this.ids = ids;
        effective = new EffectiveConfigs(config.rules(), config.nodeId());
        var replicaIndex = new ReplicaIndex();
        uncommitted = new UncommittedDecisions(replicaIndex);
        var moves = new PartitionMoves(effective, replicaIndex);
        sessions = new Sessions(config.nodeId(), config.sessionTimeoutMs());
        preferred = new GradualElections(new PreferredElections(effective, sessions), this::electPortion, clockMs);
        handovers = new LeaderHandovers(uncommitted, LOG::warn);
        rollCalls = new RemovalRollCalls(uncommitted, sessions);
        startHold = new LogStartHold(clockMs);
        configs = new ConfigsDecider(config.rules(), config.voters());
        coverage = new BackupCoverageDecider(config.rules());
        topics = new TopicsDecider(config.topicDefaults(), effective, configs, dice, ids);
        partitions = new PartitionsDecider(effective, sessions, dice);
        replicas = new ReplicasDecider(effective);
        directories = new DirectoriesDecider(effective);
        reassignments = new ReassignmentsDecider(effective);
        plannedMoves = new PlannedMovesDecider(effective);
        brokers = new BrokersDecider(moves, sessions);
        registrations = new RegistrationDecider(config.clusterId(), moves, sessions);
        fullDisks = new FullDisksDecider(effective, sessions, replicaIndex);
        controllers = new ControllersDecider(config.nodeId());
        features = new FeaturesDecider(
                config.nodeId(),
                config.kraftVersion() == 0 ? config.voters() : List.of(),
                config.supportedFeatures(),
                config.kraftVersion(),
                config.rules());
        thread.setDaemon(true);
    }

    /** Starts the thread "controller". Calls made before wait for this. */
    public void start() {
        thread.start();
    }

    /** The committed metadata, as far as this node knows it. */
    public MetadataImage image() {
        return committed.image();
    }

    /** See {@link CommittedMetadata#listen}. */
    public void onChange(MetadataListener listener) {
        committed.listen(listener);
    }

    public CompletionStage<CreateTopicsResponse> createTopics(CreateTopicsRequest request) {
        return createTopics(request, count -> true, RequesterScope.EVERYTHING);
    }

    /** Changes a topic only if the quota accepts the number of partitions that the change concerns. */
    public CompletionStage<CreateTopicsResponse> createTopics(
            CreateTopicsRequest request, IntPredicate quota, RequesterScope scope) {
        return call(now -> scope.policy().ifComplete(topics.create(now, request, quota, scope)));
    }

    public CompletionStage<DeleteTopicsResponse> deleteTopics(DeleteTopicsRequest request) {
        return deleteTopics(request, count -> true);
    }

    /** Changes a topic only if the quota accepts the number of partitions that the change concerns. */
    public CompletionStage<DeleteTopicsResponse> deleteTopics(DeleteTopicsRequest request, IntPredicate quota) {
        return call(now -> topics.delete(now, request, quota));
    }

    public CompletionStage<CreatePartitionsResponse> createPartitions(CreatePartitionsRequest request) {
        return createPartitions(request, count -> true, RequesterScope.EVERYTHING);
    }

    /** Changes a topic only if the quota accepts the number of partitions that the change concerns. */
    public CompletionStage<CreatePartitionsResponse> createPartitions(
            CreatePartitionsRequest request, IntPredicate quota, RequesterScope scope) {
        return call(now -> partitions.create(now, request, quota, scope));
    }

    public CompletionStage<ElectLeadersResponse> electLeaders(ElectLeadersRequest request) {
        return enqueue(stage -> {
            Consumer<Collection<PartitionId>> electRest = elected -> {
                var earlier = Set.copyOf(elected);
                decideAfterRollCall(now -> partitions.elect(now, request, earlier), stage);
            };
            preferred.prepare(
                    uncommitted.image(),
                    request,
                    new GradualElections.Outcome(electRest, stage::completeExceptionally));
        });
    }

    public CompletionStage<AlterPartitionResponse> alterPartition(AlterPartitionRequest request) {
        return call(now -> {
            var decision = replicas.alter(now, request);
            handovers.noteConfirmations(now, decision.response());
            return decision;
        });
    }

    public CompletionStage<AssignReplicasToDirsResponse> assignReplicasToDirs(AssignReplicasToDirsRequest request) {
        return call(now -> directories.assign(now, request));
    }

    public CompletionStage<AlterPartitionReassignmentsResponse> alterPartitionReassignments(
            AlterPartitionReassignmentsRequest request) {
        return callWithHandover(now -> reassignments.alter(now, request));
    }

    /**
     * Applies the moves that are still valid, at most one for each partition.
     *
     * @param plannedOn what the plan saw. If a broker has gone since, or the job has changed, no move is valid
     */
    public CompletionStage<PlannedMove.Outcomes> move(List<PlannedMove> moves, MetadataImage plannedOn) {
        return callWithHandover(now -> plannedMoves.apply(now, moves, plannedOn));
    }

    /** Writes records of the {@link MovesImage}, unless that has changed since. Returns whether it did. */
    public CompletionStage<Boolean> storeMoves(List<ApiMessage> records, MovesImage seen) {
        return call(now -> PlannedMovesDecider.store(now, records, seen));
    }

    /** Cancels the job, unless it has changed since. Returns whether it did. */
    public CompletionStage<Boolean> cancelMoveJob(MoveJob seen, String reason) {
        return callWithHandover(now -> moveJobs(now).cancel(seen, reason));
    }

    public CompletionStage<AlterMoveJobResponse> alterMoveJob(
            AlterMoveJobRequest request, long wallClockMs, String requester) {
        return callWithHandover(now -> moveJobs(now).alter(request, wallClockMs, requester));
    }

    private MoveJobsDecider moveJobs(MetadataImage now) {
        return new MoveJobsDecider(now, effective, configs);
    }

    /** The metadata with all that the active controller has decided so far, once that is committed. */
    public CompletionStage<MetadataImage> decidedImage() {
        return call(Decision::nothing);
    }

    public CompletionStage<IncrementalAlterConfigsResponse> incrementalAlterConfigs(
            IncrementalAlterConfigsRequest request) {
        return incrementalAlterConfigs(request, RequesterScope.EVERYTHING);
    }

    public CompletionStage<IncrementalAlterConfigsResponse> incrementalAlterConfigs(
            IncrementalAlterConfigsRequest request, RequesterScope scope) {
        return call(now -> scope.policy().ifComplete(configs.alter(now, request, scope)));
    }

    /** Handles the legacy request, which replaces all configs of a resource. */
    public CompletionStage<AlterConfigsResponse> alterConfigs(AlterConfigsRequest request, RequesterScope scope) {
        return call(now -> scope.policy().ifComplete(configs.replace(now, request, scope)));
    }

    public CompletionStage<BrokerRegistrationResponse> registerBroker(BrokerRegistrationRequest request) {
        return call(now -> registrations.register(now, request, clockMs.getAsLong()));
    }

    public CompletionStage<ControllerRegistrationResponse> registerController(ControllerRegistrationRequest request) {
        return call(now -> controllers.register(now, request));
    }

    public CompletionStage<UnregisterControllerResponse> unregisterController(UnregisterControllerRequest request) {
        return call(now -> controllers.unregister(now, request));
    }

    public CompletionStage<BrokerHeartbeatResponse> heartbeat(BrokerHeartbeatRequest request) {
        return enqueue(stage -> {
            decide(now -> brokers.heartbeat(now, request, clockMs.getAsLong()), stage);
            var broker = stage.isDone() ? null : uncommitted.image().cluster().broker(request.brokerId());
            if (broker != null && broker.epoch() == request.brokerEpoch()) {
                uncommitted.whenCommitted(sessions.awaitsResponse(broker, clockMs));
            }
        });
    }

    public CompletionStage<FullLogDirsResponse> fullLogDirs(FullLogDirsRequest request) {
        var reported = call(now -> fullDisks.report(now, request));
        if (!request.damagedReplicas().isEmpty()) {
            // The broker repeats its report, so it need not wait for the handovers.
            var unused = reported.thenCompose(
                    response -> callWithHandover(now -> fullDisks.replaceDamagedLeaders(now, request.brokerId())));
        }
        return reported;
    }

    public CompletionStage<ReplicaLogEndsResponse> replicaLogEnds(ReplicaLogEndsRequest request) {
        return call(now -> new LogEndElections(now, effective, sessions).report(request));
    }

    public CompletionStage<AlterTierResponse> alterTier(AlterTierRequest request) {
        return call(now -> {
            var decision = TierDecider.alter(now, request, startHold.isHeld(now));
            decision.response().backupUnderWay(startHold.isBackupUnderWay(now));
            return decision;
        });
    }

    public CompletionStage<AlterBackupResponse> alterBackup(AlterBackupRequest request) {
        return call(now -> new BackupDecider(
                        startHold,
                        new RestoredTopicsDecider(topics, effective, schemaTopics(), dice, ids),
                        new RestoredSettingsDecider(configs, config.rules().heap(), ids),
                        schemaTopics())
                .alter(now, request));
    }

    public CompletionStage<SchemaTopicResponse> schemaTopic(SchemaTopicRequest request, String requester) {
        return call(now -> schemaTopics().decide(now, request, requester));
    }

    private SchemaTopicDecider schemaTopics() {
        return new SchemaTopicDecider(topics, configs, effective, features, ids);
    }

    public CompletionStage<AbandonHistoryResponse> abandonHistory(AbandonHistoryRequest request) {
        return call(now -> HistoryDecider.abandon(now, request));
    }

    public CompletionStage<RestoreTopicResponse> restoreTopic(RestoreTopicRequest request) {
        return call(now -> new RestoreTopicDecider(topics, effective).restore(now, request));
    }

    public CompletionStage<UnregisterBrokerResponse> unregisterBroker(UnregisterBrokerRequest request) {
        return call(now -> moveJobs(now).after(brokers.unregister(now, request)));
    }

    public CompletionStage<AllocateProducerIdsResponse> allocateProducerIds(AllocateProducerIdsRequest request) {
        return call(now -> brokers.allocateProducerIds(now, request));
    }

    public CompletionStage<UpdateFeaturesResponse> updateFeatures(UpdateFeaturesRequest request) {
        return call(now -> moveJobs(now).after(features.update(now, request)));
    }

    /** Changes the mirror of another cluster, at a time in ms since 1970. */
    public CompletionStage<AlterMirrorResponse> alterMirror(AlterMirrorRequest request, long wallClockMs) {
        return this.<AlterMirrorResponse>call(now -> mirrors().alter(now, request, wallClockMs))
                .thenCompose(response -> response.errorCode() == MirrorsDecider.UNFINISHED.code()
                        ? alterMirror(request, wallClockMs)
                        : CompletableFuture.completedFuture(response));
    }

    /** Like {@link #alterMirror(AlterMirrorRequest, long)}, and logs who has made the change. */
    public CompletionStage<AlterMirrorResponse> alterMirror(
            AlterMirrorRequest request, long wallClockMs, String requester) {
        return alterMirror(request, wallClockMs).thenApply(response -> {
            MirrorAudit.line(requester, request, response).ifPresent(LOG::info);
            return response;
        });
    }

    /** Stops the copy of a topic for one of its leaders, at a time in ms since 1970. */
    public CompletionStage<StopMirrorResponse> stopMirror(StopMirrorRequest request, long wallClockMs) {
        return call(now -> mirrors().stop(now, request, wallClockMs));
    }

    /** Made when it is needed, because most clusters never have a mirror. */
    private MirrorsDecider mirrors() {
        return new MirrorsDecider(
                config.clusterId(),
                new MirrorSupport(config.nodeId(), config.voters(), config.kraftVersion()),
                new MirrorCopies(topics, effective, dice, ids));
    }

    /**
     * The calls that change ACLs, users, quotas and delegation tokens.
     *
     * @param requester the principal of the client: {@code User:alice}
     */
    public SecurityChanges securityChangesBy(String requester) {
        return new SecurityChanges(this, ids, requester, config.rules().heap());
    }

    /** Gives a new cluster these users with its first metadata. Call this before {@link #leaderStarted}. Thread-safe. */
    public void beginWith(List<UserScramCredentialRecord> users) {
        queue.addTask(() -> initialUsers = users);
    }

    /**
     * Makes the controller remove expired delegation tokens regularly while it is active. Thread-safe.
     *
     * @param wallClockMs the time in ms since 1970
     */
    public void sweepTokens(long intervalMs, LongSupplier wallClockMs) {
        queue.addTask(() -> {
            sweep = new TokenSweep(intervalMs, wallClockMs);
            nextSweepMs = clockMs.getAsLong() + intervalMs;
            sweptOffsetMs = wallClockMs.getAsLong() - clockMs.getAsLong();
        });
    }

    /**
     * Activates the controller. Call this when the node has begun to lead and has applied everything committed before.
     * Thread-safe.
     */
    public void leaderStarted(long newTerm) {
        queue.addTask(() -> begin(newTerm));
    }

    /** Makes the controller observe the brokers' processes too, and not only their heartbeats. Thread-safe. */
    public void watch(BrokerProcesses processes) {
        queue.addTask(() -> sessions.watch(processes));
    }

    /** Call this before {@link #start}. */
    public void reportTo(ControllerObserver newObserver) {
        observer = newObserver;
    }

    /** Call this when {@link BrokerProcesses} has observed the end of a process. Thread-safe. */
    public void processEnded() {
        queue.addTask(() -> nextFencingMs = Math.min(nextFencingMs, clockMs.getAsLong()));
    }

    /** Deactivates the controller. Call this when the node no longer leads. Thread-safe. */
    public void leaderStopped() {
        queue.addTask(() -> {
            term = NO_TERM;
            forget("this node no longer leads the quorum");
        });
    }

    /** Fails all waiting calls and ends the thread "controller". Any other thread may call this. */
    @Override
    public void close() {
        queue.addTask(() -> {
            running = false;
            term = NO_TERM;
            forget("the node is stopping");
            queue.runCalls();
        });
        if (!thread.isAlive()) {
            return;
        }
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    <R> CompletionStage<R> call(Function<MetadataImage, Decision<R>> decider) {
        return enqueue(stage -> decide(decider, stage));
    }

    /** For a decision that may replace working leaders. See {@link LeaderHandovers#decide}. */
    private <R> CompletionStage<R> callWithHandover(Function<MetadataImage, Decision<R>> decider) {
        return enqueue(stage -> decideAfterRollCall(decider, stage));
    }

    private <R> void decideAfterRollCall(Function<MetadataImage, Decision<R>> decider, CompletableFuture<R> stage) {
        rollCalls.await(
                decider, () -> decideWithHandover(decider, stage), stage::completeExceptionally, clockMs.getAsLong());
    }

    private <R> void decideWithHandover(Function<MetadataImage, Decision<R>> decider, CompletableFuture<R> stage) {
        var outcome = new LeaderHandovers.Outcome<R>(ready -> decide(ready, stage), stage::completeExceptionally);
        handovers.decide(decider, outcome, clockMs.getAsLong());
    }

    private <R> CompletionStage<R> enqueue(Consumer<CompletableFuture<R>> call) {
        var stage = new CompletableFuture<R>();
        long arrivedNanos = observer.nanoTime();
        Runnable timed = () -> {
            long beganNanos = observer.nanoTime();
            call.accept(stage);
            observer.decided(arrivedNanos, beganNanos);
        };
        if (!queue.offerCall(timed, clockMs.getAsLong())) {
            observer.refused();
            stage.completeExceptionally(new ControllerException(
                    ErrorCode.REQUEST_TIMED_OUT,
                    ControllerQueue.MAX_WAITING_CALLS + " requests are waiting for the controller already."));
        }
        return stage;
    }

    private void run() {
        while (running) {
            try {
                queue.runTasks(idleMs());
                decideWaiting();
            } catch (InterruptedException e) {
                LOG.warn("The controller thread was interrupted and continues");
            } catch (RuntimeException | Error e) {
                beginAgain(e);
            }
        }
    }

    /** Continues with the committed metadata. If this thread ended, the metadata could not change any more. */
    private void beginAgain(Throwable failure) {
        observer.failed();
        LOG.error("The controller failed unexpectedly, and begins again with the committed metadata", failure);
        forget("the controller failed unexpectedly: " + failure);
        probeMs = clockMs.getAsLong() + PAUSE_AFTER_FAILURE_MS;
    }

    /**
     * Does all work that is waiting or due, on the calling thread. For a simulation that never calls {@link #start}.
     */
    public void runWaiting() {
        queue.runTasks();
        decideWaiting();
    }

    private void decideWaiting() {
        runCalls();
        fenceSilentBrokers();
        rollCalls.resume(clockMs.getAsLong());
        handovers.resume(clockMs.getAsLong());
        electRegularly();
        removeExpiredTokens();
        probe();
        propose();
    }

    /** Handles waiting calls until the next batch is full. The others wait until that batch has been proposed. */
    private void runCalls() {
        boolean more = true;
        while (more && !uncommitted.isFull()) {
            more = queue.runCall();
        }
    }

    private long idleMs() {
        if (queue.hasCalls() && !uncommitted.isFull()) {
            return 0;
        }
        long nowMs = clockMs.getAsLong();
        long regularMs = uncommitted.image() == null
                ? nowMs + 1_000
                : Math.min(Math.min(nextFencingMs, nextSweepMs), Math.min(nextPreferredMs, nextUncleanMs));
        long waitingMs = Math.min(handovers.nextDeadlineMs(), preferred.nextDeadlineMs());
        return Math.max(1, Math.min(regularMs, Math.min(probeMs, waitingMs)) - nowMs);
    }

    private void begin(long newTerm) {
        forget("this node was elected again");
        term = newTerm;
        era = ids.get();
        probeMs = NEVER;
        var image = committed.image();
        uncommitted.begin(image);
        long nowMs = clockMs.getAsLong();
        sessions.begin(image, nowMs);
        // Check the brokers at once, because one may have ended together with the last controller.
        nextFencingMs = nowMs;
        nextPreferredMs = config.preferredElectionMs() == 0 ? NEVER : nowMs + config.preferredElectionMs();
        nextUncleanMs = nowMs + config.uncleanElectionMs();
        LOG.info("This node is the active controller (epoch {}, metadata offset {})", newTerm, image.index());
        completeMetadata();
    }

    /** Completes changes that an earlier controller or a failed proposal may have left unfinished. */
    private void completeMetadata() {
        var image = uncommitted.image();
        if (image.features().levels().isEmpty()) {
            LOG.debug("The metadata log is empty; the new cluster gets the features {}", config.featureLevels());
            uncommitted.add(Decision.of(features.bootstrap(image, config.featureLevels()), null));
            uncommitted.add(Decision.of(initialUsers, null));
        }
        uncommitted.add(brokers.electMissingLeaders(image));
        handovers.withdrawAll();
        coversAllTopics = false;
        coverTopics();
    }

    private void coverTopics() {
        boolean isOn = coverage.isOn(uncommitted.image());
        if (isOn && !coversAllTopics) {
            uncommitted.add(coverage.coverExisting(uncommitted.image()));
        }
        coversAllTopics = isOn;
    }

    private <R> void decide(Function<MetadataImage, Decision<R>> decider, CompletableFuture<R> stage) {
        var image = uncommitted.image();
        if (image == null) {
            stage.completeExceptionally(
                    new ControllerException(ErrorCode.NOT_CONTROLLER, "This node is not the active controller."));
            return;
        }
        Decision<R> decision;
        try {
            decision = decider.apply(image);
            uncommitted.add(decision);
        } catch (RuntimeException e) {
            observer.failed();
            LOG.error("A request to the controller failed unexpectedly; it changed nothing", e);
            stage.completeExceptionally(new ControllerException(ErrorCode.UNKNOWN_SERVER_ERROR, e.toString()));
            return;
        }
        if (decision.note() != null) {
            LOG.info(decision.note());
        }
        coverTopics();
        uncommitted.whenCommitted(new Call<>(stage, decision.response()));
    }

    private void fenceSilentBrokers() {
        long nowMs = clockMs.getAsLong();
        if (uncommitted.image() == null || nowMs < nextFencingMs) {
            return;
        }
        long intervalMs = config.sessionTimeoutMs() / 4;
        if (nowMs - nextFencingMs > intervalMs) {
            sessions.excuse(nowMs - nextFencingMs, nowMs);
        }
        nextFencingMs = nowMs + intervalMs;
        sessions.forgetOutdatedLogEnds(uncommitted.image());
        for (boolean found = true; found; ) {
            // There may be heartbeats among the calls that still wait. Only what came before them is known.
            var decision = brokers.fenceSilent(uncommitted.image(), queue.oldestCallMs(nowMs));
            found = !decision.records().isEmpty();
            if (found) {
                LOG.warn(decision.note());
                uncommitted.add(decision);
            }
        }
    }

    private void electRegularly() {
        long nowMs = clockMs.getAsLong();
        if (uncommitted.image() == null) {
            return;
        }
        if (nowMs >= nextUncleanMs) {
            nextUncleanMs = nowMs + config.uncleanElectionMs();
            uncommitted.add(brokers.electMissingLeaders(uncommitted.image()));
        }
        preferred.resume();
        if (nowMs >= nextPreferredMs && preferred.areUnderWay()) {
            nextPreferredMs = nowMs + GradualElections.PAUSE_MS;
        } else if (nowMs >= nextPreferredMs) {
            nextPreferredMs = nowMs + config.preferredElectionMs();
            preferred.electAll(uncommitted.image());
        }
    }

    private void electPortion(
            Function<MetadataImage, Decision<List<PartitionId>>> decider, GradualElections.Outcome outcome) {
        var stage = new CompletableFuture<List<PartitionId>>();
        stage.whenComplete((elected, failure) -> {
            if (failure == null) {
                outcome.elected().accept(elected);
            } else {
                outcome.failed().accept(failure);
            }
        });
        decideWithHandover(decider, stage);
    }

    private void removeExpiredTokens() {
        if (uncommitted.image() == null || clockMs.getAsLong() < nextSweepMs) {
            return;
        }
        nextSweepMs = clockMs.getAsLong() + sweep.intervalMs();
        // A clock that has leapt ahead counts only if the next sweep finds it still there.
        long offsetMs = sweep.wallClockMs().getAsLong() - clockMs.getAsLong();
        var decision =
                TokensDecider.sweep(uncommitted.image(), clockMs.getAsLong() + Math.min(offsetMs, sweptOffsetMs));
        sweptOffsetMs = offsetMs;
        if (decision.note() != null) {
            LOG.info(decision.note());
        }
        uncommitted.add(decision);
    }

    private void propose() {
        var next = uncommitted.takeNext();
        if (next != null) {
            send(next);
        }
    }

    private void send(UncommittedDecisions.Batch batch) {
        long proposedNanos = observer.nanoTime();
        proposals
                .propose(RecordBatchCodec.encode(inOwnEra(batch.records())), term)
                .whenComplete((index, failure) -> queue.addTask(() -> {
                    if (failure == null) {
                        observer.committed(proposedNanos);
                    }
                    if (uncommitted.isInFlight(batch)) {
                        outcome(index, failure);
                    }
                }));
    }

    /** The first batch of a term that is committed begins its era. A term without changes needs none. */
    private List<ApiMessage> inOwnEra(List<ApiMessage> records) {
        var image = committed.image();
        if (image.history().position().era().equals(era.toString())) {
            return records;
        }
        // The first batch of a cluster sets the level that says how to write the era.
        for (var record : records) {
            if (record instanceof FeatureLevelRecord) {
                image = image.apply(record);
            }
        }
        var all = new ArrayList<>(image.history().begin(era));
        all.addAll(records);
        return all;
    }

    private void outcome(Long index, Throwable failure) {
        if (failure == null) {
            boolean resumes = uncommitted.image() == null;
            uncommitted.committed(index, committed.image());
            if (resumes) {
                // Heartbeats were refused meanwhile, so the brokers only seem to be silent.
                sessions.begin(uncommitted.image(), clockMs.getAsLong());
                completeMetadata();
            }
        } else {
            forget("a change could not be committed: " + failure.getMessage());
            probeMs = clockMs.getAsLong() + RETRY_MS;
        }
    }

    /** Drops all uncommitted decisions and fails the calls that wait for them. */
    private void forget(String reason) {
        preferred.forget(reason);
        rollCalls.forget(reason);
        handovers.forget(reason);
        startHold.forget();
        var lost = uncommitted.forget();
        if (!lost.isEmpty()) {
            LOG.warn("{} requests to the controller failed: {}", lost.size(), reason);
        }
        for (var waiter : lost) {
            waiter.lost(reason);
        }
    }

    /**
     * Proposes a record that changes nothing. After a failed proposal, this node may still lead, but it does not know
     * whether the proposal is in the log. Once the probe is applied, each earlier proposal either has been applied or
     * never will be.
     */
    private void probe() {
        if (clockMs.getAsLong() < probeMs) {
            return;
        }
        probeMs = NEVER;
        var probe = term == NO_TERM ? null : uncommitted.takeProbe();
        if (probe != null) {
            send(probe);
        }
    }
}
